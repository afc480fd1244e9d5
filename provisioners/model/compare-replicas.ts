import type { ReadBackResult } from '../../lab/stack.ts';
import { drbdProblems, parseProcDrbd } from '../parts/cluster/drbd.ts';
import type { Reachable, Volume } from './cluster-model.ts';
import { errorOutputOf } from './replicas.ts';
import { othersThan, serverNames } from './server-state.ts';

const method = 'DRBD online verify (crc32c of every block)';
const verifyTries = 20;
const timeoutMs = 660_000;

const nameOf = ({ resource, number }: Volume): string =>
  number === undefined ? resource : `${resource}/${number}`;
const inSyncCommand = ({ minor }: Volume): string =>
  `grep -q '^ *${minor}: cs:Connected .* ds:UpToDate/UpToDate ' /proc/drbd`;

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
  const command = [
    `set -e; ${inSyncCommand(volume)}`,
    `read -r sectors </sys/block/drbd${volume.minor}/size; echo "size $((512 * sectors))"`,
    `dd if="$(drbdadm sh-ll-dev ${nameOf(volume)})" bs=1M count=$((512 * sectors)) iflag=direct,count_bytes status=none | cksum`,
    'cat /proc/drbd',
  ].join('\n');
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

/**
 * Runs DRBD's online verify, at a higher rate than a resync uses. It is skipped unless the replicas are
 * connected and up to date: verify would count the blocks of a missing disk as out of sync, and
 * `drbdadm adjust` would reattach or reconnect the replica.
 */
async function verify(
  lab: Reachable,
  server: string,
  volume: Volume,
  signal: AbortSignal,
): Promise<ReadBackResult['replicas']> {
  const { resource, minor, lacksVerifyAlg } = volume;
  const name = nameOf(volume);
  const command = [
    'set -e',
    `redundant() { ${inSyncCommand(volume)}; }`,
    'state=$(cat /proc/drbd); redundant || { echo "$state"; echo skipped; exit; }',
    `trap 'drbdadm adjust ${resource}' EXIT`,
    ...(lacksVerifyAlg === true ? [`drbdadm net-options --verify-alg=crc32c ${resource} || :`] : []),
    `drbdadm disk-options --resync-rate=1G --c-min-rate=0 ${name}`,
    // Retried, because DRBD refuses a verify during a state change, e.g. while the cluster manager tries to
    // promote the peer.
    `try=1; until drbdadm verify ${name}; do`,
    `  redundant && [ $try -lt ${verifyTries} ] || exit 1`,
    '  try=$((try + 1)); sleep 2',
    'done',
    'for look in $(seq 1200); do grep -q " cs:Verify" /proc/drbd || break; sleep 0.5; done',
    'cat /proc/drbd',
  ].join('\n');
  try {
    const { stdout } = await lab.machine(server).exec(command, { timeoutMs, signal });
    return judgeVerify(stdout, minor, [server, othersThan(server, serverNames(lab, volume)).join(', ')]);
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
