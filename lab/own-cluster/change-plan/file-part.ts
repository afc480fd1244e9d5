// Edits the configuration files of one program on every server, and restores them.
import { posix } from 'node:path';
import { everyServer } from '../../results/change-plan.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import type { Configuration } from '../cluster.ts';
import type { CibEdit, Edit } from '../formats/edit.ts';
import { corosyncOf } from '../nodes.ts';
import { editedSource } from '../patch/edits/draft.ts';
import { targetOf } from '../patch/edits/edit-targets.ts';
import { nameOf, type Source } from '../source.ts';
import { restoreStep, untilEdited } from './backup.ts';
import { countIn, countsCommand, lineEditsOf, type LineEdits } from './line-edits.ts';
import {
  stepsPerServer,
  type Part,
  type PlannedServer,
  type Site,
  type StageName,
  type Step,
} from './part.ts';

type FileEdit = Exclude<Edit, CibEdit>;

type FilePart = Part & { files: string[]; needs: Step[] };

export const corosyncConf = '/etc/corosync/corosync.conf';

/**
 * Returns the steps for the edits that `select` picks from those of each server. The program does not read the
 * files again yet.
 */
export function filePart(
  site: Site,
  stage: StageName,
  select: (server: PlannedServer) => FileEdit[],
): FilePart {
  const byServer = new Map(site.servers.map((each) => [each, editedFiles(each.configuration, select(each))]));
  const files = [...new Set([...byServer.values()].flatMap((each) => [...each.keys()]))];
  const perFile = (stepOf: (path: string, edits: LineEdits) => Omit<Step, 'on'>): Step[] =>
    files.flatMap((path) =>
      stepsPerServer(site, (server) => {
        const edits = byServer.get(server)?.get(path);
        return edits && stepOf(path, edits);
      }),
    );
  const distinctEdits = [...new Set(site.servers.flatMap(select).map(editText))];
  const [unlikeTwin] = [...byServer].flatMap(([{ twinFile }, edited]) =>
    [...edited].flatMap(([path, edits]) => (fits(edits, twinFile(path)) ? [] : path)),
  );
  return {
    stage,
    files,
    needs: perFile((path, { before }) =>
      untilEdited(site.backupOf(stage), [path], {
        title: `The lines to be changed in ${path} are as they were collected`,
        command: countsCommand(path, before),
        why: "Collect the files of every server again, with their folders, and run 'lab tune' on them.",
      }),
    ),
    steps: perFile((path, { command, after }) => ({
      title: `Edit ${path}`,
      why: `This writes: ${distinctEdits.join('; ')}.`,
      command,
      check: countsCommand(path, after),
    })),
    undo: files.length === 0 ? [] : [restoreStep(site.backupOf(stage), files)],
    untried: unlikeTwin && `The twin does not have these lines of your ${unlikeTwin}.`,
  };
}

function editText(edit: FileEdit): string {
  if (edit.kind === 'haresources') return `${edit.id} after ${edit.after}`;
  return edit.name === 'nopreempt' ? 'nopreempt, and state BACKUP' : `${edit.name} ${edit.value}`;
}

function fits({ before }: LineEdits, text: string | undefined): boolean {
  return text !== undefined && before.every(({ pattern, lines }) => countIn(text, pattern) === lines);
}

/** Returns the edits of each file, by its path on the server. */
function editedFiles(given: Configuration, edits: readonly FileEdit[]): Map<string, LineEdits> {
  const configuration = withAssumedFiles(given);
  const edited = new Map<Source, { path: string; source: Source }>();
  for (const edit of edits) {
    const { sources, editor } = targetOf(configuration, edit);
    for (const original of sources) {
      const { source = original } = edited.get(original) ?? {};
      const path = pathOf(configuration, edit, original);
      edited.set(original, { path, source: editedSource(source, editor(source.text) ?? []) });
    }
  }
  return new Map(
    [...edited].flatMap(([original, { path, source }]) => {
      const lineEdits = lineEditsOf(path, original, source);
      return lineEdits === undefined ? [] : [[path, lineEdits] as const];
    }),
  );
}

/** Stands in for the files that were not collected. The conditions of the plan test what it assumes. */
function withAssumedFiles(configuration: Configuration): Configuration {
  const { corosync, haCf, cib, sources } = configuration;
  if (cib === undefined)
    return haCf === undefined
      ? { ...configuration, sources: [...sources, { file: 'ha.cf', kind: 'ha.cf', text: '' }] }
      : configuration;
  if (corosync !== undefined) return configuration;
  const text = ['totem', 'quorum'].flatMap((section) => {
    const options = corosyncOf(configuration)?.sections.find(({ path }) => path === section)?.options ?? [];
    const timers = options.filter(({ name }) => /^(?:token|consensus)$/.test(name));
    return [`${section} {`, ...timers.map(({ name, value }) => `    ${name}: ${value}`), '}'];
  });
  const assumed: Source = { file: 'corosync.conf', kind: 'corosync', text: text.join('\n') };
  return { ...configuration, cib: { ...cib, impliedCorosync: undefined }, sources: [...sources, assumed] };
}

function pathOf({ drbd, keepalived }: Configuration, { kind }: FileEdit, source: Source): string {
  if (kind === 'corosync') return corosyncConf;
  if (kind === 'drbd') return [...(drbd?.files ?? [])].find(([, each]) => each === source)?.[0] ?? '';
  if (kind !== 'keepalived') return `/etc/ha.d/${kind}`;
  if (source === keepalived?.source) return '/etc/keepalived/keepalived.conf';
  const [, inEtc] = /(?:^|\/)(etc\/.*)/.exec(source.path ?? source.file) ?? [];
  const folder = posix.dirname(keepalived?.source.file ?? '');
  const beside = source.path === undefined ? posix.relative(folder, source.file) : nameOf(source);
  return inEtc === undefined ? posix.join('/etc/keepalived', beside) : `/${inEtc}`;
}

/** Adds the steps that make a program read its edited files. They run again after the files are restored. */
export function withActivation(site: Site, files: FilePart, activation: Omit<Part, 'stage'>): Part {
  const backup = site.backupOf(files.stage);
  const needs = (activation.needs ?? []).map((need) => untilEdited(backup, files.files, need));
  return {
    ...files,
    needs: [...files.needs, ...needs],
    steps: [...files.steps, ...activation.steps],
    undo: [...files.undo, ...activation.undo],
    untried: activation.untried ?? files.untried,
  };
}

/** For a program that does not show all its running options. @param remedy what to do about such an edit */
export function noPendingEdit(program: string, files: readonly string[], remedy: string): Step {
  return {
    title: `${program} has read its files since they last changed`,
    on: everyServer,
    command: `has_read_its_files ${program} ${files.map(shellQuote).join(' ')}`,
    why: `The plan would activate that edit too. ${remedy}`,
  };
}
