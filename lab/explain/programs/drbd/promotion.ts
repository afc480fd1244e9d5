import { hasPrimary, isPrimary } from '../../../results/state/cluster-state.ts';
import type { Claim } from '../../claim.ts';
import { between, longWaitMs, nextMs, promotion } from '../../evidence/events.ts';
import { settingOf, assignment } from '../../evidence/settings.ts';
import { type Stall, during } from '../../evidence/stall.ts';
import { nextDownMs, serverAt, stateAt } from '../../evidence/states.ts';
import { unfenceHandler, workingFenceHandler } from '../../../software/drbd/advice.ts';
import { reasonOf } from '../../../software/log-lines.ts';
import { withoutDevice } from '../../../software/drbd/log.ts';
import { whileStandbys } from '../../rules/current-data.ts';
import { isOutdated } from '../../../software/drbd/replica.ts';

/**
 * DRBD logs why it does not become primary. On a secondary, it calls the fence-peer handler only for a
 * promotion.
 */
export function refusedPromotion(stall: Stall): Claim[] {
  const refusals = during(stall, { shows: ['promotion-refused', 'fence-handler-broken'] });
  return refusals.flatMap((event) => {
    const { node: server = '', atMs: fromMs, shows } = event;
    const state = serverAt(stall, server, fromMs);
    const toMs = Math.min(nextMs(stall, fromMs, promotion), nextDownMs(stall, server, fromMs));
    if (
      state === undefined ||
      isPrimary(state) ||
      hasPrimary(stateAt(stall, fromMs)) ||
      toMs - fromMs < longWaitMs
    )
      return [];
    const quote = reasonOf(event);
    const because = `DRBD on ${server} refuses to become primary`;
    const reason = withoutDevice(quote.text);
    const claim = {
      fromMs,
      toMs,
      strength: 'stated',
      because,
      reason,
      server,
      event,
      quotes: [quote],
    } as const;
    if (shows !== 'fence-handler-broken') return claim;
    return {
      ...claim,
      setting: settingOf(stall, ['drbd.fencing']),
      remedy: { ...workingFenceHandler, set: assignment(stall, 'drbd.fencing', 'dont-care') },
    };
  });
}

/** DRBD does not promote an outdated disk (drbdsetup(8), outdate). */
export function outdatedStandby(stall: Stall): Claim[] {
  return whileStandbys(stall, ({ replicas }) => Object.values(replicas).some(isOutdated))
    .filter(({ until, server }) => until?.kind !== 'promoted' || until.node !== server)
    .map(({ fromMs, toMs, server }) => ({
      fromMs,
      toMs,
      strength: 'seen',
      phase: 'no-data',
      because: `the disk of ${server} is outdated, so DRBD cannot be promoted there`,
      server,
    }));
}

/**
 * The constraint of crm-fence-peer.sh allows a promotion only on the server that placed it, until an unfence
 * handler removes it.
 */
export function fenceConstraint(stall: Stall): Claim[] {
  return between(stall, 0, stall.endMs, { shows: 'constraint-placed', node: stall.holder }).flatMap(
    ({ node: server, atMs }) => {
      const fromMs = nextMs(stall, atMs, { kind: 'demoted', node: server });
      const removedMs = nextMs(stall, atMs, { shows: 'constraint-removed' });
      const isLeftBehind = nextMs(stall, atMs, { kind: 'resync-finished' }) < fromMs - longWaitMs;
      // While a resync is under way, the constraint only does its job, and the resync is what takes the time.
      const resyncMs = isLeftBehind ? Infinity : nextMs(stall, atMs, { kind: 'resync-started' });
      const toMs = Math.min(removedMs, resyncMs, nextMs(stall, fromMs, promotion));
      if (!(toMs - fromMs > longWaitMs)) return [];
      const remedy = isLeftBehind ? unfenceHandler : undefined;
      const because = `the fence-peer handler of DRBD allows a promotion only on ${server}`;
      return {
        fromMs,
        toMs,
        strength: 'stated',
        because,
        server,
        setting: settingOf(stall, ['drbd.fencing']),
        remedy,
      };
    },
  );
}
