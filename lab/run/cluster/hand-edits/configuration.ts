// Reads and compares what a plan has configured: files, and Pacemaker's CIB.
import { posix } from 'node:path';
import { z } from 'zod';
import type { Stack, Settings } from '../../../stack.ts';
import type { PlanStep } from '../../../stack/plans/plan.ts';
import { guestProgram, perlCommand } from '../../../util/programs/guest-program.ts';
import { parseXml } from '../../../util/xml/parse.ts';
import { operatorLines } from '../../inspection/cib-lines.ts';
import { routineFiles } from '../../inspection/questions.ts';
import { outputOf, type InspectedMachine } from '../../inspection/replies.ts';

const File = z.strictObject({ mode: z.string(), hex: z.string() });
export type File = z.infer<typeof File>;

/** Files by node and path, e.g. `nfs01/etc/ha.d/ha.cf`. The CIB belongs to no node. */
export const Configuration = z.record(z.string(), File);
export type Configuration = z.infer<typeof Configuration>;

export const cibFile = 'cib.xml';

/** What is read on a node. A path that ends with a slash stands for the files in that folder. */
export const Watched = z.strictObject({ paths: z.array(z.string()), hasCib: z.boolean() });
export type Watched = z.infer<typeof Watched>;

const limitSeconds = 10;

export function stepsOf(stack: Stack, settings: Settings): PlanStep[] {
  const secrets = Object.fromEntries(stack.secretNames.map((name) => [name, name]));
  return stack.plan(settings, secrets).sections.flatMap(({ steps }) => steps);
}

/**
 * Returns the files that the steps write on a node, those in /etc that their commands name, and the subfolders of
 * /etc that have any of these, because programs include the other files there.
 */
export function plannedPaths(steps: readonly PlanStep[], node: string): string[] {
  const files = steps
    .filter(({ nodes }) => nodes.includes(node))
    .flatMap((step) => {
      if (step.kind === 'file') return step.path;
      return step.kind === 'run'
        ? (step.commands.join('\n').match(/(?<![\w/])\/etc\/[\w./-]*\w/g) ?? [])
        : [];
    });
  const folders = files.map((path) => `${posix.dirname(path)}/`).filter((path) => /^\/etc\/./.test(path));
  return [...new Set([...files, ...folders])];
}

/** Returns undefined if the node does not answer. The CIB is left out while Pacemaker does not run. */
export async function readConfiguration(
  machine: InspectedMachine,
  { paths, hasCib }: Watched,
  signal: AbortSignal,
): Promise<Configuration | undefined> {
  const ask = (command: string) =>
    outputOf(machine, `timeout ${limitSeconds} ${command}`, { timeoutMs: 1000 * limitSeconds, signal });
  const [files, cib] = await Promise.all([
    ask(perlCommand(guestProgram(new URL('print-files.pl', import.meta.url)), ...paths)),
    hasCib ? ask('cibadmin --query') : undefined,
  ]);
  if (typeof files !== 'string') return undefined;
  const configuration: Configuration = {};
  for (const [, path = '', mode = '', hex = ''] of files.matchAll(/^(\/.*)\t(\d+)\t([\da-f]*)$/gm))
    if (paths.includes(path) || !routineFiles.test(path))
      configuration[machine.name + posix.normalize(path)] = { mode, hex };
  if (typeof cib === 'string')
    configuration[cibFile] = { mode: '600', hex: Buffer.from(cib).toString('hex') };
  return configuration;
}

export const textOf = (file: File | undefined): string => Buffer.from(file?.hex ?? '', 'hex').toString();

/** Returns the lines of a CIB that only an operator changes; undefined for any other text. */
export function cibLinesOf(text: string): string[] | undefined {
  const root = text.includes('<cib') ? parseXml(text) : undefined;
  return root?.tag === 'cib' ? operatorLines(root) : undefined;
}

/** Returns a text that changes when a user edits the file. */
export function stateOf(configuration: Configuration, name: string): string {
  const file = configuration[name];
  return JSON.stringify((name === cibFile ? cibLinesOf(textOf(file)) : file) ?? null);
}

export function changedFiles(before: Configuration, now: Configuration): string[] {
  // Elsewhere, a file also comes and goes with a failover or a boot.
  const isComparable = (name: string): boolean =>
    /^[^/]+\/(?:etc|usr)\//.test(name) || (name in before && name in now);
  return Object.keys({ ...before, ...now })
    .filter((name) => isComparable(name) && stateOf(before, name) !== stateOf(now, name))
    .sort();
}
