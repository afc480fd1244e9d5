import { shellQuote } from '../../util/programs/shell-quote.ts';
import { pathOn, type WritingClient } from './client.ts';

const timeoutMs = 30_000;

/** Returns, for each client, the other machines that see its folder below their own target. */
export async function findReaders(
  clients: readonly WritingClient[],
  signal: AbortSignal,
): Promise<Map<WritingClient, WritingClient[]>> {
  const readers = new Map(clients.map((client) => [client, [] as WritingClient[]]));
  for (const reader of clients)
    for (const owner of await ownersSeenBy(reader, clients, signal))
      if (!(await shareKernel(reader, owner, signal))) readers.get(owner)?.push(reader);
  return readers;
}

async function ownersSeenBy(
  reader: WritingClient,
  clients: readonly WritingClient[],
  signal: AbortSignal,
): Promise<WritingClient[]> {
  const others = clients.filter((client) => client !== reader);
  if (others.length === 0) return [];
  const tests = others.map((owner) => `test -d ${shellQuote(pathOn(reader, owner))} && echo ${owner.name}`);
  const { stdout } = await reader.machine.exec(tests.join('\n'), { timeoutMs, signal, allowFailure: true });
  return others.filter(({ name }) => stdout.split('\n').includes(name));
}

/**
 * Two clients with one kernel, such as containers, share its cache and its locks. They have the same boot id,
 * but so have machines that were cloned while they ran. So the clients read the kernel's counters in turn:
 * with one kernel, none of them ever goes down.
 */
async function shareKernel(one: WritingClient, other: WritingClient, signal: AbortSignal): Promise<boolean> {
  if (one.folder.bootId !== other.folder.bootId) return false;
  let previous: number[] = [];
  for (const { machine } of [one, other, one, other, one]) {
    const { stdout } = await machine.exec('cat /proc/stat', { timeoutMs, signal, allowFailure: true });
    const counters = [...stdout.matchAll(/^(?:intr|ctxt|processes|softirq) (\d+)/gm)].map(([, n]) =>
      Number(n),
    );
    if (counters.some((count, n) => count < (previous[n] ?? 0))) return false;
    previous = counters;
  }
  return true;
}
