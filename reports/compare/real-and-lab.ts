import { phaseLabel } from '../../lab/results/phases.ts';
import type { RunRecord, Window } from '../../lab/results/record.ts';
import type { PhaseChange } from '../night/phases.ts';
import { seesOnlyClients } from '../run/measurement.ts';
import { failoverOptionsOf } from '../../lab/results/clients/mount-options.ts';
import { shortSeconds } from '../../lab/results/figures.ts';

const isReal = ({ kind }: RunRecord): boolean => kind === 'real';

/** Returns true if one run measured a real cluster, and the other one ran in a lab. */
export const isRealBesideLab = (a: RunRecord, b: RunRecord): boolean => isReal(a) !== isReal(b);

/**
 * If lab saw no takeover in a real cluster, its longest stall is set beside the first window of the other
 * run.
 */
export function windowsBeside(record: RunRecord, other: RunRecord): Window[] {
  const { windows } = record;
  const otherNames = other.windows.map(({ name }) => name);
  const [first] = otherNames;
  if (!isReal(record) || first === undefined || windows.some(({ name }) => otherNames.includes(name)))
    return windows;
  const longest = windows.toSorted((a, b) => (b.stallSeconds ?? 0) - (a.stallSeconds ?? 0))[0];
  return windows.map((window) => (window === longest ? { ...window, name: first } : window));
}

type Value = RunRecord['settings'][string] | null;

/** Returns true if both clusters have a setting, and it means something else in each. */
export function isRealDifference({ name, a, b }: { name: string; a: Value; b: Value }): boolean {
  // The interval belongs to the writers, not to the cluster.
  if (a === null || b === null || name === 'probe.intervalMs') return false;
  const meaningOf = (value: Value): string =>
    name === 'nfs.mountOptions' ? failoverOptionsOf(String(value).split(',')) : String(value);
  return meaningOf(a) !== meaningOf(b);
}

/** A difference below this is not worth a sentence. */
const notableSeconds = 1;
const maxPhases = 3;

/** The steps whose length depends on the speed of the machine, rather than on a timer. */
const workPhases = ['decide', 'address', 'promote', 'mount', 'nfs', 'serve', 'start', 'export', 'unblock'];

interface ComparedWindow {
  name: string;
  stall: { difference: number | null };
  phases: readonly PhaseChange[];
}

/**
 * Says what makes a real cluster and a run in a lab differ, as far as the two records show it.
 * @param window the first window that both have, with the differences from `a` to `b`
 * @param settings the settings that both have, and that differ
 */
export function whyRealDiffers(
  a: RunRecord,
  b: RunRecord,
  window: ComparedWindow | undefined,
  settings: readonly string[],
): string[] {
  const [real, inLab] = isReal(a) ? [a, b] : [b, a];
  const sign = real === b ? 1 : -1;
  const longerOrLess = (difference: number): string =>
    `${shortSeconds(Math.abs(difference))} ${sign * difference > 0 ? 'longer' : 'less'}`;
  const difference = window?.stall.difference ?? null;
  if (window === undefined || difference === null)
    return ['The runs have no stall of known length in common.'];
  const sentences = [`The real cluster's stall lasted ${longerOrLess(difference)} than the test cluster's.`];
  if (seesOnlyClients(real))
    sentences.push('lab cannot say where that time went, because it had no --server.');
  else
    for (const { label, seconds } of largestDifferences(window.phases))
      sentences.push(`${label} took ${longerOrLess(seconds)}.`);
  return [
    ...sentences,
    ...settings.map(
      (name) =>
        `${name} is ${String(real.settings[name])} in the real cluster, but ${String(inLab.settings[name])} in the test cluster.`,
    ),
    ...circumstancesOf(real, inLab),
  ];
}

/** A stack and a real cluster divide the start of a service differently, so its steps count as one. */
function largestDifferences(phases: readonly PhaseChange[]): { label: string; seconds: number }[] {
  const sums = new Map<string, number>();
  for (const { name, beforeSeconds, nowSeconds } of phases) {
    const label = workPhases.includes(name)
      ? 'Together, the steps that start the service'
      : `The phase “${phaseLabel(name)}”`;
    sums.set(label, (sums.get(label) ?? 0) + (nowSeconds ?? 0) - (beforeSeconds ?? 0));
  }
  return [...sums]
    .map(([label, seconds]) => ({ label, seconds }))
    .filter(({ seconds }) => Math.abs(seconds) >= notableSeconds)
    .sort((one, other) => Math.abs(other.seconds) - Math.abs(one.seconds))
    .slice(0, maxPhases);
}

function circumstancesOf({ measurement }: RunRecord, { accelerator, scenario }: RunRecord): string[] {
  const command = measurement?.command?.text;
  const machines = accelerator === 'virtual' || accelerator === 'tcg' ? 'emulated' : 'virtual';
  return [
    `The real fault was ${command === undefined ? 'caused by hand' : `“${command}”`}; lab cannot tell whether that equals ${scenario}.`,
    `The test cluster's machines were ${machines}, and had no other work. Their timers carry over to real servers, but their speed does not.`,
  ];
}
