import type { Advice } from '../results/advice.ts';
import { expectsNoTakeover, isFailback, isStallUnfinished } from '../results/clients/window-stall.ts';
import { shortSeconds, sum } from '../results/figures.ts';
import { phaseLabel } from '../results/phases.ts';
import { type Phase, type RunRecord, type Window, maxStallIn } from '../results/record.ts';
import { shorterTokens } from '../software/corosync/advice.ts';
import { furtherTokenMsOf } from '../software/corosync/timers.ts';
import { noFailback, shorterDeadtimes } from '../software/heartbeat/advice.ts';
import { shorterTimeo, shortTimeoSeconds } from '../software/nfs/advice.ts';
import type { ShorterDetection } from '../software/shorter-detection.ts';
import { notableSeconds, unknownSaving, type Saving, type SavedRange } from './saving.ts';
import { stallsWithDetection, stallsWithTimeo } from './estimated-stall.ts';
import { timeoOf } from '../software/nfs/timers.ts';

type Run = Pick<RunRecord, 'settings' | 'events' | 'measurement'> & Partial<Pick<RunRecord, 'cluster'>>;

/** Returns the phases that took time; none if the service was not expected to move. */
export function phasesOf(window: Window): Phase[] {
  return expectsNoTakeover(window) ? [] : window.phases.filter(({ seconds }) => (seconds ?? 0) > 0);
}

/** Returns how to shorten a phase: with the best setting, or else as the stack has documented. */
export function phaseSavings(phase: Phase, window: Window, run: Run): Saving[] {
  const gain = bestGain(phase, window, run);
  if (gain !== undefined) return [{ ...unknownSaving(gain.advice, phase), ...gain, window: window.name }];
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

/** For these settings, the calculated advice replaces that in `phase.shorten`, even if there is none. */
const hasCalculatedAdvice = ({ setting = '' }: Phase): boolean =>
  ['deadtime', 'token', 'autoFailback', 'fencing'].includes(setting);

interface Gain {
  advice: Advice;
  savesSeconds: number;
  range: SavedRange;
}

/** Returns the setting that shortens the stall by shortening this phase; undefined if there is none. */
function bestGain(phase: Phase, window: Window, run: Run): Gain | undefined {
  // Estimate no gain if the takeover did not succeed, or if the stall has not ended and its length is
  // therefore unknown.
  if (isStallUnfinished(window) || wasTakeoverBlocked(window)) return undefined;
  const stallSeconds = window.stallSeconds ?? 0;
  const notable = notableSeconds(stallSeconds);
  const gains = allGains(phase, window, run).filter(({ savesSeconds }) => savesSeconds >= notable);
  const surelySaving = (seconds: number): Gain | undefined =>
    gains.find(({ range }) => range.leastSeconds >= seconds);
  const excessSeconds = stallSeconds - (maxStallIn({ windows: [window] }) ?? Infinity);
  // The changes are sorted safest first. A riskier one must meet the user's limit, or be the first with a
  // gain in every run.
  return (excessSeconds > 0 ? surelySaving(excessSeconds) : undefined) ?? surelySaving(notable) ?? gains[0];
}

function allGains(phase: Phase, window: Window, run: Run): Gain[] {
  const { settings, events } = run;
  const stallSeconds = window.stallSeconds ?? 0;
  const gainOf = (advice: Advice | undefined, stalls: readonly number[]): Gain[] => {
    if (advice === undefined) return [];
    const saved = stalls.map((seconds) => stallSeconds - seconds);
    const range = { leastSeconds: Math.min(...saved), mostSeconds: Math.max(...saved) };
    return [{ advice, savesSeconds: sum(saved) / saved.length, range }];
  };
  if (phase.name === 'detect')
    return [...shorterDeadtimes(settings), ...shorterTokensOf(run)].flatMap((detection) =>
      gainOf(detection.advice, stallsWithDetection(window, phase, detection, events)),
    );
  if (phase.name === 'release' && isFailback(window)) return gainOf(noFailback(settings), [0]);
  // A shorter timeo helps only if the client waited for the full timeo.
  const hasWaitedForTimeo = Math.abs(stallSeconds - (timeoOf(settings) ?? Infinity) / 10) <= 2;
  if (phase.name === 'reconnect' && hasWaitedForTimeo)
    return gainOf(shorterTimeo(settings), stallsWithTimeo(window, phase, shortTimeoSeconds));
  return [];
}

/** With more than two nodes, Corosync adds to the token of corosync.conf. A real cluster reports the sum. */
function shorterTokensOf({ settings, cluster, measurement }: Run): ShorterDetection[] {
  const { token } = settings;
  if (typeof token !== 'number') return [];
  const servers = measurement?.servers ?? [...new Set(cluster?.takeovers.map(({ to }) => to))];
  const furtherTokenMs = furtherTokenMsOf(servers.length, settings);
  const inFileMs = measurement === undefined ? token : token - furtherTokenMs;
  return shorterTokens({ ...settings, token: inFileMs }, { furtherTokenMs });
}
