import { shellQuote } from '../../util/shell-quote.ts';
import type { GuestFault } from './guest-fault.ts';
import { faultFolder } from './reversible-command.ts';

/**
 * Returns the commands that give a device-mapper device with a single linear target another target, and take that back (dmsetup(8)).
 * @param target may use `$beneath` for the device and the offset of the linear one
 */
export function otherTarget(
  disk: string,
  id: string,
  target: string,
): Pick<GuestFault, 'id' | 'inject' | 'heal'> {
  const name = shellQuote(disk);
  const table = `${faultFolder}/${id}.table`;
  // udev would first read the disk, which takes minutes if that is slow.
  const load = (newTable: string): string =>
    `dmsetup suspend --noflush --nolockfs ${name} && dmsetup load ${name} ${newTable} && dmsetup resume --noudevsync ${name}`;
  return {
    id,
    inject: [
      `read -r _ sectors kind beneath <<END\n$(dmsetup table ${name})\nEND`,
      `[ "$kind" = linear ] || { echo ${name} has another fault, or is missing >&2; exit 1; }`,
      `echo "0 $sectors linear $beneath" >${table}`,
      load(`--table "0 $sectors ${target}"`),
    ].join('\n'),
    heal: `[ ! -s ${table} ] || { ${load(table)} && rm -f ${table}; }`,
  };
}

/** Returns a command that reads a block, past the cache. */
export function directRead(disk: string): string {
  return `dd if=${shellQuote(`/dev/mapper/${disk}`)} of=/dev/null bs=4096 count=1 iflag=direct`;
}
