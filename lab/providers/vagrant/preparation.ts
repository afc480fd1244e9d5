import { posix } from 'node:path';
import type { Platform } from '../../platforms/platform.ts';
import { guestProgram } from '../../util/guest-program.ts';
import { shellQuote } from '../../util/shell-quote.ts';
import { kernelArguments } from '../qemu/arguments.ts';
import { daemonSettings, quietSystem } from '../qemu/image-content.ts';

/** A box boots and joins the network in its own way. */
const ofTheBox = /^(?:linux-image-|grub-|isc-dhcp-client$)/;

/**
 * Returns the scripts that prepare a box and prove the result.
 * @param arch of the host, as `process.arch`; hypervisors run guests of the same one
 */
export function preparationScripts(
  { image }: Platform,
  arch: string,
  emulated: boolean,
): { prepare: string; prove: string } {
  const console = arch === 'arm64' ? 'ttyAMA0' : 'ttyS0';
  const packages = (image?.packages ?? []).filter(
    (name) => !ofTheBox.test(name) && (arch === 'x64' || name !== 'user-mode-linux'),
  );
  // Other names for the NICs would cut the box off from Vagrant. The last console is the one that programs write to.
  const words = [
    ...kernelArguments.filter((word) => !/^(?:console|net\.ifnames|biosdevname)=/.test(word)),
    'console=tty0',
    `console=${console}`,
  ];
  const files = [
    ...daemonSettings,
    {
      path: 'etc/default/grub.d/zz-lab.cfg',
      content: `GRUB_TIMEOUT=0\nGRUB_TERMINAL=console\nGRUB_CMDLINE_LINUX_DEFAULT="$GRUB_CMDLINE_LINUX_DEFAULT ${words.join(' ')}"\n`,
    },
    // As in guest-setup.sh.
    ...(emulated
      ? [{ path: 'etc/sysctl.d/90-lab-emulated.conf', content: 'kernel.randomize_va_space=0\n' }]
      : []),
  ].map(
    ({ path, content }) => `mkdir -p /${posix.dirname(path)}\nprintf %s ${shellQuote(content)} >/${path}`,
  );
  const values = {
    console,
    files: files.join('\n'),
    packages: packages.map(shellQuote).join(' '),
    quietSystem: quietSystem(),
  };
  return {
    prepare: guestProgram(new URL('prepare-box.sh', import.meta.url), values),
    prove: guestProgram(new URL('prove-box.sh', import.meta.url), values),
  };
}
