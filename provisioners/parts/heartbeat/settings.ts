import type { Setting, Settings } from '../../../lab/stack.ts';
import { numberSetting } from '../../../lab/stack/settings.ts';
import { contradiction } from '../cluster/cluster-settings.ts';
import { onOffSetting, secondsBetween } from '../../../lab/stack/setting-values.ts';
import { serialLineProblems, defaultBaud } from './heartbeat-media.ts';
import { safeguardProblems } from './safeguards.ts';

const times = {
  keepalive: { description: 'Interval between heartbeats.', schema: secondsBetween(0.1, 60) },
  deadtime: {
    description: 'How long the other server may be silent before heartbeat declares it dead.',
    schema: secondsBetween(1, 600),
  },
  warntime: {
    description: 'How long the other server may be silent before a warning; 0 means half of deadtime.',
    schema: secondsBetween(0, 600),
  },
  initdead: {
    description:
      'How long heartbeat waits for the other server after it starts; at least twice deadtime is recommended.',
    schema: secondsBetween(10, 1200),
  },
};
type Time = keyof typeof times;

/** Returns a setting for each heartbeat timer in `defaults`. `note` is appended to the descriptions. */
export function timeSettings(defaults: Partial<Record<Time, number>>, note = ''): Setting[] {
  return Object.entries(defaults).map(([name, seconds]) => {
    const { description, schema } = times[name as Time];
    return { name, description: description + note, unit: 's', defaults: { current: seconds }, schema };
  });
}

export function autoFailbackSetting(value: boolean, note = ''): Setting {
  const description = `Whether the service moves back to the first server once that server is up again.${note}`;
  return onOffSetting('autoFailback', description, value);
}

export function heartbeatProblems(values: Settings, baud = defaultBaud): string[] {
  return [...timerProblems(values), ...serialLineProblems(values, baud), ...safeguardProblems(values)];
}

export function timerProblems(values: Settings): string[] {
  const value = (name: string): number => numberSetting(values, name);
  const problems: string[] = [];
  // heartbeat refuses to start with such values: "Dead time [3000] is too small compared to keeplive [2000]".
  if (value('deadtime') <= 2 * value('keepalive'))
    problems.push(
      contradiction(values, 'deadtime', 'keepalive') + 'deadtime must be longer than twice keepalive',
    );
  const warntime = value('warntime');
  if (warntime > 0 && warntime >= value('deadtime'))
    problems.push(contradiction(values, 'warntime', 'deadtime') + 'warntime must be shorter than deadtime');
  if (warntime > 0 && warntime <= value('keepalive'))
    problems.push(contradiction(values, 'warntime', 'keepalive') + 'warntime must be longer than keepalive');
  // heartbeat does not start with a shorter initdead.
  if (value('initdead') < value('deadtime'))
    problems.push(contradiction(values, 'initdead', 'deadtime') + 'initdead must be at least deadtime');
  return problems;
}
