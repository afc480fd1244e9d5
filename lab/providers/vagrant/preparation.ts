import { posix } from 'node:path';
import type { Platform } from '../../machines/platforms/platform.ts';
import { guestProgram } from '../../util/guest-program.ts';
import { shellQuote } from '../../util/shell-quote.ts';
import { kernelArguments } from '../qemu/arguments.ts';
import { daemonSettings, quietSystem } from '../qemu/image-content.ts';
import { installOwnPackages, ownPackagesFolder } from '../qemu/own-packages.ts';

/** Packages that are not installed, because a box already has its own kernel, boot loader and DHCP client. */
const packagesTheBoxHas = /^(?:linux-image-|grub-|isc-dhcp-client$)/;

/**
 * Returns the scripts that prepare a box and verify the result.
 * @param arch the host's architecture, as in `process.arch`; the guests have the same architecture
 */
export function preparationScripts(
  { image }: Platform,
  arch: string,
  emulated: boolean,
): { prepare: string; prove: string } {
  const console = arch === 'arm64' ? 'ttyAMA0' : 'ttyS0';
  const packages = (image?.packages ?? []).filter(
    (name) => !packagesTheBoxHas.test(name) && (arch === 'x64' || name !== 'user-mode-linux'),
  );
  // Leave the box's NIC naming alone, or Vagrant could not reach it. The serial console is last so that programs write to it.
  const commandLine = [
    ...kernelArguments.filter((word) => !/^(?:console|net\.ifnames|biosdevname)=/.test(word)),
    'console=tty0',
    `console=${console}`,
  ];
  const files = [
    ...daemonSettings,
    {
      path: 'etc/default/grub.d/zz-lab.cfg',
      content: `GRUB_TIMEOUT=0\nGRUB_TERMINAL=console\nGRUB_CMDLINE_LINUX_DEFAULT="$GRUB_CMDLINE_LINUX_DEFAULT ${commandLine.join(' ')}"\n`,
    },
    // Address randomisation slows down emulated machines; guest-setup.sh disables it too.
    ...(emulated
      ? [{ path: 'etc/sysctl.d/90-lab-emulated.conf', content: 'kernel.randomize_va_space=0\n' }]
      : []),
  ].map(
    ({ path, content }) => `mkdir -p /${posix.dirname(path)}\nprintf %s ${shellQuote(content)} >/${path}`,
  );
  const installUserPackages =
    image?.own === undefined ? [] : [`mv /tmp${ownPackagesFolder} /`, installOwnPackages(image.own)];
  const disabled = (image?.disabledUnits ?? []).map((unit) => `systemctl disable ${shellQuote(unit)} || :`);
  const values = {
    console,
    files: files.join('\n'),
    // Optional commands are appended here. A separate placeholder would leave an empty line, which changes every box's hash.
    packages: [packages.map(shellQuote).join(' '), ...installUserPackages].join('\n'),
    quietSystem: [quietSystem(), ...disabled].join('\n'),
  };
  return {
    prepare: guestProgram(new URL('prepare-box.sh', import.meta.url), values),
    prove: guestProgram(new URL('prove-box.sh', import.meta.url), values),
  };
}
