import type { Lab } from '../../provider.ts';
import type { Settings } from '../../stack.ts';

const fileKib = 4;
const own = '"$LAB_DIRECTORY/load-$LAB_CLIENT"';

/** Each call replaces what the call before it wrote, so the disk never fills up. The tools are those of coreutils. */
const loads = {
  stream: {
    rates: { emulated: 1024, native: 8192 },
    mostKib: 4096,
    command: (kib: number) =>
      `exec dd if=/dev/zero of=${own}.stream bs=${kib}K count=1 conv=fsync status=none`,
  },
  files: {
    rates: { emulated: 20, native: 200 },
    mostKib: 400,
    command: (kib: number) =>
      `set -e; rm -rf ${own}; mkdir ${own}; cd ${own}; head -c ${kib}K /dev/zero | split -b ${fileKib}K; exec sync -- *`,
  },
};

/** Returns the command of the load that the settings ask for, and how often to call it. */
export function loadOf(
  settings: Settings,
  { accelerator }: Pick<Lab, 'accelerator'>,
): { kind: keyof typeof loads; command: string; intervalMs: number; bytes: number } | undefined {
  const kind = settings['load'];
  if (kind !== 'files' && kind !== 'stream') return undefined;
  const { rates, mostKib, command } = loads[kind];
  const isEmulated = ['virtual', 'tcg', 'virtualbox-interpreted'].includes(accelerator);
  const rate = Number(settings['load.rate'] ?? rates[isEmulated ? 'emulated' : 'native']);
  // About one call a second.
  const kib = Math.min(mostKib, fileKib * Math.ceil(rate / fileKib));
  return { kind, command: command(kib), intervalMs: (1000 * kib) / rate, bytes: 1024 * kib };
}
