import { phases, type Ending, type PhaseName } from '../results/phases.ts';
import type { PhaseMarker, Settings } from '../stack.ts';

interface MarkerOptions extends Pick<PhaseMarker, 'shorten' | 'setting' | 'timer'> {
  /** The node on which its events count; any node where it is absent. */
  on?: string;
  /** What they have to be about, for endings that do not name that themselves. */
  about?: string;
  /** Instead of the endings in the table of phases. */
  ends?: readonly Ending[];
  /** To the value of its setting, which the table names. */
  settings?: Settings;
  /** Instead of its setting: what governs it, in words. */
  governedBy?: string | undefined;
}

/** A phase of the table, as a stack uses it. */
export function phase(name: PhaseName, options: MarkerOptions = {}): PhaseMarker {
  const { on, about, ends = phases[name].ends ?? [], settings = {}, shorten, timer } = options;
  const usual = options.governedBy === undefined ? phases[name].settings : undefined;
  const { setting = usual?.find((each) => Object.hasOwn(settings, each)) } = options;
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
