import { LabError, ignoring } from '../../util/errors.ts';
import { hexToken } from '../../util/ids/lab-token.ts';
import { formatDuration } from '../../util/time/duration.ts';
import { hostClock } from '../../util/time/lab-clock.ts';
import type { Access } from '../access/channel.ts';
import { folderCreation } from '../kinds/folder.ts';
import type { Target } from '../kinds/target.ts';
import { clientMachine } from './client-machine.ts';
import type { Client } from './client.ts';
import { startKeeper, type Keeper } from './keeper.ts';
import { prepareClient } from './prepare-client.ts';
import type { Creation, OnClient } from './usage.ts';

/** lab's stay on a client, from the first connection to the removal of what it has created. */
export interface Visit {
  keeper: Keeper;
  /** The name of the folder that the client may create below its target. */
  folderName: string;
  /** Shows that the client can use its target, and creates the folder or table. @throws HostError */
  prepare(signal: AbortSignal, announce?: OnClient['announce']): Promise<Client>;
  /** Ends everything that lab has started there. Returns a sentence for each thing that may be left. */
  leave(): Promise<string[]>;
}

/** How long the removal of a folder or table may take. It hangs as long as the storage is down. */
const cleanupSeconds = 20;
/** The keeper needs up to this much longer to end its jobs, and to say so. */
const marginSeconds = 20;

/** @throws HostError if the client cannot be reached, or cannot run the writers */
export async function visitClient(
  access: Access,
  target: Target,
  offlineSeconds: number,
  signal: AbortSignal,
): Promise<Visit> {
  const keeper = await startKeeper(access, target.destination, offlineSeconds, signal);
  const folderName = `lab-measure-${hexToken('folder', 8)}`;
  const where = target.destination ?? 'this machine';
  let remaining = (): Leftover[] => [];

  const removeCreations = async (): Promise<string[]> => {
    if (await endInTime(keeper)) return remaining().flatMap(({ sentences }) => sentences);
    const creations = [folderCreation(keeper.folder, where), ...remaining().map(({ creation }) => creation)];
    const left = await removeOnNewVisit(access, target, creations);
    if (left !== undefined) return left.flatMap(({ sentences }) => sentences);
    const titles = creations.map(({ title }) => title).join(' and ');
    if (keeper.isOutOfSpace)
      return [`lab could not confirm that it has removed ${titles}; please check that.`];
    return [
      `lab could not reach ${where} to clean up. Its writer and any command of yours may run there for up to ${formatDuration(offlineSeconds)}.`,
      `If they end by themselves, they remove ${titles}; please check that.`,
    ];
  };
  const site = {
    keeper,
    machine: clientMachine(target.client, keeper),
    where,
    folderName,
    ensureAllowed: target.ensureInside ?? (() => Promise.resolve()),
    removeAtEnd: (creation: Creation) => {
      remaining = removeAtEnd(keeper, [creation]);
    },
  };
  return {
    keeper,
    folderName,
    prepare: (signal, announce = () => undefined) => prepareClient(target, { ...site, announce }, signal),
    leave: async () => [
      ...(await removeCreations()),
      ...keeper.stuckPids.map(
        (pid) =>
          `The process ${pid} on ${where} was blocked in the kernel. It ends when the storage answers.`,
      ),
    ],
  };
}

/** Something that may still exist, and what the report says about it. */
interface Leftover {
  creation: Creation;
  sentences: string[];
}

const notRemoved = (creation: Creation): Leftover => ({
  creation,
  sentences: [`lab could not remove ${creation.title}; please do that.`],
});

/** Returns a function that lists the things whose removal the keeper has not confirmed. */
function removeAtEnd(keeper: Keeper, creations: readonly Creation[]): () => Leftover[] {
  const output: string[] = [];
  const commands = creations.map(({ removal }, n) => `(${removal}) && echo removed ${n}`);
  keeper.atEnd(commands.join('\n'), { onLine: (line) => void output.push(line) });
  return () =>
    creations.flatMap((creation, n) => {
      const sentences = creation.leftovers?.(output);
      if (sentences !== undefined) return sentences.length === 0 ? [] : { creation, sentences };
      return output.includes(`removed ${n}`) ? [] : notRemoved(creation);
    });
}

async function endInTime(keeper: Keeper): Promise<boolean> {
  const cancel = hostClock.after(1000 * (cleanupSeconds + marginSeconds), () => {
    keeper.giveUp('it did not answer');
  });
  return await keeper.end(cleanupSeconds).finally(cancel);
}

/**
 * Cleans up after a keeper that is gone, e.g. because its client has rebooted. Returns what is left;
 * undefined if the client cannot be reached.
 */
async function removeOnNewVisit(
  access: Access,
  { destination }: Target,
  creations: Creation[],
): Promise<Leftover[] | undefined> {
  const signal = AbortSignal.timeout(1000 * marginSeconds);
  const keeper = await startKeeper(access, destination, cleanupSeconds, signal).catch(ignoring(LabError));
  if (keeper === null) return undefined;
  const remaining = removeAtEnd(keeper, creations);
  const hasEnded = await endInTime(keeper);
  if (keeper.isOutOfSpace) return undefined;
  return hasEnded
    ? remaining()
    : [...remaining(), notRemoved(folderCreation(keeper.folder, destination ?? 'this machine'))];
}
