import { basename } from 'node:path/posix';
import { words } from '../../lab/own-cluster/audit/known-options.ts';
import { linesOf, uncommented, type Source } from '../../lab/own-cluster/source.ts';

/** The programs of the image that units and scripts commonly start. */
const ofImage =
  words(`sh bash dash env perl python3 true false sleep echo test touch rm mkdir cp mv ln cat chown chmod kill logger
  date mount umount ip socat systemctl exportfs drbdadm nice timeout start-stop-daemon`);

/** What a unit runs, and what a script calls its daemon. */
const started =
  /^\s*(?:Exec(?:Start|StartPre)=[-@+!:]*|(?:DAEMON|daemon|exec|prog)=["']?|.*--exec\s+)([\w./+-]+)/;
/** Programs outside of the system's folders, also as the argument of an interpreter. */
const ofUser =
  /(?<![\w$}./-])\/(?:opt|home|usr\/local)\/(?:[\w./+-]*\.(?:sh|py|pl|jar)|(?:[\w./+-]+\/)?s?bin\/[\w.+-]+)(?![\w./])/g;

/** Returns the first program that a unit or a script needs, and that neither the image nor the files have. */
export function missingProgramOf(script: Source, sources: readonly Source[]): string | undefined {
  const isUnit = script.file.endsWith('.service');
  return linesOf(script)
    .map(({ text }) => uncommented(text))
    .flatMap((text) => [
      ...(started.exec(text)?.slice(1) ?? []).filter((path) => isUnit || path.startsWith('/')),
      ...(text.match(ofUser) ?? []),
    ])
    .find(
      (path) =>
        !(/^(?:(?:\/usr)?\/s?bin\/)?[^/]+$/.test(path) && ofImage.includes(basename(path))) &&
        !(path.startsWith('/usr/local/') && sources.some(({ file }) => `/${file}`.endsWith(path))),
    );
}
