import { phases, type Ending, type PhaseName } from '../results/phases.ts';
import type { PhaseMarker, Settings } from '../stack.ts';

interface MarkerOptions extends Pick<PhaseMarker, 'shorten' | 'setting' | 'timer'> {
  /** Only events on this node end the phase (default: any node). */
  on?: string;
  /** Only events with this subject end the phase. An entry of `ends` can override the subject. */
  about?: string;
  /** The events that end the phase (default: those in the table of phases). */
  ends?: readonly Ending[];
  /** The settings of the cluster, to look up the value that governs the phase. */
  settings?: Settings;
  /** Describes what governs the phase, if that is not a setting. */
  governedBy?: string | undefined;
}

/**
 * Returns a marker that recognises the event that ends a phase. Defaults come from the table in
 * lab/results/phases.ts.
 */
export function phase(name: PhaseName, options: MarkerOptions = {}): PhaseMarker {
  const { on, about, ends = phases[name].ends ?? [], settings = {}, shorten, timer } = options;
  const candidateSettings = options.governedBy === undefined ? phases[name].settings : undefined;
  const { setting = candidateSettings?.find((each) => Object.hasOwn(settings, each)) } = options;
  const value = settings[setting ?? ''];
  const text = typeof value === 'boolean' ? (value ? 'on' : 'off') : value;
  const { governedBy = setting && `${setting}=${text ?? ''}` } = options;
  return {
    name,
    matches: (event) =>
      (on === undefined || event.node === on) &&
      ends.some(
        ([kind, subject = about]) =>
          event.kind === kind && (subject === undefined || event.subject === subject),
      ),
    ...(governedBy === undefined ? {} : { governedBy }),
    ...(setting !== undefined && { setting }),
    ...(timer && { timer }),
    ...(shorten === undefined || shorten.length === 0 ? {} : { shorten }),
  };
}
