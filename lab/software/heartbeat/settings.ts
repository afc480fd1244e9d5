import type { Setting } from '../../stack.ts';
import { onOffSetting, secondsBetween } from '../../stack/setting-values.ts';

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
