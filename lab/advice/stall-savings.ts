import type { Advice } from '../results/advice.ts';
import { expectsNoTakeover, isFailback, isStallUnfinished } from '../results/clients/window-stall.ts';
import { highest, shortSeconds } from '../results/figures.ts';
import { phaseLabel } from '../results/phases.ts';
import type { Phase, RunRecord, Window } from '../results/record.ts';
import { shorterTokens } from '../software/corosync/advice.ts';
import { noFailback, shorterDeadtimes } from '../software/heartbeat/advice.ts';
import { shorterTimeo } from '../software/nfs/advice.ts';
import { savedByDetection } from './estimated-stall.ts';
import { notableSeconds, unknownSaving, type Saving } from './saving.ts';

type Run = Pick<RunRecord, 'settings' | 'events'>;

/** Returns the phases that took time; none if the service was not expected to move. */
export function phasesOf(window: Window): Phase[] {
  return expectsNoTakeover(window) ? [] : window.phases.filter(({ seconds }) => (seconds ?? 0) > 0);
}

/** Returns how to shorten a phase: with the best setting, or else as the stack has documented. */
export function phaseSavings(phase: Phase, window: Window, run: Run): Saving[] {
  const gain = bestGain(phase, window, run);
  if (gain !== undefined)
    return [{ ...unknownSaving(gain.advice, phase), savesSeconds: gain.savesSeconds, window: window.name }];
  if (hasCalculatedAdvice(phase) || !deservesAdvice(phase, window)) return [];
  const reason = `${phaseLabel(phase.name)} took ${shortSeconds(phase.seconds ?? 0)}`;
  return (phase.shorten ?? []).map((advice) => unknownSaving({ ...advice, reason }, phase));
}

function wasTakeoverBlocked({ phases }: Window): boolean {
  return phases.some(({ name }) =>
    ['no-server', 'server-boot', 'no-data', 'no-quorum', 'fence-failed'].includes(name),
  );
}

/** Returns false for a short phase, because advice on it would distract from the phases that matter. */
function deservesAdvice({ name, seconds }: Phase, window: Window): boolean {
  // Give no advice on fencing if something else blocked the takeover, because a shorter delay would not have
  // helped.
  if (name === 'fence' && wasTakeoverBlocked(window)) return false;
  return (seconds ?? 0) >= notableSeconds(window.stallSeconds);
}

/**
 * For these settings, the advice stored in `phase.shorten` is ignored, because in older records it is missing
 * or wrong.
 */
const hasCalculatedAdvice = ({ setting = '' }: Phase): boolean =>
  ['deadtime', 'token', 'autoFailback', 'fencing'].includes(setting);

interface Gain {
  advice: Advice;
  savesSeconds: number;
  /** The gain that the shorter timer would give if the client retried immediately. */
  idealSeconds: number;
}

/** Returns the setting that shortens the stall by shortening this phase; undefined if there is none. */
function bestGain(phase: Phase, window: Window, run: Run): Gain | undefined {
  // Estimate no gain if the takeover did not succeed, or if the stall has not ended and its length is
  // therefore unknown.
  if (isStallUnfinished(window) || wasTakeoverBlocked(window)) return undefined;
  const gains = allGains(phase, window, run).filter(
    ({ savesSeconds }) => savesSeconds >= notableSeconds(window.stallSeconds),
  );
  // The changes are sorted safest first. Take the first that achieves half its ideal saving, or else the one
  // that saves most.
  const safest = gains.find(({ savesSeconds, idealSeconds }) => savesSeconds >= idealSeconds / 2);
  return safest ?? highest(gains, ({ savesSeconds }) => savesSeconds);
}

function allGains(phase: Phase, window: Window, { settings, events }: Run): Gain[] {
  const seconds = phase.seconds ?? 0;
  const stallSeconds = window.stallSeconds ?? 0;
  if (phase.name === 'detect')
    return [...shorterDeadtimes(settings), ...shorterTokens(settings)].map((detection) => ({
      advice: detection.advice,
      savesSeconds: savedByDetection(window, phase, detection, events),
      idealSeconds: Math.min(seconds, detection.currentMostSeconds) - detection.mostSeconds,
    }));
  if (phase.name === 'release' && isFailback(window)) {
    const advice = noFailback(settings);
    return advice === undefined ? [] : [{ advice, savesSeconds: stallSeconds, idealSeconds: 0 }];
  }
  const timeo = phase.name === 'reconnect' ? shorterTimeo(settings) : undefined;
  // A shorter timeo helps only if the client waited for the full timeo.
  if (timeo === undefined || Math.abs(stallSeconds - timeo.timeoSeconds) > 2) return [];
  const retrySeconds = timeo.repeatedAfterSeconds.find((at) => at > stallSeconds - seconds) ?? stallSeconds;
  return [{ advice: timeo.advice, savesSeconds: stallSeconds - retrySeconds, idealSeconds: 0 }];
}
