import { withDetails } from '../../software/event-details.ts';
import type { Phase } from '../../results/record.ts';
import type { TimelineEvent } from '../../results/events/timeline.ts';
import type { EventLabel } from '../../results/events/event-labels.ts';
import { onlySlow } from './older-effects.ts';
import type { OlderRecord } from './older-record.ts';

/**
 * Before record version 10, lab's own events had no `shows` field. These patterns derive it from the event's
 * text.
 */
const legacyLabels: readonly [kind: string, text: RegExp, shows: EventLabel][] = [
  ['step', /^wait for the cluster to come to rest$/, 'rest'],
  ['step', /^wait for a sign that the server went down during the step$/, 'step-skipped'],
  ['not-recovered', /the event /, 'event-missed'],
  ['fault-lifted', / fenced /, 'ended-by-cluster'],
  ['fault-injected', /^delay of /, onlySlow],
];

const rewrites: readonly [RegExp, string][] = [
  [/^(\S+) may not be the promoted one$/, 'the operator moves the service away from $1'],
  [
    /^(?:only )?(\S+) may (?:be the promoted one again.*|run the service)$/,
    'the operator moves the service to $1',
  ],
  [/^any of them may .*/, 'the operator lifts the ban'],
];

/**
 * Adds the fields that a record before version 10 had only as part of its texts. The texts are not changed.
 */
export function withNewerDetails(record: OlderRecord): OlderRecord {
  const windows = record.windows.map((window) => ({ ...window, phases: window.phases.map(migratePhase) }));
  const checks = record.checks.map((each) =>
    each.name.startsWith('service ') ? { ...each, service: each.name.slice(8) } : each,
  );
  const clients = record.clients.map((each) =>
    'smb.mount' in record.settings && (each.service ?? 'Samba') === 'Samba'
      ? { ...each, workload: 'smb-append' }
      : each,
  );
  return {
    ...record,
    clients,
    checks,
    events: migrateEvents(record),
    windows,
    phases: record.phases.map(migratePhase),
  };
}

const timers = {
  timeo: /^timeo=\d+ of the mount/,
  reset: /^the new server, which resets/,
  retry: /back-off of TCP|^timeo=|^a fixed pause/,
};

export function migratePhase(phase: Phase): Phase {
  const { governedBy = '' } = phase;
  const setting = /^([\w.-]+)=/.exec(governedBy)?.[1];
  const timer = (['timeo', 'reset', 'retry'] as const).find((each) => timers[each].test(governedBy));
  const shorten = phase.shorten?.filter(({ change }) => !/^(?:no setting|nothing of its own)/.test(change));
  return {
    ...phase,
    ...(shorten && { shorten }),
    ...(setting !== undefined && { setting }),
    ...(timer && { timer }),
  };
}

export function migrateEvents({ events, faults }: Pick<OlderRecord, 'events' | 'faults'>): TimelineEvent[] {
  const hasFenceFailedEvents = events.some(({ kind }) => kind === 'fence-failed');
  return events.map(withDetails).map((event) => {
    const { kind, text, server } = event;
    if (!hasFenceFailedEvents && event.shows === 'fence-refused' && text.includes('error: '))
      return { ...event, kind: 'fence-failed', subject: server };
    if (kind === 'fenced') return { ...event, action: text.endsWith('(off)') ? 'off' : 'reboot' };
    // An `order` is an operator's command, with the text "<title>: <command>".
    if (kind === 'order') {
      const [title = '', ...command] = text.split(': ');
      const newTitle = rewrites.reduce((each, [pattern, better]) => each.replace(pattern, better), title);
      return { ...event, title: newTitle, command: command.join(': ') };
    }
    const shows = legacyLabels.find(([of, pattern]) => of === kind && pattern.test(text))?.[2];
    return { ...withFaultName(event, faults), ...(shows && { shows }) };
  });
}

/**
 * In the oldest records, fault events lack the fault's name. Adds the name of the closest fault in time on
 * the same node.
 */
function withFaultName(event: TimelineEvent, faults: OlderRecord['faults']): TimelineEvent {
  const { kind, node, atMs, subject } = event;
  if (subject !== undefined || !['fault-injected', 'fault-lifted', 'fault-healed'].includes(kind))
    return event;
  const distanceMs = ({ injectedMs, healedMs }: OlderRecord['faults'][number]): number => {
    const ms = (kind === 'fault-injected' ? injectedMs : healedMs) ?? Infinity;
    return kind === 'fault-lifted' && ms < atMs ? Infinity : Math.abs(ms - atMs);
  };
  const [fault] = faults
    .filter((each) => each.node === node && distanceMs(each) < Infinity)
    .sort((a, b) => distanceMs(a) - distanceMs(b));
  return fault === undefined ? event : { ...event, subject: fault.name };
}
