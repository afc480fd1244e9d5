import { randomBytes } from 'node:crypto';
import { noClusterFacts } from '../../results/cluster/cluster-facts.ts';
import { recordSchema, type RunRecord } from '../../results/record.ts';
import { scenarioFiles, type Scenario } from '../../scenario.ts';
import { applicationSettings } from '../../stack/application-settings.ts';
import { idTime } from '../../util/ids/id-time.ts';
import { isOfProject, type AnySpec } from '../cluster/spec.ts';

/** The fields that say what has run, and where. */
export type RunIdentity = Pick<
  RunRecord,
  | 'id'
  | 'kind'
  | 'isTrial'
  | 'stack'
  | 'provider'
  | 'twin'
  | 'rerun'
  | 'scenario'
  | 'title'
  | 'startedAt'
  | 'settings'
>;

/** Returns a unique id that sorts by time. */
export function runId(startedAt: Date, ...words: string[]): string {
  return [idTime(startedAt), ...words, randomBytes(2).toString('hex')].filter(Boolean).join('-');
}

export function identityOfRun(spec: AnySpec, scenario: Scenario, startedAt: Date): RunIdentity {
  const twin = isOfProject(spec) ? undefined : spec.stack.twin?.(spec.settings);
  const file = scenarioFiles.get(scenario);
  return {
    id: runId(startedAt, spec.stack.name, scenario.name),
    kind: isOfProject(spec) ? 'project' : 'built',
    stack: spec.stack.name,
    provider: spec.provider.name,
    ...(twin && { twin: { ...twin, ...(file && { scenarioFile: file.path }) } }),
    rerun: {
      scenario: file?.path ?? scenario.name,
      stack: twin?.path ?? spec.ownStack?.file ?? spec.stack.name,
      set: settingsToRepeat(spec, twin?.set),
    },
    scenario: scenario.name,
    title: scenario.title,
    startedAt: startedAt.toISOString(),
    settings: { ...spec.settings },
  };
}

/** Returns the record of a run that never began. */
export function emptyRecord(spec: AnySpec, scenario: Scenario, broken: string | null): RunRecord {
  return blankRecord(identityOfRun(spec, scenario, new Date()), broken);
}

/** Returns a record in which nothing has been observed. */
export function blankRecord(identity: RunIdentity, broken: string | null): RunRecord {
  return {
    schema: recordSchema,
    ...identity,
    edition: 'current',
    accelerator: 'none',
    lab: null,
    cluster: noClusterFacts,
    verdict: 'unknown',
    broken,
    durationMs: 0,
    blow: null,
    stallSeconds: null,
    clients: [],
    faults: [],
    phases: [],
    windows: [],
    tenures: [],
    final: null,
    checks: [],
    events: [],
    clocks: [],
    versions: {},
    host: {},
    load: null,
    locks: null,
    files: [],
  };
}

/** Returns the settings that differ from their defaults, as arguments of `--set`. */
function changedSettings({ stack, settings }: AnySpec): string[] {
  const defaults = new Map(stack.settings.map(({ name, defaults }) => [name, defaults.current]));
  return Object.entries(settings)
    .filter(([name, value]) => value !== defaults.get(name))
    .map(([name, value]) => `${name}=${String(value)}`);
}

/** A twin lists only the settings of its cluster, and not the load, the client or the length of a pause. */
function settingsToRepeat(spec: AnySpec, ofTwin: readonly string[] | undefined): string[] {
  const changed = changedSettings(spec);
  if (ofTwin === undefined) return changed;
  const isApplication = (each: string): boolean =>
    applicationSettings.some(({ name }) => each.startsWith(`${name}=`));
  return [...ofTwin, ...changed.filter(isApplication)];
}
