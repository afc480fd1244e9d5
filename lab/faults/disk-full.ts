import { posix } from 'node:path';
import { crc32 } from 'node:zlib';
import type { Fault, FaultTimeLimits } from '../fault.ts';
import { guestScript } from '../util/programs/guest-program.ts';
import { shellQuote } from '../util/programs/shell-quote.ts';
import { guestFault } from './parts/guest-fault.ts';

const fileName = '.lab-disk-full';

/**
 * Heals this fault on every mounted disk, and prints its id. After a takeover or a reboot, no undo script can
 * reach the file.
 */
export const freeDisksScript = (mounts = '/proc/mounts'): string =>
  `grep ^/dev/ ${mounts} | while read -r _ path _; do
  file="$(printf %b "$path")/${fileName}"
  if [ -e "$file" ]; then rm "$file" && echo disk-full || exit; fi
done`;

/** Fills a file system with a single file, including the blocks reserved for root. */
export function diskFull(mountPoint: string, limits?: FaultTimeLimits): Fault {
  const file = shellQuote(posix.join(mountPoint, fileName));
  const testFile = shellQuote(posix.join(mountPoint, `${fileName}.tried`));
  const write = `dd if=/dev/zero of=${testFile} bs=64k count=1 conv=fsync 2>&1; rm -f ${testFile}`;
  return guestFault(
    {
      name: 'disk-full',
      title: `full file system ${mountPoint}`,
      effects: { disk: 'full', blocksClients: true },
      id: `disk-full-${crc32(mountPoint).toString(16)}`,
      outlastsBoot: true,
      inject: guestScript(new URL('fill-disk.sh', import.meta.url), {
        mountPoint: shellQuote(mountPoint),
        file,
      }),
      heal: `rm -f ${file} ${testFile}`,
      proven: {
        until: `writes to ${mountPoint} to fail`,
        command: write,
        accepts: (output) => output.includes('No space left on device'),
        withinMs: 60_000,
      },
      proof: () => `writing 64 KiB to ${mountPoint} fails with ENOSPC`,
      healed: {
        until: `writes to ${mountPoint} to succeed`,
        command: `{ ${write}; } | grep -q 'No space' || echo succeeded`,
        accepts: (output) => output === 'succeeded',
      },
    },
    limits,
  );
}
