import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { HostError } from '../../util/errors.ts';
import { runProgram } from '../../util/programs/run-program.ts';

/*
 * Everything that depends on the version of QEMU. QEMU lists what a release removes at
 * https://www.qemu.org/docs/master/about/removed-features.html.
 */

/** QEMU 7.2 introduced `-netdev stream`; older releases cannot connect a NIC to a Unix socket. */
export const oldestQemu = '7.2';

/** Increment this whenever a change to QEMU's command line makes existing saved states incompatible. */
export const savedStateVersion = 7;

/** RHEL and its rebuilds have QEMU only under this name. */
export const redHatQemu = '/usr/libexec/qemu-kvm';

export function qemuProgram(): string {
  const usual = 'qemu-system-x86_64';
  const isInPath = (process.env['PATH'] ?? '').split(delimiter).some((each) => existsSync(join(each, usual)));
  return isInPath || !existsSync(redHatQemu) ? usual : redHatQemu;
}

/**
 * The QEMU features that machines need. Red Hat leaves many devices out, and some systems package them
 * separately.
 */
const requiredFeatures = {
  '-machine': ['pc'],
  '-netdev': ['user', 'stream', 'hubport'],
  '-device': [
    ...['virtio-blk-pci', 'virtio-net-pci', 'virtio-rng-pci', 'virtio-serial-pci'],
    ...['virtserialport', 'isa-serial', 'vmgenid'],
  ],
};

/** @throws HostError if this QEMU was built without something that machines need */
export async function ensureQemuParts(): Promise<void> {
  const missing = await Promise.all(
    Object.entries(requiredFeatures).map(async ([option, names]) => {
      const { output, succeeded, how } = await runProgram(qemuProgram(), [option, 'help'], {
        timeoutMs: 20_000,
      });
      if (!succeeded)
        throw new HostError(`${qemuProgram()} ${option} help ${how}: ${output}`, 'reinstall QEMU');
      return names
        .filter((name) => !new RegExp(`^(?:name ")?${name}(?:["\\s]|$)`, 'm').test(output))
        .map((name) => `${option} ${name}`);
    }),
  );
  if (missing.flat().length > 0)
    throw new HostError(
      `${qemuProgram()} was built without ${missing.flat().join(', ')}`,
      'put a complete qemu-system-x86_64 into PATH, or use --provider libvirt',
    );
}

export interface QemuVersion {
  /** The version number, e.g. `7.2.22`. */
  number: string;
  /** The full version line, e.g. `QEMU emulator version 7.2.22 (Debian 1:7.2+dfsg-7+deb12u18)`. */
  build: string;
}

/** @throws HostError if QEMU is missing or prints no version */
export async function qemuVersion(): Promise<QemuVersion> {
  const result = await runProgram(qemuProgram(), ['--version'], { timeoutMs: 20_000 });
  const [build = ''] = result.stdout.split('\n');
  const number = /version (\S+)/.exec(build)?.[1];
  if (number !== undefined) return { number, build };
  throw new HostError(`${qemuProgram()} --version ${result.how}: ${result.output}`, 'run lab doctor --fix');
}

/** Value of `-netdev` for a NIC that is connected to a Unix socket. */
export function socketNetdev(id: string, socket: string): string {
  return `stream,id=${id},server=off,addr.type=unix,addr.path=${socket}`;
}

/**
 * The option that makes a `-chardev` socket reconnect every second. QEMU 9.2 renamed the option, and 10.2
 * removed the old name. 11.0.0 aborts if the first connection fails
 * (https://gitlab.com/qemu-project/qemu/-/issues/3528); 11.1.3 does not.
 */
export const reconnectEachSecond = { renamedIn: '9.2', before: 'reconnect=1', since: 'reconnect-ms=1000' };

/**
 * Where a machine's state is saved to and loaded from. This uses `exec:`, because `file:` needs QEMU 8.2.
 * `exec:` takes a shell command, so the paths are passed in environment variables to avoid quoting.
 */
export const savedState = {
  saveTo: 'exec:cat > "$LAB_OUTGOING"',
  loadFrom: 'exec:cat "$LAB_INCOMING"',
  environment: (files: { outgoing: string; incoming?: string | undefined }): Record<string, string> => ({
    LAB_OUTGOING: files.outgoing,
    LAB_INCOMING: files.incoming ?? '',
  }),
};

/** Finds the host port that is forwarded to a machine's sshd in the output of `info usernet`. */
export function forwardedPort(usernet: string): number | undefined {
  const port = /TCP\[HOST_FORWARD\]\s+\S+\s+127\.0\.0\.1\s+(\d+)/.exec(usernet)?.[1];
  return port === undefined ? undefined : Number(port);
}
