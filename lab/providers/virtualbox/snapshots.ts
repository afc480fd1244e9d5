import { randomUUID } from 'node:crypto';
import { InfrastructureError, messageOf } from '../../util/errors.ts';
import { hasPower, type MachineId } from '../vagrant/hypervisor.ts';
import type { SnapshotInfo } from './machine-info.ts';
import {
  infoOf,
  requireInfo,
  powerOff,
  resume,
  stateOf,
  waitForState,
  retryWhileRefused,
} from './machines.ts';
import { defaultPauseLimitMs, maxAttempts, TooSlowError } from './pause-limit.ts';
import { VBoxManageRefusal, reconnecting, refusalOf } from './refusal.ts';
import type { VirtualBoxTools } from './tools.ts';
import { awaitAll } from '../../util/concurrent.ts';

/**
 * In VirtualBox, several snapshots can have the same name. So the snapshots that are taken together get a
 * common id, the "moment", in their descriptions. Machines are restored only to a moment for which all of
 * them have a snapshot.
 */
const momentMark = 'lab moment ';

/** Time limit for writing or reading gigabytes of memory, or for merging a disk. */
const stateTimeoutMs = 600_000;

/**
 * Pauses all machines, saves their memory and disks, and resumes those that were running, also after an
 * error. Older snapshots of this name are removed once the new ones exist.
 * @throws InfrastructureError when a machine is off
 */
export async function takeSnapshot(
  tools: VirtualBoxTools,
  machines: readonly MachineId[],
  name: string,
  limitMs = defaultPauseLimitMs,
): Promise<void> {
  const states = await withStates(tools, machines);
  for (const { node, state } of states)
    if (!hasPower(state))
      throw new InfrastructureError(
        `${node.name} is ${state}; a snapshot needs all nodes to be running`,
        'run lab up',
      );
  await takeTogether(tools, states, name, limitMs);
}

/** Takes a snapshot of each machine in its present state. A slow host is no reason to leave them unsaved. */
export async function saveAsTheyAre(
  tools: VirtualBoxTools,
  machines: readonly MachineId[],
  name: string,
): Promise<void> {
  await takeTogether(tools, await withStates(tools, machines), name, Infinity);
}

type MachineWithState = MachineId & { state: string };

async function withStates(
  tools: VirtualBoxTools,
  machines: readonly MachineId[],
): Promise<MachineWithState[]> {
  return await awaitAll(machines.map(async (each) => ({ ...each, state: await stateOf(tools, each.id) })));
}

async function takeTogether(
  tools: VirtualBoxTools,
  machines: readonly MachineWithState[],
  name: string,
  limitMs: number,
): Promise<void> {
  const wereRunning = machines.filter(({ state }) => state === 'running');
  const moment = randomUUID();
  try {
    await pauseTogether(tools, wereRunning, limitMs);
    try {
      await awaitAll(machines.map(({ id }) => take(tools, id, name, moment)));
    } catch (error) {
      await awaitAll(machines.map(({ id }) => discard(tools, id, name, (each) => momentOf(each) === moment)));
      throw error;
    }
    await awaitAll(machines.map(({ id }) => discard(tools, id, name, (each) => momentOf(each) !== moment)));
  } finally {
    await awaitAll(wereRunning.map(({ id }) => resume(tools, id)));
  }
}

/**
 * Restores all machines: cuts their power, restores disks and memory, starts them paused (those at the client
 * end of a serial line last), and resumes them together. If one machine fails, all are powered off.
 */
export async function restoreSnapshot(
  tools: VirtualBoxTools,
  machines: readonly MachineId[],
  name: string,
  limitMs = defaultPauseLimitMs,
): Promise<void> {
  const snapshotUuids = await commonSnapshots(tools, machines, name);
  if (snapshotUuids === undefined)
    throw new InfrastructureError(
      `${machines.map(({ node }) => node.name).join(', ')} have no common snapshot ${name}`,
      'run lab up to create the cluster again',
    );
  // Check this first, because a restore begins by cutting the power.
  tools.ensureCanStartPaused();
  let apartMs = Infinity;
  for (let attempt = 1; attempt <= maxAttempts && apartMs > limitMs; attempt++)
    apartMs = await restoreOnce(tools, machines, name, snapshotUuids);
  if (apartMs > limitMs) throw new TooSlowError('resume', apartMs, limitMs);
}

/**
 * Makes one attempt of `restoreSnapshot`.
 * @returns how long it took to resume all machines, in milliseconds
 */
async function restoreOnce(
  tools: VirtualBoxTools,
  machines: readonly MachineId[],
  name: string,
  snapshotUuids: ReadonlyMap<string, string>,
): Promise<number> {
  await awaitAll(machines.map(({ id }) => powerOff(tools, id)));
  await awaitAll(
    machines.map(async ({ id, node }) => {
      const uuid = snapshotUuids.get(id) ?? '';
      await retryWhileRefused('locked', () =>
        tools.manage(['snapshot', id, 'restore', uuid], stateTimeoutMs),
      );
      const state = await stateOf(tools, id);
      if (state !== 'saved')
        throw new InfrastructureError(
          `snapshot ${name} of ${node.name} contains no memory; after the restore, the machine is ${state}`,
        );
    }),
  );
  try {
    const infos = await awaitAll(machines.map(({ id }) => requireInfo(tools, id)));
    for (const isSerialClient of [false, true]) {
      const group = machines.filter((_, i) => (infos[i]?.serial?.end === 'client') === isSerialClient);
      await awaitAll(group.map(({ id }) => startPaused(tools, id)));
    }
    const fromMs = tools.nowMs();
    await awaitAll(machines.map(({ id }) => tools.manage(['controlvm', id, 'resume'])));
    const apartMs = tools.nowMs() - fromMs;
    await awaitAll(machines.map(({ id }) => waitForState(tools, id, 'running')));
    return apartMs;
  } catch (error) {
    await Promise.allSettled(machines.map(({ id }) => powerOff(tools, id)));
    throw error;
  }
}

/** Pauses running machines, and tries again if it took too long. Sends no other command in between. */
async function pauseTogether(
  tools: VirtualBoxTools,
  machines: readonly MachineId[],
  limitMs: number,
): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    const fromMs = tools.nowMs();
    await awaitAll(machines.map(({ id }) => tools.manage(['controlvm', id, 'pause'])));
    const apartMs = tools.nowMs() - fromMs;
    await awaitAll(machines.map(({ id }) => waitForState(tools, id, 'paused')));
    if (apartMs <= limitMs) return;
    if (attempt === maxAttempts) throw new TooSlowError('pause', apartMs, limitMs);
    await awaitAll(machines.map(({ id }) => resume(tools, id)));
  }
}

/** Retries, because the command that restored the snapshot may still hold the machine's lock. */
async function startPaused(tools: VirtualBoxTools, id: string): Promise<void> {
  const start = async (): Promise<void> => {
    const starting = await tools.startPaused(id);
    const stopWaiting = new AbortController();
    try {
      await Promise.race([
        waitForState(tools, id, 'paused', stopWaiting.signal),
        starting.failed.then((words) => {
          throw refusalOf(`VBoxHeadless --startvm ${id} --start-paused`, words, undefined);
        }),
      ]);
    } finally {
      stopWaiting.abort();
      starting.release();
    }
  };
  await retryWhileRefused('locked', () => reconnecting(start));
}

async function take(tools: VirtualBoxTools, id: string, name: string, moment: string): Promise<void> {
  const words = ['snapshot', id, 'take', name, '--description', `${momentMark}${moment}`];
  await tools.manage(words, stateTimeoutMs);
  const { snapshots } = await requireInfo(tools, id);
  if (!snapshots.some((each) => each.name === name && momentOf(each) === moment))
    throw new InfrastructureError(`VirtualBox reported success, but ${id} has no snapshot ${name}`);
}

export async function hasAnySnapshot(
  tools: VirtualBoxTools,
  machines: readonly MachineId[],
  name: string,
): Promise<boolean> {
  const lists = await awaitAll(machines.map(({ id }) => labSnapshots(tools, id, name)));
  return lists.some((snapshots) => snapshots.length > 0);
}

/**
 * Deletes lab's snapshots of this name, or renames those that other snapshots depend on.
 * @throws InfrastructureError if VirtualBox refuses for another reason; the snapshot is renamed then, too
 */
export async function deleteSnapshot(
  tools: VirtualBoxTools,
  machines: readonly MachineId[],
  name: string,
): Promise<void> {
  await awaitAll(
    machines.map(async ({ id, node }) => {
      const refusals = await discard(tools, id, name, () => true);
      const failure = refusals.find(({ message }) => !/child snapshot/.test(message));
      if (failure !== undefined)
        throw new InfrastructureError(
          `cannot delete snapshot ${name} of ${node.name}: ${failure.message}`,
          `to free its space, run VBoxManage snapshot ${id} delete ${supersededName(name)}`,
          failure,
        );
    }),
  );
}

/** Returns the snapshots of this name that lab took. The user may have given the same name to others. */
async function labSnapshots(tools: VirtualBoxTools, id: string, name: string): Promise<SnapshotInfo[]> {
  const snapshots = (await infoOf(tools, id))?.snapshots ?? [];
  return snapshots.filter((each) => each.name === name && momentOf(each) !== undefined);
}

const supersededName = (name: string): string => `${name}-superseded`;

/**
 * Deletes lab's snapshots with this name that `picked` selects. VirtualBox cannot delete a snapshot with
 * several children, or the current one if it has a child, so such a snapshot is renamed instead.
 * @returns why VirtualBox did not delete those that were renamed
 */
async function discard(
  tools: VirtualBoxTools,
  id: string,
  name: string,
  picked: (snapshot: SnapshotInfo) => boolean,
): Promise<VBoxManageRefusal[]> {
  const refusals = [];
  for (const old of (await labSnapshots(tools, id, name)).filter(picked)) {
    try {
      await retryWhileRefused('locked', () =>
        tools.manage(['snapshot', id, 'delete', old.uuid], stateTimeoutMs),
      );
    } catch (error) {
      if (!(error instanceof VBoxManageRefusal)) throw error;
      await tools
        .manage(['snapshot', id, 'edit', old.uuid, '--name', supersededName(name)])
        .catch((second: unknown) => {
          throw new InfrastructureError(`${messageOf(error)}; then: ${messageOf(second)}`, undefined, error);
        });
      refusals.push(error);
    }
  }
  return refusals;
}

/**
 * Finds the newest moment for which all machines have a snapshot, and returns the UUID of each machine's
 * snapshot.
 */
export async function commonSnapshots(
  tools: VirtualBoxTools,
  machines: readonly MachineId[],
  name: string,
): Promise<ReadonlyMap<string, string> | undefined> {
  const snapshotsByMachine = await awaitAll(
    machines.map(async ({ id }) => {
      const snapshots = (await infoOf(tools, id))?.snapshots ?? [];
      const byMoment = new Map<string, string>();
      for (const snapshot of snapshots) {
        const moment = momentOf(snapshot);
        if (snapshot.name === name && moment !== undefined) byMoment.set(moment, snapshot.uuid);
      }
      return { id, byMoment };
    }),
  );
  const [first, ...others] = snapshotsByMachine;
  const moment = [...(first?.byMoment.keys() ?? [])].findLast((each) =>
    others.every(({ byMoment }) => byMoment.has(each)),
  );
  if (moment === undefined) return undefined;
  return new Map(snapshotsByMachine.map(({ id, byMoment }) => [id, byMoment.get(moment) ?? '']));
}

function momentOf({ description }: SnapshotInfo): string | undefined {
  return description.startsWith(momentMark) ? description.slice(momentMark.length).trim() : undefined;
}
