import type { ReadBackResult } from '../../lab/stack.ts';
import { drbdProblems, parseProcDrbd } from '../parts/cluster/drbd.ts';
import type { Reachable, Volume } from './cluster-model.ts';
import { complaintOf } from './replicas.ts';
import { othersThan, serverNames } from './server-state.ts';

const method = 'DRBD online verify (crc32c of every block)';
const verifyTries = 20;

/**
 * Has DRBD hash every block on both sides, at a higher rate than that of a resync. Replicas that are not connected and up to date are
 * left alone: a verify would count what a missing disk lacks, and `drbdadm adjust` would attach or connect it.
 */
export async function compareReplicas(
  lab: Reachable,
  server: string,
  volume: Volume,
  signal: AbortSignal,
): Promise<ReadBackResult['replicas']> {
  const { resource, number, minor, lacksVerifyAlg } = volume;
  const name = number === undefined ? resource : `${resource}/${number}`;
  const command = [
    'set -e',
    `redundant() { grep -q '^ *${minor}: cs:Connected .* ds:UpToDate/UpToDate ' /proc/drbd; }`,
    'state=$(cat /proc/drbd); redundant || { echo "$state"; echo skipped; exit; }',
    `trap 'drbdadm adjust ${resource}' EXIT`,
    ...(lacksVerifyAlg === true ? [`drbdadm net-options --verify-alg=crc32c ${resource} || :`] : []),
    `drbdadm disk-options --resync-rate=1G --c-min-rate=0 ${name}`,
    // Refused while a state is being changed, as by a cluster manager that still tries to promote the other server.
    `try=1; until drbdadm verify ${name}; do`,
    `  redundant && [ $try -lt ${verifyTries} ] || exit 1`,
    '  try=$((try + 1)); sleep 2',
    'done',
    'for look in $(seq 1200); do grep -q " cs:Verify" /proc/drbd || break; sleep 0.5; done',
    'cat /proc/drbd',
  ].join('\n');
  try {
    const { stdout } = await lab.machine(server).exec(command, { timeoutMs: 660_000, signal });
    return judgeVerify(stdout, minor, [server, othersThan(server, serverNames(lab, volume)).join(', ')]);
  } catch (error) {
    if (signal.aborted) throw error;
    return { notCompared: complaintOf(error) };
  }
}

/** Returns what an online verify found. One that did not start, did not end, or lost a replica shows nothing. */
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
