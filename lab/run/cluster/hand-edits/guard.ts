// A restore discards what a user has edited on the nodes, and the next run would measure the cluster without it.
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { LabError, UsageError, explainSystemError, ignoring } from '../../../util/errors.ts';
import { shortHash } from '../../../util/ids/short-hash.ts';
import { shellQuote } from '../../../util/programs/shell-quote.ts';
import { listed } from '../../../util/text/counted.ts';
import { withoutSecrets } from '../../../util/text/secrets.ts';
import { labRequestOf } from '../description.ts';
import { editsDirectory, labDirectory, readLabJson, withLock } from '../lab-folder.ts';
import type { LabSpec } from '../spec.ts';
import { changedFiles, cibFile, stateOf } from './configuration.ts';
import { matchingSettings } from './matching-settings.ts';
import { hasVisits, readAgain, readVisits, updateVisits, type Visits } from './visits.ts';

interface Edits {
  id: string;
  files: string[];
  /** Where they are saved, from the working folder. */
  folder: string;
  visits: Visits;
}

/**
 * Saves the user's edits, and stops the first command that would discard them. The caller holds the lab's lock.
 * @throws UsageError with the way to measure them
 */
export async function stopAtEdits(spec: LabSpec, signal: AbortSignal): Promise<void> {
  await readVisitedNodes(spec, signal);
  const edits = await saveNewEdits(spec);
  if (edits === undefined) return;
  const hint = `${await howToMeasure(spec, edits)}; to discard the changes, repeat this command`;
  await updateVisits(labDirectory(spec.home, spec.name), (visits) => ({ ...visits, reported: edits.id }));
  throw new UsageError(
    `this command would start ${spec.name} without your changes to ${editsText(edits)}`,
    hint,
  );
}

/** Like `stopAtEdits`, for a command with parallel runs, of which one would stop while the next goes ahead. */
export async function stopAtEditsFirst(spec: LabSpec, signal: AbortSignal): Promise<void> {
  const directory = labDirectory(spec.home, spec.name);
  if (hasVisits(directory)) await withLock(directory, 'looking for edits', () => stopAtEdits(spec, signal));
}

/** Reads the visited nodes that are running, because a user's shell may still be open. */
export async function readVisitedNodes(spec: LabSpec, signal: AbortSignal): Promise<void> {
  const directory = labDirectory(spec.home, spec.name);
  if (!hasVisits(directory)) return;
  const lab = await spec.provider
    .attach(labRequestOf(spec), signal, { evenBroken: true })
    .catch(ignoring(LabError));
  try {
    for (const machine of lab?.machines ?? []) await readAgain(directory, machine, signal);
  } finally {
    lab?.close();
  }
  signal.throwIfAborted();
}

/** Saves the edits that were last seen, unless a command has stopped at them already. */
export async function saveNewEdits({
  home,
  name,
}: Pick<LabSpec, 'home' | 'name'>): Promise<Edits | undefined> {
  const visits = await readVisits(labDirectory(home, name));
  if (visits === undefined) return undefined;
  const files = changedFiles(visits.original, visits.latest);
  const id = shortHash(JSON.stringify(files.map((file) => [file, stateOf(visits.latest, file)])), 8);
  if (files.length === 0 || id === visits.reported) return undefined;
  const folder = join(editsDirectory(home, name), `edited-${id}`);
  await explainSystemError(`cannot save your edits in ${folder}`, save(folder, visits, files));
  return { id, files, folder: relative(dirname(home), folder), visits };
}

/** Also saves the other files that the plan has written on the edited nodes, because a twin needs them. */
async function save(folder: string, { nodes, latest }: Visits, files: readonly string[]): Promise<void> {
  const isEdited = (node: string): boolean =>
    files.some((file) => file === cibFile || file.startsWith(`${node}/`));
  const planned = Object.entries(nodes).flatMap(([node, { paths }]) =>
    isEdited(node) ? paths.filter((path) => path.startsWith('/etc/')).map((path) => node + path) : [],
  );
  await mkdir(folder, { recursive: true, mode: 0o700 });
  for (const [file, { hex }] of Object.entries(latest)) {
    if (![...files, ...planned, cibFile].includes(file)) continue;
    await mkdir(dirname(join(folder, file)), { recursive: true });
    await writeFile(join(folder, file), Buffer.from(hex, 'hex'), { mode: 0o600 });
  }
}

/** Names the edited files, and where they are saved. */
export function editsText({ files, folder, visits }: Edits): string {
  const names = files.map((file) => {
    if (file === cibFile) return "Pacemaker's configuration";
    return file.replace('/', ':/') + (file in visits.latest ? '' : ' (deleted)');
  });
  return `${listed(names, 6)}; the files are saved in ${folder}`;
}

async function howToMeasure({ home, name, stack, ownStack }: LabSpec, edits: Edits): Promise<string> {
  const built = await readLabJson(labDirectory(home, name));
  const isSameStack = built?.stack === stack.name && built.ownStack?.plan === ownStack?.plan;
  const matching = isSameStack
    ? matchingSettings({ stack, settings: built.settings }, edits.visits, edits.files)
    : undefined;
  if (matching !== undefined) {
    const options = matching.assignments.map((each) => `--set ${shellQuote(each)}`).join(' ');
    const others = matching.otherLines.map((line) => `“${withoutSecrets(line)}”`);
    return `to measure them, use ${options}${others.length === 0 ? '' : `, which also writes ${listed(others)}`}`;
  }
  if (ownStack !== undefined) return `to measure them, make them in ${ownStack.file}`;
  const isOfClient = stack
    .topology()
    .nodes.some(
      ({ name: node, role }) => role !== 'server' && edits.files.some((file) => file.startsWith(`${node}/`)),
    );
  if (isOfClient)
    return `to measure them, use a setting of 'lab list settings ${stack.name}', or your own stack`;
  return `to measure them, use a twin of these files: --stack ${shellQuote(`./${edits.folder}`)}`;
}
