import type { RunRecord } from '../../../results/record.ts';
import { isSameSetting } from '../../../results/command-settings.ts';
import { withImplied } from '../../../results/implied-settings.ts';
import type { RunSummary } from '../../../results/run-summary.ts';
import { hostKey, observerKey, provisioningKey } from '../../../results/summarise.ts';
import { figuresOf, type CellFigures, type NightRuns } from './night-figures.ts';

/** Returns the versions in the record of a run; undefined if the record is missing. */
export type VersionsOf = (run: string) => RunRecord['versions'] | undefined;

/** A difference between two runs that may explain a changed result. */
interface Suspect {
  text: string;
  /**
   * Which part of `lab` changed, if any: its writer, its commands in the guests (`observer`), or its build of
   * the cluster.
   */
  of?: 'writer' | 'observer' | 'provisioning' | undefined;
}

const newWriter: Suspect = {
  text: "lab's NFS writer: it now bypasses the cache of the client, and sees every lost write",
  of: 'writer',
};
const labPartByVersionName: Partial<Record<string, Suspect['of']>> = {
  [observerKey]: 'observer',
  [provisioningKey]: 'provisioning',
};

/** Lists what differs from the newest accepted run: settings, the provider, the writer, packages. */
export function suspectsOf({ runs, unknown, history }: CellFigures, versionsOf: VersionsOf): Suspect[] {
  const now = runs.at(-1) ?? unknown.at(-1);
  const before = history.at(-1);
  if (now === undefined || before === undefined) return [];
  return [
    ...changes(withImplied(before.settings), withImplied(now.settings)).map(([name, values]) => ({
      text: `setting ${name}: ${values}`,
    })),
    ...(before.provider === now.provider
      ? []
      : [{ text: `provider: ${before.provider} -> ${now.provider}` }]),
    ...(before.unseenLoss > 0 && now.unseenLoss === 0 ? [newWriter] : []),
    ...packageChanges(before, now, versionsOf),
  ];
}

/**
 * Describes the change in `lab` itself, if that is the only difference. Provisioning a cluster again does not
 * count as a difference.
 */
export function onlyChangeOfLab(suspects: readonly Suspect[]): string | undefined {
  const changed = suspects.filter(({ of }) => of !== 'provisioning');
  if (changed.length === 0 || changed.some(({ of }) => of === undefined)) return undefined;
  return changed.includes(newWriter)
    ? 'the new NFS writer of lab'
    : 'a new version of lab, which injects the fault at a slightly different time';
}

/**
 * Returns the ids of the runs whose records `suspectsOf` needs: a cell's latest run and newest accepted run,
 * if their versions differ.
 */
export function runsWithOtherVersions(input: NightRuns): string[] {
  const wanted = figuresOf(input).flatMap(({ runs, unknown, history }) => {
    const now = runs.at(-1) ?? unknown.at(-1);
    const before = history.at(-1);
    if (now === undefined || before === undefined || now.versionsDigest === before.versionsDigest) return [];
    return [before.id, now.id];
  });
  return [...new Set(wanted)];
}

function packageChanges(before: RunSummary, now: RunSummary, versionsOf: VersionsOf): Suspect[] {
  if (before.versionsDigest === now.versionsDigest) return [];
  const older = versionsOf(before.id);
  const newer = versionsOf(now.id);
  if (older === undefined || newer === undefined)
    return [{ text: `packages, compared with ${before.id}; the records with the details are missing` }];
  const all = [...new Set([...Object.keys(older), ...Object.keys(newer)])].flatMap((node) =>
    changes(older[node] ?? {}, newer[node] ?? {}).map(([name, values]) => ({ node, name, values })),
  );
  const byChange = Map.groupBy(all, ({ name, values }) => JSON.stringify([name, values]));
  return [...byChange.values()].map((group) => {
    const [{ name, values }] = group;
    const nodes = group.map(({ node }) => node);
    return nodes.includes(hostKey)
      ? { text: `${name}: ${values}`, of: labPartByVersionName[name] }
      : { text: `package ${name} on ${nodes.join(', ')}: ${values}` };
  });
}

type Values = Readonly<Record<string, string | number | boolean>>;

/** Returns each name with its values, e.g. `10 -> 30`; a missing value is `none`. */
function changes(before: Values, now: Values): [string, string][] {
  return [...new Set([...Object.keys(before), ...Object.keys(now)])]
    .filter((name) => !isSameSetting(name, before[name], now[name]))
    .sort()
    .map((name) => [name, `${String(before[name] ?? 'none')} -> ${String(now[name] ?? 'none')}`]);
}
