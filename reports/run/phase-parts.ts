import { phaseLabel } from '../../lab/results/phases.ts';
import type { Phase, Window } from '../../lab/results/record.ts';

/** The name for the part of a stall that belongs to no phase. */
export const unattributed = 'not attributed';

/** One piece of a stall as it is drawn. */
export interface PhasePart extends Pick<
  Phase,
  'name' | 'evidence' | 'uncertaintyMs' | 'governedBy' | 'setting' | 'cause'
> {
  /** Counts from 1. The bar and the legend show the same number. */
  number: number;
  label: string;
  /**
   * Whole milliseconds; the parts add up to the stall. null if the end was not observed, in which case
   * another part includes the time.
   */
  ms: number | null;
  /**
   * Whole milliseconds from the beginning of the stall to the end of this part; null if that end was not
   * observed.
   */
  endsAfterMs: number | null;
  /** Share of the stall, 0 to 1. */
  share: number;
  observed: boolean;
  /** For an unobserved phase, the label of the phase that includes its time. */
  insideOf?: string | undefined;
  /** Labels of the unobserved phases whose time is included in this part. */
  includes: readonly string[];
}

/**
 * The stall of a window cut into parts. Ends are rounded rather than lengths, so that the parts add up to the
 * total. Time that the record attributes to no phase becomes a last part, `not attributed`.
 */
export function phaseParts({ phases, stallSeconds }: Pick<Window, 'phases' | 'stallSeconds'>): PhasePart[] {
  const totalMs = stallSeconds === null ? 0 : Math.round(stallSeconds * 1000);
  const share = (ms: number): number => (totalMs === 0 ? 0 : Math.min(1, ms / totalMs));
  let elapsedMs = 0;
  const parts = phases.map((phase, i): PhasePart => {
    const beforeMs = Math.round(elapsedMs);
    elapsedMs += (phase.seconds ?? 0) * 1000;
    const ms = phase.seconds === null ? null : Math.round(elapsedMs) - beforeMs;
    const includingPhase = phases.find((other) => other.includes.includes(phase.name));
    return {
      number: i + 1,
      name: phase.name,
      label: phaseLabel(phase.name),
      ms,
      endsAfterMs: ms === null ? null : Math.round(elapsedMs),
      share: share(ms ?? 0),
      observed: phase.observed && phase.seconds !== null,
      insideOf: phase.seconds === null && includingPhase ? phaseLabel(includingPhase.name) : undefined,
      includes: phase.includes.map(phaseLabel),
      evidence: phase.evidence,
      uncertaintyMs: phase.uncertaintyMs,
      governedBy: phase.governedBy,
      setting: phase.setting,
      cause: phase.cause,
    };
  });
  const restMs = totalMs - Math.round(elapsedMs);
  if (restMs >= 1)
    parts.push({
      number: parts.length + 1,
      name: unattributed,
      label: unattributed,
      ms: restMs,
      endsAfterMs: totalMs,
      share: share(restMs),
      observed: false,
      includes: [],
      evidence: 'no event explains this time',
      uncertaintyMs: 0,
    });
  return parts;
}
