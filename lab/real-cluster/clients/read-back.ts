import { clientReader } from '../../results/clients/missing-writes.ts';
import type { ReadBackResult } from '../../stack.ts';
import { InterruptedError, LabError, TimeoutError } from '../../util/errors.ts';
import { printable } from '../../util/text/printable.ts';
import { clientScript } from './client-machine.ts';
import { pathOn, recordsFile, type WritingClient } from './client.ts';

/** A read may have to wait for the grace period of an NFS server, which is 90 s by default. */
const timeoutMs = 120_000;
/** The same, if the clients were still blocked when their writers stopped. */
const timeoutWhileBlockedMs = 10_000;

export const readLimitMs = (isBlocked: boolean): number => (isBlocked ? timeoutWhileBlockedMs : timeoutMs);

export type ReadBacks = Required<Pick<ReadBackResult, 'texts' | 'unread'>>;

export function whyUnread(error: LabError, limitMs: number): string {
  if (error instanceof InterruptedError) return 'that was skipped with Ctrl-C';
  return error instanceof TimeoutError ? `no answer within ${limitMs / 1000} s` : error.message;
}

export function joinReadBacks(results: readonly ReadBacks[]): ReadBacks {
  return { texts: results.flatMap(({ texts }) => texts), unread: results.flatMap(({ unread }) => unread) };
}

/**
 * Reads each client's records back: from another client that sees them, or else from the client itself.
 * @param readers for each client, the other clients that see its folder
 */
export async function readBack(
  readers: ReadonlyMap<WritingClient, readonly WritingClient[]>,
  isBlocked: boolean,
  signal: AbortSignal,
): Promise<ReadBacks> {
  const isFollowed = ({ keeper }: WritingClient): boolean => keeper.whyLost === undefined;
  const options = { timeoutMs: readLimitMs(isBlocked), signal, allowFailure: true };
  const read = async (owner: WritingClient, reader: WritingClient): Promise<ReadBacks> => {
    const failure = (why: string): ReadBacks => ({
      texts: [],
      unread: [`${reader.name} could not read the writes of ${owner.name} back: ${why}`],
    });
    const { isDirect, parent, parentIdentity } = reader.folder;
    const path = pathOn(reader, owner, recordsFile);
    const command = clientScript('read-records.pl', path, Number(isDirect), parent, parentIdentity);
    try {
      const { status, stdout, stderr } = await reader.machine.exec(command, options);
      if (status !== 0) return failure(printable(stderr.trim()));
      return { texts: [{ client: owner.name, reader: readerName(reader, owner), text: stdout }], unread: [] };
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      return failure(whyUnread(error, options.timeoutMs));
    }
  };
  const results = await Promise.all(
    [...readers]
      .filter(([owner]) => isFollowed(owner))
      .map(([owner, others]) => read(owner, others.find(isFollowed) ?? owner)),
  );
  return joinReadBacks(results);
}

/**
 * A client's own read only proves something if it bypasses the cache. Otherwise it has the name that checks
 * ignore.
 */
function readerName(reader: WritingClient, owner: WritingClient): string {
  const name = clientReader(reader.name);
  return reader === owner && reader.folder.isDirect ? `${name}, past its cache` : name;
}
