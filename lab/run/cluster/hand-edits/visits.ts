// Remembers the configuration of each node that a user has entered: as it was at first, and as it was last seen.
// A cluster that nobody enters is never asked, so its runs do not change.
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { managerNamed } from '../../../software/managers.ts';
import { holdLock } from '../../../util/files/file-lock.ts';
import { replaceFile } from '../../../util/files/files.ts';
import { readJson } from '../../../util/input/strict-schema.ts';
import { hostWork } from '../../../util/time/lab-clock.ts';
import type { InspectedMachine } from '../../inspection/replies.ts';
import { busyWith, hasPausedRun, labDirectory } from '../lab-folder.ts';
import type { LabSpec } from '../spec.ts';
import {
  Configuration,
  Watched,
  cibFile,
  plannedPaths,
  readConfiguration,
  stepsOf,
} from './configuration.ts';

const Visits = z.strictObject({
  nodes: z.record(z.string(), Watched),
  original: Configuration,
  latest: Configuration,
  /** The id of the edits at which a command has stopped. */
  reported: z.string().optional(),
});
export type Visits = z.infer<typeof Visits>;

const visitsFile = (directory: string): string => join(directory, 'visits.json');

export const hasVisits = (directory: string): boolean => existsSync(visitsFile(directory));

export function readVisits(directory: string): Promise<Visits | undefined> {
  return hostWork(readJson(visitsFile(directory), Visits));
}

export function forgetVisits(directory: string): Promise<void> {
  return hostWork(rm(visitsFile(directory), { force: true }));
}

/** Changes the visits under a lock, because a user may have several shells. */
export function updateVisits(directory: string, change: (visits: Visits) => Visits): Promise<void> {
  const update = async (): Promise<void> => {
    await using _lock = await holdLock(join(directory, 'visits-lock'), 'lab ssh', { waitMs: 10_000 });
    const visits = (await readVisits(directory)) ?? { nodes: {}, original: {}, latest: {} };
    await replaceFile(visitsFile(directory), JSON.stringify(change(visits)), { flush: false, mode: 0o600 });
  };
  return hostWork(update());
}

/**
 * Reads the configuration of a node before a user can change it.
 * @returns the reason, if edits on this node will not be noticed
 */
export async function beginVisit(
  { home, name, stack, settings }: LabSpec,
  machine: InspectedMachine,
  signal: AbortSignal,
): Promise<string | undefined> {
  const directory = labDirectory(home, name);
  // A run changes the cluster too, and a paused one would move on while the node is read.
  const purpose = hasPausedRun(directory) ? 'a paused replay' : await hostWork(busyWith(directory));
  if (purpose !== undefined) return `cluster ${name} is in use: ${purpose}`;
  const known = await readVisits(directory);
  const watched = known?.nodes[machine.name] ?? {
    paths: plannedPaths(stepsOf(stack, settings), machine.name),
    hasCib: managerNamed(stack.manager(settings).name).clusterTopics.includes('cib'),
  };
  if (known !== undefined && machine.name in known.nodes) return undefined;
  const found = await readConfiguration(machine, watched, signal);
  if (found === undefined) return `the files of ${machine.name} cannot be read`;
  await updateVisits(directory, (visits) =>
    machine.name in visits.nodes
      ? visits
      : {
          ...visits,
          nodes: { ...visits.nodes, [machine.name]: watched },
          original: { ...found, ...visits.original },
          latest: { ...found, ...visits.latest },
        },
  );
  return undefined;
}

/** Reads a visited node again, so that its edits are known even if it is off by the time they are discarded. */
export async function readAgain(
  directory: string,
  machine: InspectedMachine,
  signal: AbortSignal,
): Promise<void> {
  const watched = (await readVisits(directory))?.nodes[machine.name];
  const found = watched && (await readConfiguration(machine, watched, signal));
  if (found === undefined) return;
  await updateVisits(directory, (visits) => {
    // Another command may have restored the cluster meanwhile.
    if (!(machine.name in visits.nodes)) return visits;
    const ofOthers = Object.entries(visits.latest).filter(([file]) => !file.startsWith(`${machine.name}/`));
    // Pacemaker may not have been running at first.
    const cib = found[cibFile] && { [cibFile]: found[cibFile] };
    return {
      ...visits,
      original: { ...cib, ...visits.original },
      latest: { ...Object.fromEntries(ofOthers), ...found },
    };
  });
}
