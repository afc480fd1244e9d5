import type { RunRecord } from '../results/record.ts';
import { withImplied } from '../results/implied-settings.ts';
import type { RunSummary } from '../results/run-summary.ts';
import { ofHost, ofObserver } from '../results/summarise.ts';
import { figuresOf, type CellFigures, type NightRuns } from './night-figures.ts';

/** Returns the versions in the record of a run; undefined if it is missing. */
export type VersionsOf = (run: string) => RunRecord['versions'] | undefined;

const newWriter = "lab's NFS writer: it now bypasses the cache of the client, and sees every lost write";

/** Lists what differs from the newest accepted run: settings, the provider, the writer, packages. */
export function suspectsOf({ runs, unknown, history }: CellFigures, versionsOf: VersionsOf): string[] {
  const now = runs.at(-1) ?? unknown.at(-1);
  const before = history.at(-1);
  if (now === undefined || before === undefined) return [];
  return [
    ...changes(withImplied(before.settings), withImplied(now.settings)).map((change) => `setting ${change}`),
    ...(before.provider === now.provider ? [] : [`provider: ${before.provider} -> ${now.provider}`]),
    ...(before.unseenLoss > 0 && now.unseenLoss === 0 ? [newWriter] : []),
    ...packageChanges(before, now, versionsOf),
  ];
}

/** Returns what has changed in `lab` itself, if nothing else has. Provisioning a cluster again changes no software. */
export function onlyChangeOfLab(suspects: readonly string[]): string | undefined {
  const changed = suspects.filter((each) => !each.startsWith('cluster provisioned'));
  if (changed.length === 0 || changed.some((each) => each !== newWriter && !each.startsWith(ofObserver)))
    return undefined;
  return changed.includes(newWriter)
    ? 'the new NFS writer of lab'
    : 'a new version of lab, which moves the moment of the fault';
}

/** Runs whose records `suspectsOf` needs, because versions differ from the newest accepted run. */
export function runsWithOtherVersions(asked: NightRuns): string[] {
  const wanted = figuresOf(asked).flatMap(({ runs, unknown, history }) => {
    const [now, before] = [runs.at(-1) ?? unknown.at(-1), history.at(-1)];
    if (now === undefined || before === undefined || now.versionsDigest === before.versionsDigest) return [];
    return [before.id, now.id];
  });
  return [...new Set(wanted)];
}

function packageChanges(before: RunSummary, now: RunSummary, versionsOf: VersionsOf): string[] {
  if (before.versionsDigest === now.versionsDigest) return [];
  const [older, newer] = [versionsOf(before.id), versionsOf(now.id)];
  if (older === undefined || newer === undefined)
    return [`packages, compared with ${before.id}; the records with the details are missing`];
  const byChange = new Map<string, string[]>();
  for (const node of new Set([...Object.keys(older), ...Object.keys(newer)]))
    for (const change of changes(older[node] ?? {}, newer[node] ?? {}))
      byChange.set(change, [...(byChange.get(change) ?? []), node]);
  return [...byChange].map(([change, nodes]) => {
    const [name, versions] = split(change);
    return nodes.includes(ofHost) ? change : `package ${name} on ${nodes.join(', ')}: ${versions}`;
  });
}

type Values = Readonly<Record<string, string | number | boolean>>;

/** `deadtime: 10 -> 30`, or `none` for a missing value. */
function changes(before: Values, now: Values): string[] {
  return [...new Set([...Object.keys(before), ...Object.keys(now)])]
    .filter((name) => before[name] !== now[name])
    .sort()
    .map((name) => `${name}: ${shown(before[name])} -> ${shown(now[name])}`);
}

function shown(value: string | number | boolean | undefined): string {
  return value === undefined ? 'none' : String(value);
}

function split(change: string): [string, string] {
  const at = change.indexOf(': ');
  return [change.slice(0, at), change.slice(at + 2)];
}
