import type { CauseId } from '../results/hunt-ids.ts';
import type { Harm } from '../results/hunt.ts';
import type { RunRecord } from '../results/record.ts';

type Settings = RunRecord['settings'];

/** For each cause, the values that should prevent it. A twin has only those settings that its files have. */
const known: readonly { causes: CauseId[]; values: Settings }[] = [
  { causes: ['booted-alone'], values: { 'drbd.wfc-timeout': 0, 'drbd.degr-wfc-timeout': 0 } },
  { causes: ['both-active', 'split-brain'], values: { 'property.stonith-enabled': 'true' } },
  { causes: ['fencing-failed'], values: { 'property.stonith-timeout': 300 } },
  { causes: ['back-too-soon'], values: { 'corosync.bootDelay': true } },
];

/** Returns the settings with which findings are worth another run, as name=value. */
export function remediesFor(
  { recommended }: { recommended?: Settings },
  settings: Settings,
  harms: readonly Harm[],
): string[] {
  if (recommended !== undefined) return settings['recommended'] === true ? [] : ['recommended=on'];
  const values = [
    ...known
      .filter(({ causes }) => harms.some(({ causeId }) => causeId && causes.includes(causeId)))
      .map((each) => each.values),
    ...(harms.some(({ kind }) => kind === 'lost-writes') ? [{ 'drbd.protocol': 'C' }] : []),
  ];
  return values
    .flatMap((each) => Object.entries(each))
    .filter(([name, value]) => name in settings && String(settings[name]) !== String(value))
    .map(([name, value]) => `${name}=${String(value)}`);
}
