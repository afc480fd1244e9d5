import { autoFailbackSetting, timeSettings } from '../../../software/heartbeat/settings.ts';
import { isOn, optionOf, secondsOf, valueOf, type Option } from '../../source.ts';
import { knownTunable, type Tunable } from '../tunable.ts';

/** The defaults are those of heartbeat 3. */
export function heartbeatTunables(haCf: readonly Option[] = []): Tunable[] {
  const timeOf = (name: string, fallback: number): number =>
    secondsOf(valueOf(haCf, name) ?? String(fallback));
  const deadtime = timeOf('deadtime', 30);
  const times = timeSettings({
    keepalive: timeOf('keepalive', 1),
    deadtime,
    warntime: timeOf('warntime', 0),
    initdead: timeOf('initdead', 2 * deadtime),
  });
  const editsFor =
    (name: string): Tunable['edits'] =>
    (value, { values }) => {
      // The setting warntime=0 stands for heartbeat's default.
      const isHalfOfDeadtime = name === 'warntime' && value === '0';
      const text = isHalfOfDeadtime ? String(Number(values['deadtime'] ?? deadtime) / 2) : value;
      return [{ kind: 'ha.cf', name, value: text }];
    };
  const failback = optionOf(haCf, 'auto_failback');
  return [
    ...times.map((setting) => knownTunable(setting, optionOf(haCf, setting.name), editsFor(setting.name))),
    knownTunable(autoFailbackSetting(failsBack(haCf)), failback, editsFor('auto_failback')),
  ];
}

export function failsBack(haCf: readonly Option[]): boolean {
  const mode = valueOf(haCf, 'auto_failback');
  return mode === undefined ? !isOn(valueOf(haCf, 'nice_failback')) : isOn(mode) || mode === 'legacy';
}
