import type { Option, Place } from '../../source.ts';

/** The options of pcs, with the names that they have in SBD's file or in the header of its disk. */
const namesByCommand = new Map([
  [
    'stonith sbd enable',
    new Map([
      ['device', 'SBD_DEVICE'],
      ['watchdog', 'SBD_WATCHDOG_DEV'],
      ['SBD_WATCHDOG_TIMEOUT', 'SBD_WATCHDOG_TIMEOUT'],
    ]),
  ],
  [
    'stonith sbd device setup',
    new Map([
      ['device', 'device'],
      ['watchdog-timeout', 'watchdog'],
      ['msgwait-timeout', 'msgwait'],
    ]),
  ],
]);

export interface SbdCommand {
  options: Option[];
  /** False if it also does something that lab does not read. */
  isComplete: boolean;
}

/** Returns undefined for any other command than those that set up SBD. */
export function readSbdCommand(words: readonly string[], at: Place): SbdCommand | undefined {
  const pairs = words.filter((word) => word.includes('='));
  const names = namesByCommand.get(words.filter((word) => !word.includes('=')).join(' '));
  if (names === undefined) return undefined;
  const known = pairs.flatMap((pair) => {
    const [, written = '', value = ''] = /^([\w-]+)=([^@]+)$/.exec(pair) ?? [];
    const name = names.get(written);
    return name === undefined ? [] : { name, value, at };
  });
  const disks = known.filter(({ name }) => name === 'SBD_DEVICE').map(({ value }) => value);
  const options = known.filter(({ name }) => name !== 'SBD_DEVICE' && name !== 'device');
  if (disks.length > 0) options.push({ name: 'SBD_DEVICE', value: disks.join(';'), at });
  // Without a disk, pcs may also change the quorum options.
  const hasDisk = pairs.some((pair) => pair.startsWith('device='));
  return { options, isComplete: hasDisk && known.length === pairs.length };
}
