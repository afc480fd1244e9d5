import type { Harm } from '../results/hunt.ts';
import type { RunRecord } from '../results/record.ts';

type Settings = RunRecord['settings'];

/** For each cause, the values that should prevent it. A twin has only those settings that its files have. */
const known: readonly { cause: RegExp; values: Settings }[] = [
  { cause: /booted alone/, values: { 'drbd.wfc-timeout': 0, 'drbd.degr-wfc-timeout': 0 } },
  { cause: /both servers were active|split brain/, values: { 'property.stonith-enabled': 'true' } },
  { cause: /fencing failed/, values: { 'property.stonith-timeout': 300 } },
  { cause: /came back too soon/, values: { 'corosync.bootDelay': true } },
];

/** Returns the settings with which findings are worth another run, as name=value. */
export function remediesFor(
  { recommended }: { recommended?: Settings },
  settings: Settings,
  harms: readonly Harm[],
): string[] {
  if (recommended !== undefined) return settings['recommended'] === true ? [] : ['recommended=on'];
  const values = [
    ...known.filter(({ cause }) => harms.some((harm) => cause.test(harm.cause))).map((each) => each.values),
    ...(harms.some(({ kind }) => kind === 'lost-writes') ? [{ 'drbd.protocol': 'C' }] : []),
  ];
  return values
    .flatMap((each) => Object.entries(each))
    .filter(([name, value]) => name in settings && String(settings[name]) !== String(value))
    .map(([name, value]) => `${name}=${String(value)}`);
}
