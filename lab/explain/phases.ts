import { failedWritesIn } from './evidence/attempts.ts';
import { highest } from '../results/figures.ts';
import type { Phase, RunRecord, Window } from '../results/record.ts';
import { gapsOfRun, toleratedSeconds } from '../results/clients/stalls-outside-windows.ts';
import type { TimelineEvent } from '../results/events/timeline.ts';
import { retriesOf } from './client-retries.ts';
import { divideStall, type Cause, type DividedStall, type StallPart } from './divide-stall.ts';
import { lengthOf } from './evidence/states.ts';

type WindowStall = Window['stalls'][number];

/**
 * Returns the record with the phases of each window's longest stall, and with an event that sums up each
 * client's retries.
 */
export function withPhases(record: RunRecord): RunRecord {
  const seen = record.events.filter(({ kind }) => kind !== 'client-tries');
  const explained = record.windows.map((window) => {
    const worst = window.stalls.find(({ client }) => client === window.worst);
    const phases = worst === undefined ? [] : phasesOf(dividedStallOf(worst, record), worst);
    // If the end of the previous step was not observed, it is not known when the service came back.
    const reconnect = phases.findLast(({ name }) => name === 'reconnect');
    const backMs = reconnect?.includes.length === 0 ? reconnect.startMs : null;
    const retries = window.stalls.flatMap((stall) => retriesOf(stall.client, stall, backMs, seen) ?? []);
    const own = retries.find(({ node }) => node === window.worst);
    const withRetries = (phase: Phase): Phase =>
      phase === reconnect && own !== undefined
        ? { ...phase, evidence: `${phase.evidence}; ${own.text} (${own.source})` }
        : phase;
    return { window: { ...window, phases: phases.map(withRetries) }, retries };
  });
  const windows = explained.map(({ window }) => window);
  const events = [...seen, ...explained.flatMap(({ retries }) => retries)].sort((a, b) => a.atMs - b.atMs);
  return { ...record, windows, phases: windows[0]?.phases ?? record.phases, events };
}

/**
 * A stall that outlasts its window is divided as a whole, so that the window and the outage show the same
 * parts.
 */
export function dividedStallOf(stall: WindowStall, record: RunRecord): DividedStall {
  const whole = gapsOfRun(record).find(
    ({ client, startMs, endMs }) =>
      client === stall.client && Math.abs(startMs - stall.startMs) < 1 && endMs > stall.endMs - 1,
  );
  return divideStall(record, whole ?? stall);
}

/**
 * Returns the name of the phase to which a part belongs. A short stall that nothing explains is only a slow
 * write.
 */
export function phaseNameOf({ claim, phaseClaim }: StallPart, { stall, parts }: DividedStall): string {
  if (claim !== undefined) return phaseClaim?.phase ?? 'trouble';
  const isShort = !stall.open && stall.endMs - stall.startMs <= 1000 * toleratedSeconds;
  // On a real cluster, lab may see nothing of a quick failover but the operations that have failed.
  const hasFailed = stall.kind !== 'built' && failedWritesIn(stall).length > 0;
  return parts.length === 1 && isShort && !hasFailed ? 'write' : 'unexplained';
}

/**
 * Returns the parts of a stall that lie in its window as phases. They add up to the stall, to the
 * millisecond.
 */
function phasesOf(divided: DividedStall, stall: WindowStall): Phase[] {
  const totalMs = Math.round(1000 * stall.seconds);
  const offsetMs = (atMs: number): number =>
    atMs >= stall.endMs - 0.01 ? totalMs : Math.max(0, Math.min(totalMs, Math.round(atMs - stall.startMs)));
  const inWindow = divided.parts.filter(({ fromMs }, n) => n === 0 || fromMs < stall.endMs - 0.01);
  const groups = groupsOf(inWindow, divided);
  const timed = groups.map((parts, n) => {
    const startMs = n === 0 ? stall.startMs : (parts[0]?.fromMs ?? 0);
    const endMs = n === groups.length - 1 ? stall.endMs : (parts.at(-1)?.toMs ?? 0);
    const seconds = (offsetMs(endMs) - offsetMs(startMs)) / 1000;
    return { ...describe(parts, divided, endMs), startMs, endMs, seconds, observed: true };
  });
  const phases = withUncertainStarts(withInstantSteps(timed, divided.instantSteps)).flatMap(
    withUnobservedSteps,
  );
  return stall.open ? [...phases, stillWaiting(stall.endMs)] : phases;
}

/** Joins neighbouring parts that have the same phase for the same reason. */
function groupsOf(parts: readonly StallPart[], divided: DividedStall): StallPart[][] {
  const keyOf = (part: StallPart): string =>
    `${phaseNameOf(part, divided)} ${(part.phaseClaim ?? part.claim)?.id}`;
  const groups: StallPart[][] = [];
  for (const part of parts) {
    const group = groups.at(-1);
    if (group?.[0] !== undefined && keyOf(group[0]) === keyOf(part)) group.push(part);
    else groups.push([part]);
  }
  return groups;
}

type Described = Omit<Phase, 'startMs' | 'endMs' | 'seconds' | 'observed'>;

function describe(parts: readonly StallPart[], divided: DividedStall, endMs: number): Described {
  const [first] = parts;
  const longest = highest(parts, lengthOf);
  const name = first === undefined ? 'write' : phaseNameOf(first, divided);
  const source = parts.at(-1)?.phaseClaim ?? longest?.claim;
  const isLast = !divided.stall.open && endMs >= divided.stall.endMs - 0.01;
  const ending = source?.event?.atMs === endMs ? source.event : undefined;
  const evidence = isLast ? 'first acknowledgement (writer)' : evidenceOf(source, ending);
  return {
    ...detailsOf(source),
    name,
    evidence,
    uncertaintyMs: ending?.uncertaintyMs ?? 0,
    ...(longest?.claim && { cause: longest.claim.id }),
  };
}

function evidenceOf(cause: Cause | undefined, ending: TimelineEvent | undefined): string {
  if (ending !== undefined) return asEvidence(ending);
  if (cause === undefined) return 'no event explains this time';
  return cause.because ?? 'the next phase began';
}

function detailsOf(
  cause: Cause | undefined,
): Pick<Phase, 'includes' | 'governedBy' | 'setting' | 'timer' | 'shorten'> {
  const { includes = [], ...timer } = cause?.step ?? {};
  return { includes, ...(cause?.setting !== undefined && { governedBy: cause.setting }), ...timer };
}

/**
 * Adds the steps that had ended before their turn came, each with 0 s, if they lie at the border of a phase.
 */
function withInstantSteps(phases: readonly Phase[], steps: readonly Cause[]): Phase[] {
  return phases.flatMap((phase) => {
    const atStart = steps.filter(({ fromMs }) => Math.abs(fromMs - (phase.startMs ?? 0)) < 0.01);
    return [...atStart.map((step) => instantPhase(step, phase.startMs ?? 0)), phase];
  });
}

function instantPhase(step: Cause, atMs: number): Phase {
  const { phase: name = 'trouble', id, event } = step;
  const evidence =
    event === undefined
      ? 'it took no time'
      : `${asEvidence(event)}, ${((atMs - event.atMs) / 1000).toFixed(3)} s earlier`;
  return {
    ...detailsOf(step),
    name,
    cause: id,
    seconds: 0,
    observed: true,
    startMs: atMs,
    endMs: atMs,
    evidence,
    uncertaintyMs: event?.uncertaintyMs ?? 0,
  };
}

/** The length of a phase is as uncertain as its end and the end of the previous phase together. */
function withUncertainStarts(phases: readonly Phase[]): Phase[] {
  return phases.map((phase, n) => ({
    ...phase,
    uncertaintyMs: phase.uncertaintyMs + (phases[n - 1]?.uncertaintyMs ?? 0),
  }));
}

function withUnobservedSteps(phase: Phase): Phase[] {
  const unobserved = phase.includes.map((name): Phase => ({
    name,
    seconds: null,
    observed: false,
    startMs: null,
    endMs: null,
    includes: [],
    evidence: 'its end was not observed',
    uncertaintyMs: 0,
  }));
  return [...unobserved, phase];
}

function stillWaiting(atMs: number): Phase {
  const evidence = 'no acknowledged write until the end of the window';
  return {
    name: 'open',
    seconds: 0,
    observed: true,
    startMs: atMs,
    endMs: atMs,
    includes: [],
    evidence,
    uncertaintyMs: 0,
  };
}

function asEvidence({ node, source, text, uncertaintyMs }: TimelineEvent): string {
  const observer = node === undefined ? source : `${source} on ${node}`;
  return `${text} (${observer}, ±${uncertaintyMs.toFixed(1)} ms)`;
}
