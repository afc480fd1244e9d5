import type { TimelineEvent } from '../../../results/events/timeline.ts';
import { runningServers } from '../../../results/state/cluster-state.ts';
import type { Claim } from '../../claim.ts';
import { between, lastMs, longWaitMs, nextMs, promotion } from '../../evidence/events.ts';
import type { Run } from '../../evidence/run.ts';
import { during, type Stall } from '../../evidence/stall.ts';
import { stateAt } from '../../evidence/states.ts';

/** Returns the event with which DRBD on a server lost its quorum, if it has none just before a moment. */
export function quorumLossAt(
  run: Run,
  node: string,
  subject: string | undefined,
  atMs: number,
): TimelineEvent | undefined {
  const acquiredMs = lastMs(
    run,
    atMs,
    { kind: 'replica-quorum-acquired', node, subject },
    { kind: 'server-rebooted', node },
  );
  return between(run, acquiredMs, atMs, { kind: 'replica-quorum-lost', node, subject }).find(
    (each) => each.atMs < atMs,
  );
}

/**
 * DRBD 9 neither writes nor becomes primary without its quorum. That is the cause while no server has it, or
 * if none takes over from the primary that has lost it.
 */
export function noReplicaQuorum(stall: Stall): Claim[] {
  const { holder, startMs, endMs } = stall;
  const volumes = volumesOfService(stall);
  const isTakenOver = during(stall, promotion).some(({ node }) => node !== holder);
  const changes = during(stall, { kind: ['replica-quorum-lost', 'replica-quorum-acquired'] });
  const borders = [startMs, ...changes.map(({ atMs }) => atMs), endMs];
  const claims: Claim[] = [];
  for (const [n, toMs] of borders.slice(1).entries()) {
    const fromMs = borders[n] ?? toMs;
    const claim = volumes.map((volume) => lackOfQuorum(stall, volume, toMs, isTakenOver)).find(Boolean);
    if (claim === undefined) continue;
    const last = claims.at(-1);
    if (last?.toMs === fromMs) Object.assign(last, { because: claim.because, toMs });
    else claims.push({ ...claim, fromMs, toMs, strength: 'stated', phase: 'no-quorum' });
  }
  return claims.filter(({ fromMs, toMs }) => toMs - fromMs >= 1000);
}

/** Returns the DRBD resources that were primary on the active server before the stall. */
function volumesOfService(stall: Stall): string[] {
  const promotions = between(stall, 0, stall.startMs, { kind: 'promoted', node: stall.holder ?? '' });
  const isKept = ({ node, subject, atMs }: TimelineEvent): boolean =>
    nextMs(stall, atMs, { kind: 'demoted', node, subject }) > stall.startMs - longWaitMs;
  return [...new Set(promotions.filter(isKept).flatMap(({ subject }) => subject ?? []))];
}

function lackOfQuorum(
  stall: Stall,
  volume: string,
  atMs: number,
  isTakenOver: boolean,
): Pick<Claim, 'because' | 'server' | 'event'> | undefined {
  const running = runningServers(stateAt(stall, atMs), ({ replicas }) => volume in replicas);
  const losses = running.flatMap((node) => quorumLossAt(stall, node, volume, atMs) ?? []);
  const ofHolder = losses.find(({ node }) => node === stall.holder);
  const event = ofHolder ?? losses[0];
  if (event === undefined) return undefined;
  if (losses.length < running.length && (isTakenOver || ofHolder === undefined)) return undefined;
  const because = `DRBD has no quorum on ${losses.map(({ node }) => node).join(' and ')}`;
  return { because, server: event.node, event };
}
