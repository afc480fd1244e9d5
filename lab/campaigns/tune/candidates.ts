import { savingsOf } from '../../advice/savings.ts';
import { safeHeadStartSeconds } from '../../own-cluster/fence-agents.ts';
import { newValue, type Advice } from '../../results/advice.ts';
import { phaseLabel } from '../../results/phases.ts';
import type { RunRecord } from '../../results/record.ts';
import type { Goal } from '../../results/tuning.ts';
import { shorterGrace } from '../../software/nfs/advice.ts';
import { distinctBy } from '../../util/distinct-by.ts';
import type { Change } from './subject.ts';
import { managerNamed } from '../../software/managers.ts';
import { replicationIn } from '../../software/replications.ts';

/** A phase that is shorter than this is not worth a change. */
const notableSeconds = 1;

/** Returns the changes that a run suggests, and that give up nothing which the goal does not allow. */
export function changesAfter(record: RunRecord, goal: Goal): Change[] {
  return [shorterHeadStart(record), shorterRetry(record), shorterGraceFor(record, goal)].filter(
    (change) => change !== undefined,
  );
}

function notablePhase({ windows }: RunRecord, name: string) {
  return windows[0]?.phases.find((each) => each.name === name && (each.seconds ?? 0) >= notableSeconds);
}

/**
 * Shortens the delay that decides a fencing race to what the device needs. With several delays, their
 * difference decides, and a random one decides nothing for certain. Those are left alone.
 */
function shorterHeadStart(record: RunRecord): Change | undefined {
  const { settings } = record;
  const deviceSeconds = settings['fence.actSeconds'];
  const name = notablePhase(record, 'fence')?.setting ?? '';
  const isDelay = (each: string): boolean =>
    /\.(?:pcmk_delay_base|pcmk_delay_max|priority-fencing-delay|delay)$/.test(each) &&
    /(?:^|[:;, ])0*[1-9]\d*[a-z]*(?:$|[;, ])/.test(String(settings[each]));
  const delays = Object.keys(settings).filter(isDelay);
  if (typeof deviceSeconds !== 'number' || delays.join() !== name || name.endsWith('_max')) return undefined;
  const from = String(settings[name]);
  const [, server = '', seconds, unit = ''] = /^([\w.-]+:)?(\d+)(s?)$/.exec(from) ?? [];
  const safeSeconds = safeHeadStartSeconds(deviceSeconds);
  if (seconds === undefined || Number(seconds) <= safeSeconds) return undefined;
  return {
    ...newValue(name, from, `${server}${safeSeconds}${unit}`),
    reason: 'the standby waited longer than a fencing race needs',
    risk: `less margin in a fencing race: ${safeSeconds - deviceSeconds} s instead of ${Number(seconds) - deviceSeconds} s`,
    source: 'pacemaker-fenced(7); pacemaker-schedulerd(7), priority-fencing-delay',
    purpose: 'stall',
    riskShowsIn: 'cut',
  };
}

/** A soft mount would give up sooner with a shorter `timeo`, so only a hard one gets it. */
function shorterRetry(record: RunRecord): Change | undefined {
  if (/\bsoft/.test(String(record.settings['nfs.mountOptions']))) return undefined;
  const advice = savingsOf(record).find((each) => each.advice.setting?.name === 'timeo')?.advice;
  return advice && { ...advice, risk: 'a slow server gets some requests twice', purpose: 'stall' };
}

/** With a shorter lease, a client that pauses loses its locks sooner. So this needs `--ride-out`. */
function shorterGraceFor(record: RunRecord, { rideOutSeconds }: Goal): Change | undefined {
  const advice = notablePhase(record, 'grace') && shorterGrace(record.settings);
  const isAllowed = rideOutSeconds !== null && 2 * rideOutSeconds <= Number(advice?.setting?.to);
  return advice !== undefined && isAllowed ? { ...advice, purpose: 'stall' } : undefined;
}

/** Returns what would shorten the waits of these runs further, but gives something up, or cannot be proven. */
export function offersAfter(records: readonly RunRecord[]): Advice[] {
  const savings = records
    // An offer may give up the pause of the goal.
    .flatMap(({ settings: { 'pause.seconds': _pause, ...settings }, ...record }) =>
      savingsOf({ ...record, settings }),
    )
    // What remains of the wait for fencing keeps the data safe.
    .filter(({ phase }) => phase !== phaseLabel('fence'))
    .map(({ advice }) => advice);
  const lostPeers = records.flatMap(({ events }) => events.filter(({ kind }) => kind === 'replication-lost'));
  const offers = [
    ...savings,
    ...records.flatMap(({ cluster }) => managerNamed(cluster.manager).remedies.hangingOperation ?? []),
    replicationIn(lostPeers).remedies.lostPeer ?? [],
  ].flat();
  return distinctBy(offers, ({ setting, change }) => setting?.name ?? change);
}
