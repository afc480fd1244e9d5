import { isOn, valueOf, type Option } from '../source.ts';

/** Returns one option for each word in the values of these directives, e.g. two for `node alpha beta`. */
export function wordsOf(haCf: readonly Option[] | undefined, ...names: string[]): Option[] {
  return (haCf ?? [])
    .filter(({ name }) => names.includes(name))
    .flatMap((option) => option.value.split(' ').map((value) => ({ ...option, value })));
}

/** Returns true if heartbeat leaves the resources to Pacemaker. */
export function startsPacemaker(haCf: readonly Option[] | undefined): boolean {
  const value = valueOf(haCf, 'crm', 'pacemaker');
  return isOn(value) || value?.toLowerCase() === 'respawn';
}
