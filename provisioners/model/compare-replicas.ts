import type { ReadBackResult } from '../../lab/stack.ts';
import { guestCommands } from '../../lab/util/programs/guest-program.ts';
import { drbdProblems, parseProcDrbd } from '../parts/cluster/drbd.ts';
import type { Reachable, Volume } from './cluster-model.ts';
import { errorOutputOf } from './replicas.ts';
import { othersThan, serverNames } from './server-state.ts';

const method = 'DRBD online verify (crc32c of every block)';
const timeoutMs = 660_000;

function scriptFor({ resource, number, minor, lacksVerifyAlg = false }: Volume, file: URL): string {
  const lines = guestCommands(file, {
    resource,
    minor,
    volume: number === undefined ? resource : `${resource}/${number}`,
    setVerifyAlg: lacksVerifyAlg ? `drbdadm net-options --verify-alg=crc32c ${resource} || :` : '',
    isInSync: `grep -q '^ *${minor}: cs:Connected .* ds:UpToDate/UpToDate ' /proc/drbd`,
  });
  return lines.filter((line) => line !== '').join('\n');
}

/**
 * Compares every block of the replicas. Equal checksums prove that they are identical. Different checksums
 * may be due to a concurrent write, so in that case DRBD's much slower online verify decides.
 */
export async function compareReplicas(
  lab: Reachable,
  server: string,
  volume: Volume,
  signal: AbortSignal,
): Promise<ReadBackResult['replicas']> {
  const command = scriptFor(volume, new URL('checksum-replica.sh', import.meta.url));
  const results = await Promise.allSettled(
    serverNames(lab, volume).map(
      async (node) => (await lab.machine(node).exec(command, { timeoutMs, signal })).stdout,
    ),
  );
  const printed = results.map((end) => (end.status === 'fulfilled' ? end.value : ''));
  return checksumsMatch(printed, volume.minor)
    ? { method: 'a checksum of each whole disk', identical: true, found: '0 KiB out of sync' }
    : await verify(lab, server, volume, signal);
}

/**
 * Returns whether all replicas are equal and in sync. To catch a short read, cksum's byte count must match
 * the `size` line.
 */
export function checksumsMatch(printed: readonly string[], minor: number): boolean {
  const sums = printed.map((text) => {
    const state = parseProcDrbd(text, minor);
    const isInSync = state?.outOfSyncKib === 0 && drbdProblems(state, '', '').length === 0;
    return isInSync ? /^size ([1-9]\d*)\n\d+ \1\n/.exec(text)?.[0] : undefined;
  });
  return sums.length > 1 && sums.every((sum) => sum !== undefined && sum === sums[0]);
}

async function verify(
  lab: Reachable,
  server: string,
  volume: Volume,
  signal: AbortSignal,
): Promise<ReadBackResult['replicas']> {
  const command = scriptFor(volume, new URL('verify-replicas.sh', import.meta.url));
  try {
    const { stdout } = await lab.machine(server).exec(command, { timeoutMs, signal });
    return judgeVerify(stdout, volume.minor, [
      server,
      othersThan(server, serverNames(lab, volume)).join(', '),
    ]);
  } catch (error) {
    if (signal.aborted) throw error;
    return { notCompared: errorOutputOf(error) };
  }
}

/**
 * Returns the result of an online verify. Returns `notCompared` if the verify did not start, did not finish,
 * or lost a replica.
 */
export function judgeVerify(
  printed: string,
  minor: number,
  [server, peer]: readonly [string, string],
): ReadBackResult['replicas'] {
  const state = parseProcDrbd(printed, minor);
  const problems = drbdProblems(state, server, peer);
  if (problems.length > 0) return { notCompared: problems.join('; ') };
  if (state === undefined || Number.isNaN(state.outOfSyncKib) || /^skipped$/m.test(printed))
    return { notCompared: `DRBD reported no result for device ${minor}` };
  return { method, identical: state.outOfSyncKib === 0, found: `${state.outOfSyncKib} KiB out of sync` };
}
