import type { EventLabel } from '../../results/events/event-labels.ts';
import type { FaultEffects } from '../../results/events/fault-effects.ts';
import type { TimelineEvent } from '../../results/events/timeline.ts';
import type { OlderRecord } from './older-record.ts';

/** Before version 16, this label marked a fence device that was slow, but worked. */
export const onlySlow = 'only-slow' as EventLabel;

/** The effects of the built-in faults, by the names that they had up to version 15 of the record. */
const effectsByName = new Map<string, FaultEffects>([
  ['power-off', { power: 'off' }],
  ['halt', { power: 'halted' }],
  ['reset', { power: 'reset' }],
  ['reboot', { power: 'rebooted' }],
  ['freeze', { power: 'frozen', blocksClients: true, silences: true }],
  ['link-cut', { link: 'unplugged', blocksClients: true, silences: true }],
  ['interface-down', { link: 'down', blocksClients: true, silences: true }],
  ['flap', { link: 'flapping', blocksClients: true, silences: true }],
  ['port-cut', { blocksClients: true, silences: true }],
  ['partition', { silences: true }],
  ['loss', { silences: true }],
  ['cpu-limit', { silences: true }],
  ['disk-stall', { disk: 'hangs', blocksClients: true }],
  ['disk-full', { disk: 'full', blocksClients: true }],
  ['slow-disk', { disk: 'slow' }],
  ['fence-device', { fencing: 'fails' }],
  ['kill-daemon', { blocksClients: true }],
  ['stop-service', { leavesCluster: true }],
]);

/** Gives the faults of a record before version 16 their effects, which follow from their names. */
export function withEffectsOfNames(record: OlderRecord): OlderRecord {
  const events = record.events.map(withEffectsOfName);
  const injections = events.filter(({ kind }) => kind === 'fault-injected');
  const faults = record.faults.map((fault) => {
    // Both lists are in the order of injection.
    const n = injections.findIndex(({ subject, node }) => subject === fault.name && node === fault.node);
    const [injection] = n === -1 ? [] : injections.splice(n, 1);
    const effects = injection?.effects ?? effectsByName.get(fault.name);
    return effects === undefined ? fault : { ...fault, effects };
  });
  return { ...record, events, faults };
}

export function withEffectsOfName(event: TimelineEvent): TimelineEvent {
  const { kind, subject = '', text, shows, value } = event;
  const effects = kind.startsWith('fault-') ? effectsByName.get(subject) : undefined;
  if (effects === undefined) return event;
  const kills = subject === 'kill-daemon' ? /\bSIG[A-Z]+ to (\S+)/.exec(text)?.[1] : undefined;
  const details: FaultEffects = {
    ...(kills !== undefined && { kills }),
    ...(shows === onlySlow && { fencing: 'slow' }),
    ...(effects.disk === 'slow' && value !== undefined && { diskLatencyMs: Number(value) }),
  };
  return { ...event, effects: { ...effects, ...details } };
}

/** Before version 18, only the title of a one-way partition had its direction. */
export function withDirections(record: OlderRecord): OlderRecord {
  const events = record.events.map((event): TimelineEvent => {
    const word = /^one-way partition (from|to) /.exec(event.text)?.[1];
    if (word === undefined || event.effects === undefined) return event;
    return { ...event, effects: { ...event.effects, direction: word === 'from' ? 'in' : 'out' } };
  });
  return { ...record, events };
}
