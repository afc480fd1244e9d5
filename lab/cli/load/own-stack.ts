import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { z } from 'zod';
import { serversOf, Topology } from '../../machines/topology.ts';
import type { Plan } from '../../stack/plans/plan.ts';
import type { OwnStack } from '../../run/cluster/lab-folder.ts';
import type { AnyStack, Blueprint, Setting, Stack } from '../../stack.ts';
import { editionsOf } from '../../stack/editions.ts';
import { rememberStackFile, resolveSettings } from '../../stack/settings.ts';
import { LabError, UsageError, messageOf } from '../../util/errors.ts';
import { shortHash } from '../../util/ids/short-hash.ts';
import { schemaProblems, strictShape } from '../../util/input/strict-schema.ts';
import { stackNamed, stacks } from '../registry/stacks.ts';
import { checkedExport, ownExports, invalidFile, type OwnExports } from './own-file.ts';
import { isPath } from './is-path.ts';
import { placeOf } from './own-module.ts';
import { ensureTrusted } from './trusted-file.ts';
import type { CliContext } from '../program.ts';
import { isVagrantfile } from '../../stack/vagrant-project.ts';

/** A stack and, if a user wrote it, where it comes from. */
export interface ChosenStack {
  stack: AnyStack;
  ownStack?: OwnStack;
}

const nonEmptyText = z.string().min(1, 'must not be empty');
const method = z.custom((value) => typeof value === 'function', 'expected a function');
const value = z.union([z.string(), z.number(), z.boolean()]);

/** Validates a stack from a user's file, which was not type-checked. Unknown keys are rejected as typos. */
const StackShape = strictShape({
  // The rule for lab names applies, because a lab is named after its stack by default.
  name: z.string().regex(/^[a-z0-9][a-z0-9-]{0,30}$/, 'up to 31 lower-case letters, digits and hyphens'),
  title: nonEmptyText,
  period: z.looseObject({}).optional(),
  project: z.never('only lab sets this, for a Vagrantfile').optional(),
  settings: z.array(
    strictShape({
      name: nonEmptyText,
      description: nonEmptyText,
      unit: z.string().optional(),
      isOptional: z.boolean().optional(),
      defaults: strictShape({ current: value, period: value.optional() }),
      schema: z.custom<Setting['schema']>(
        (schema) => typeof (schema as Partial<z.ZodType> | undefined)?.safeParse === 'function',
        'expected a zod schema, e.g. z.coerce.number()',
      ),
    }),
  ),
  recommended: z.record(z.string(), value).optional(),
  validate: method,
  needs: method.optional(),
  topology: method,
  platform: method,
  otherPlatforms: z.record(z.string(), z.looseObject({})).optional(),
  plan: method,
  secretNames: z.array(nonEmptyText),
  live: strictShape({ accepts: method, steps: method }).optional(),
  // Returns the networks, daemons and disks that faults can act on.
  faultTargets: method,
  service: method,
  preferredActive: method,
  health: method,
  active: method,
  redundant: method,
  monitors: method,
  services: method,
  manager: method,
  phases: method,
  budget: method,
  timing: method,
  // Returns the time limits for a takeover, a resync and a failback.
  timeouts: method,
  waits: method,
  readBack: method,
  versionsCommand: nonEmptyText,
  logFiles: z.array(nonEmptyText),
  twin: method.optional(),
  audit: method.optional(),
  scripts: method.optional(),
  maxStallSeconds: z.number().positive().optional(),
} satisfies Record<keyof Stack, z.ZodType>);

/**
 * Looks up or loads a stack.
 * @param text the name of a built-in stack, the path of a stack file or a Vagrantfile, or the path of a folder or archive with
 *   a cluster's files
 * @param namedIn the configuration file that contains `text`; undefined if `text` comes from the command line
 */
export async function stackFrom(text: string, context: CliContext, namedIn?: string): Promise<ChosenStack> {
  const { cwd } = context;
  const isExistingPath =
    !stacks.some(({ name }) => name === text) && text !== '' && existsSync(resolve(cwd, text));
  if (!isPath(text) && !isExistingPath) return { stack: stackNamed(text) };
  if (namedIn !== undefined)
    ensureTrusted(resolve(cwd, namedIn), text, `if you trust it, name it on the command line: ${text}`);
  const file = resolve(cwd, text);
  const stack = await stackAt(file, context);
  return { stack, ownStack: { file, plan: stack.project === undefined ? planHash(stack) : '' } };
}

/** Returns a stack that lab builds, for a command that needs one. @throws UsageError for a Vagrant project */
export function builtStack<Chosen extends ChosenStack>(
  chosen: Chosen,
): Omit<Chosen, 'stack'> & { stack: Stack } {
  const { stack } = chosen;
  if (stack.project === undefined) return { ...chosen, stack };
  throw new UsageError(
    `this needs a cluster that lab builds, so it does not run ${stack.project.file}`,
    'for a Vagrant project, use lab up, lab scenario and lab nightly; see docs/guides/own-vagrant.md',
  );
}

/** The stack that a module exports, the project of a Vagrantfile, or the twin of the cluster in any other file or folder. */
export async function stackAt(path: string, context: CliContext): Promise<AnyStack> {
  if (/\.[cm]?[jt]sx?$/.test(path)) return await loadStack(path);
  if (isVagrantfile(path)) return await (await import('./load-project.ts')).loadProject(path, context.cwd);
  return await (await import('./load-twin.ts')).loadTwin(path, context);
}

/**
 * Loads the `stack` that a file exports, and tests it by generating its plan with the default settings.
 * @throws UsageError if there is no such file, it cannot be loaded, or the stack is incomplete or contradicts
 *   itself
 */
export async function loadStack(file: string, exported?: OwnExports): Promise<Stack> {
  const stack = checkedExport(file, 'stack', exported ?? (await ownExports(file)), StackShape) as Stack;
  rememberStackFile(stack.name, file);
  const problems = problemsOf(stack);
  if (problems.length > 0) throw invalidFile(file, `the stack ${stack.name} is not valid`, problems);
  return stack;
}

/** Returns the contradictions in a stack. */
function problemsOf(stack: Stack): string[] {
  let currentCall = 'settings';
  try {
    const defaults = Object.fromEntries(stack.settings.map((each) => [each.name, each.defaults.current]));
    const settings = resolveSettings(stack, defaults);
    currentCall = 'topology()';
    const topology = Topology.safeParse(stack.topology(settings));
    if (!topology.success) return schemaProblems(topology.error).map((each) => `topology(): ${each}`);
    currentCall = 'plan()';
    const plan = defaultPlan(stack);
    currentCall = 'preferredActive()';
    const preferred = stack.preferredActive();
    const servers = serversOf(topology.data).map(({ name }) => name);
    const nodes = topology.data.nodes.map(({ name }) => name);
    const problems: string[] = [];
    for (const step of plan.sections.flatMap(({ steps }) => steps))
      for (const node of step.nodes.filter((each) => !nodes.includes(each)))
        problems.push(`plan(): step '${step.title}' runs on ${node}, which is not in topology()`);
    if (!servers.includes(preferred))
      problems.push(`preferredActive(): ${preferred} is not one of the servers ${servers.join(', ')}`);
    return problems;
  } catch (error) {
    const place = error instanceof LabError ? undefined : placeOf(error);
    const where = place === undefined ? '' : ` (${place})`;
    return [`${currentCall}: ${messageOf(error)}${where}`];
  }
}

function defaultPlan(stack: Blueprint): Plan {
  const secrets = Object.fromEntries(stack.secretNames.map((name) => [name, `<${name}>`]));
  // Skip validation: a twin's defaults come from the user's files and may conflict, and the user can still
  // correct them with --set.
  return stack.plan(resolveSettings({ ...stack, validate: () => [] }, {}), secrets);
}

/** Returns a hash that changes with the stack's plans and machines for its default settings. */
function planHash(stack: Stack): string {
  const clusters = editionsOf(stack).map(({ blueprint }) => [
    defaultPlan(blueprint),
    blueprint.topology(),
    ...(blueprint.twin === undefined ? [] : [blueprint.platform()]),
  ]);
  return shortHash(JSON.stringify(clusters), 64);
}
