import { shellQuote } from '../../util/programs/shell-quote.ts';
import type { GuestFault } from './guest-fault.ts';
import { faultFolder } from './reversible-command.ts';

/**
 * Returns the commands that replace the single linear target of a device-mapper device, and that restore it
 * (dmsetup(8)).
 * @param target the new target; `$beneath` in it expands to the underlying device and offset of the linear
 *   target
 */
export function replaceDmTarget(
  disk: string,
  id: string,
  target: string,
): Pick<GuestFault, 'id' | 'inject' | 'heal'> {
  const name = shellQuote(disk);
  const table = `${faultFolder}/${id}.table`;
  // Load the table first, so that the disk is not left suspended if the kernel rejects it.
  // --noudevsync avoids waiting for udev, which would first read the disk. That takes minutes on a slow disk.
  const load = (newTable: string): string =>
    `dmsetup load ${name} ${newTable} && dmsetup suspend --noflush --nolockfs ${name} && dmsetup resume --noudevsync ${name}`;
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

/** Returns a command that reads a block, bypassing the page cache. */
export function directRead(disk: string): string {
  return `dd if=${shellQuote(`/dev/mapper/${disk}`)} of=/dev/null bs=4096 count=1 iflag=direct`;
}
