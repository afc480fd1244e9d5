// The diffs of the user's files. A patch is shown in reports and passed around, so it has no line with a secret.
import type { OwnCluster } from '../cluster.ts';
import { archiveName } from '../input/entries.ts';
import { maskFor } from '../input/file-secrets.ts';
import { decodeText } from '../../util/input/decode-text.ts';
import { secretStandIn, withoutSecrets } from '../../util/text/secrets.ts';
import { freeTextLines } from './comments.ts';
import { draftOf, textOf, wholeLines, type Draft } from './edits/draft.ts';
import { CannotEdit } from '../formats/edit.ts';
import { unifiedDiff } from './unified-diff.ts';
import { fileBehind, type UserFiles } from './user-files.ts';

/** Returns the diff of an edited file. @throws CannotEdit if a patch cannot have it */
export type Differ = (file: string, edited: Draft) => string;

/** Matches a parameter such as password_script=/root/password. lab masks it, but it only says where a secret is. */
const pathOfSecret = /\b\w+_(?:script|file)(?:" value)?=(["']?)\/[\w./-]+\1(?=[\s/]|$)/g;

export function differFor(files: UserFiles, { configurations }: OwnCluster): Differ {
  const sources = configurations.flatMap((each) => each.sources);
  const bytesOf = (file: string): Buffer => files.contents.get(file) ?? Buffer.alloc(0);
  const names = new Set(sources.map(({ file }) => fileBehind(files, file)));
  const mask = maskFor([...names].map((file) => ({ file, text: decodeText(bytesOf(file)) })));

  /** Returns the lines that hold a secret, or its stand-in, which the file on a server does not have. */
  const secretLines = (file: string, draft: Draft): string[] => {
    const text = textOf(draft).replaceAll('\u00a0', ' ').replace(pathOfSecret, '');
    const own = sources.filter((each) => fileBehind(files, each.file) === file);
    const masked = [withoutSecrets(text), ...own.map(({ kind }) => mask({ file, kind, text }))].map((each) =>
      each.split('\n'),
    );
    return wholeLines(draft).filter((_, n) => masked.some((lines) => lines[n]?.includes(secretStandIn)));
  };

  return (file, edited) => {
    const archive = file
      .split('/')
      .slice(0, -1)
      .find((part) => archiveName.test(part));
    if (files.isFolder && archive !== undefined)
      throw new CannotEdit(`${file} is in an archive, which a patch cannot change.`);
    const original = draftOf(file, bytesOf(file));
    const secret = new Set([...secretLines(file, original), ...secretLines(file, edited)]);
    const freeText = freeTextLines(wholeLines(original));
    const diffWithout = (isHidden: (line: string) => boolean) =>
      unifiedDiff(file, wholeLines(original), wholeLines(edited), isHidden, (line) =>
        freeText.avoided.has(line),
      );
    // The patch is UTF-8.
    const isInOtherEncoding = (line: string): boolean =>
      original.encoding !== 'utf8' && /[\x80-\xff]/.test(line);
    const diff = diffWithout(
      (line) => secret.has(line) || freeText.hidden.has(line) || isInOtherEncoding(line),
    );
    if (diff !== undefined) return diff;
    const reasons = {
      'is not encoded as UTF-8': isInOtherEncoding,
      'holds a secret': (line: string) => secret.has(line),
    };
    const [what = 'has a comment or description, which may hold a password'] =
      Object.entries(reasons).find(([, isHidden]) => diffWithout(isHidden) === undefined) ?? [];
    throw new CannotEdit(`The patch would have to show a line of ${file} that ${what}.`);
  };
}
