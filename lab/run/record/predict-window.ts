import { predict, type EarlierStall, type Timing } from '../../stack/prediction.ts';
import { hostClassOf } from '../../results/host-class.ts';
import { isClientPhase } from '../../results/phases.ts';
import type { Prediction, RunRecord, Window } from '../../results/record.ts';
import type { Settings, Stack } from '../../stack.ts';
import type { OpenedWindow } from '../stage/stage-windows.ts';
import { sum } from '../../results/figures.ts';
import { mainWorkload } from '../../stack/lookups.ts';
import { hasReplicas } from '../../stack/fault-targets.ts';

/** The run whose stalls are predicted. `record` has the fields that an earlier run must match to be used. */
export interface PredictedRun {
  stack: Stack;
  settings: Settings;
  record: Pick<RunRecord, 'stack' | 'provider' | 'accelerator' | 'scenario' | 'title' | 'host' | 'faults'>;
}

/** Predicts the stall of a window from the settings and from earlier runs. */
export function predictWindow(
  window: OpenedWindow,
  { stack, settings, record }: PredictedRun,
  earlier: readonly RunRecord[],
): Prediction {
  const timing = timingOf(window, stack, settings);
  const usable = earlier.filter(
    (other) =>
      isOfTheSameKind(other, record) &&
      differingSettings(other.settings, settings).every((name) => timing.settings.includes(name)),
  );
  const stalls = usable.flatMap((other) =>
    other.windows.flatMap((measured) =>
      measured.name === window.name && faultsUntil(other, measured) === faultsUntil(record, window)
        ? stallOf(measured, timingOf(window, stack, other.settings))
        : [],
    ),
  );
  return predict(timing, stalls, {
    intervalMs: mainWorkload(stack, settings).intervalMs,
    basis: basisOf(stalls.length, record, timing),
  });
}

/**
 * Returns the timers that govern a window: those of a takeover, or the length of the fault itself if the
 * service stays.
 */
export function timingOf(window: OpenedWindow, stack: Stack, settings: Settings): Timing {
  if (window.cause !== 'none') {
    const timing = stack.timing(window.takeover, settings);
    const timersFromZero = timing.timers.map((timer) => ({ ...timer, leastSeconds: 0, likelySeconds: 0 }));
    // If the old server keeps serving while its peer declares it dead (`servesOn`), the timers may add
    // nothing to the stall.
    return window.servesOn === true ? { ...timing, timers: timersFromZero } : timing;
  }
  const { outageMs = 0, minOutageMs = outageMs, outageEnds } = window;
  // No timer governs the length of a boot or a restart.
  const isTimed = outageEnds !== 'service-started' && outageEnds !== 'service-restarted';
  const outage = {
    name: 'outage',
    leastSeconds: minOutageMs / 1000,
    likelySeconds: minOutageMs / 1000,
    mostSeconds: outageMs / 1000,
    from: 'the fault itself',
  };
  return {
    timers: window.outageMs !== undefined && isTimed ? [outage] : [],
    clients: {
      mostSeconds: (outageSeconds) => outageSeconds + 5,
      grows: window.outageMs !== undefined,
      from: hasReplicas(stack.faultTargets(settings))
        ? 'TCP backoff, and the time for which DRBD blocks writes while it reconnects'
        : 'TCP backoff',
    },
    settings: [],
  };
}

function isOfTheSameKind(other: RunRecord, record: PredictedRun['record']): boolean {
  const kind = (each: PredictedRun['record']): string =>
    JSON.stringify([each.stack, each.provider, hostClassOf(each), each.scenario, each.title]);
  return other.broken === null && other.verdict !== 'unknown' && kind(other) === kind(record);
}

/**
 * Lists the faults injected before `endMs`, to tell apart scenario files that have the same name and title.
 */
function faultsUntil({ faults }: PredictedRun['record'], { endMs }: { endMs: number }): string {
  return faults.flatMap(({ name, injectedMs }) => ((injectedMs ?? Infinity) < endMs ? name : [])).join();
}

function differingSettings(a: Settings, b: Settings): string[] {
  return Object.keys({ ...a, ...b }).filter((name) => a[name] !== b[name]);
}

/**
 * Returns an earlier stall as input for a prediction; none if it never ended, or if its phases were not
 * observed.
 */
function stallOf({ stalls, worst, stallSeconds, phases }: Window, timing: Timing): EarlierStall[] {
  const last = phases.at(-1);
  const open = stalls.some((stall) => stall.client === worst && stall.open);
  if (open || stallSeconds === null) return [];
  if (last === undefined || !isClientPhase(last.name) || last.seconds === null) return [];
  const clientPhases = phases.filter(({ name }) => isClientPhase(name));
  const clusterPhases = phases.filter(({ name }) => !isClientPhase(name));
  if (clusterPhases.length > 0 && clusterPhases.every(({ seconds }) => seconds === null)) return [];
  const clientSeconds = sum(clientPhases.map(({ seconds }) => seconds ?? 0));
  return [{ timing, awaySeconds: stallSeconds - clientSeconds, clientSeconds }];
}

function basisOf(stalls: number, record: PredictedRun['record'], { settings }: Timing): string {
  const kind = `${record.scenario} on ${record.stack} and this kind of host`;
  if (stalls === 0) return `there is no earlier run of ${kind}`;
  const runs = stalls === 1 ? '1 earlier run' : `${stalls} earlier runs`;
  const except = settings.length === 0 ? '' : ` but for ${settings.join(', ')}`;
  return `from ${runs} of ${kind}, with the same settings${except}`;
}
