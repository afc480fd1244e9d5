import type { Keepalived, Section } from '../../model/keepalived.ts';
import { optionOf } from '../../source.ts';
import { addableOptions, addedTunable, writtenTunable, type Tunable } from '../tunable.ts';

const advertHelp = 'Seconds between VRRP advertisements; the standby takes over after missing three.';

/** An option of an instance stands for all instances. */
export function keepalivedTunables({ instances, checks }: Keepalived): Tunable[] {
  const editsFor =
    (name: string): Tunable['edits'] =>
    (value) => [{ kind: 'keepalived', name, value }];
  const ofInstances = (name: string, description: string): Tunable[] => {
    const written = instances.flatMap(({ options }) => optionOf(options, name) ?? []);
    return writtenTunable({ name, description }, written, editsFor(name));
  };
  const addable = addableOptions(['nopreempt', 'preempt_delay', 'advert_int'], instances[0]?.options);
  return [
    ...ofInstances('advert_int', advertHelp),
    ...ofInstances('preempt_delay', 'An option of keepalived.'),
    ...checks.flatMap(checkTunables),
    // advert_int always has a value, because reports read it from the settings.
    ...addable.map((name) => addedTunable(name, editsFor(name), name === 'advert_int' ? 1 : '')),
  ];
}

function checkTunables({ name: script, options }: Section): Tunable[] {
  return options
    .filter(({ name }) => ['interval', 'timeout', 'fall', 'rise'].includes(name))
    .flatMap((option) => {
      const { name } = option;
      const setting = { name: `${script}.${name}`, description: 'An option of a vrrp_script.' };
      return writtenTunable(setting, [option], (value) => [{ kind: 'keepalived', script, name, value }]);
    });
}
