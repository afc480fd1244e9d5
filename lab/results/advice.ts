import { z } from 'zod';

/** Change this, because of that, at this risk. All advice that `lab` gives about a run has this form. */
export interface Advice {
  /** What to do: assignments such as `deadtime=5 keepalive=1`, or words. */
  change: string;
  /** What is wrong without the change. */
  reason?: string;
  /** What the change puts at risk, unless `change` says so itself. */
  risk?: string;
  /** Where the change and its risk are documented. */
  source?: string;
  /** The arguments of `--set` that make the change, the most important one first. */
  set?: readonly string[] | undefined;
  /** The setting that matters most, with its present value and the better one. */
  setting?: { name: string; from: string; to: string };
  /** The command that the last sentence of `change` announces. It is to be run on a server. */
  command?: string;
  /** A command of `lab` that repeats the run with the change. */
  tryIt?: string | undefined;
  /** For a twin: the lines of the user's files after the change, each with its place. */
  lines?: string[];
}

/** A documented way to shorten a phase. */
export const StoredAdvice = z.strictObject({
  /** What to change, and what that gains. */
  change: z.string(),
  /** What that puts at risk. */
  risk: z.string(),
  /** Where both are documented. */
  source: z.string(),
});
export type StoredAdvice = z.infer<typeof StoredAdvice>;

/** Describes a new value for a setting. `others` are the assignments that must go with it. */
export function newValue(name: string, from: string | number, to: string | number, others: string[] = []) {
  const set = [`${name}=${to}`, ...others];
  return { change: set.join(' '), set, setting: { name, from: String(from), to: String(to) } };
}

/** Returns advice in the form in which a stack attaches it to a phase, with what the change gains. */
export function forPhase(advice: Advice | undefined, effect: string): StoredAdvice[] {
  if (advice === undefined) return [];
  const { change, risk = '', source = '' } = advice;
  return [{ change: `${change}: ${effect}`, risk, source }];
}
