import type { Settings } from '../../../lab/stack.ts';
import { numberSetting } from '../../../lab/stack/settings.ts';
import { contradiction } from '../cluster/cluster-settings.ts';
import { serialLineProblems, defaultBaud } from './heartbeat-media.ts';
import { safeguardProblems } from './safeguards.ts';
import { autoFailbackSetting, timeSettings } from '../../../lab/software/heartbeat/settings.ts';

// package.json exports this file, and stacks of users may import these names from it.
export { autoFailbackSetting, timeSettings };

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
