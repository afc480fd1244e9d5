import { writeFile } from 'node:fs/promises';
import { delimiter, join, posix } from 'node:path';
import { hostArch } from '../../machines/host/architecture.ts';
import { vagrantfile } from '../../../Vagrantfile.ts';
import type { Topology } from '../../machines/topology.ts';
import type { Box } from '../../machines/platforms/box.ts';
import { sourceVariables, type PackageSource } from '../../machines/platforms/package-source.ts';
import type { Platform } from '../../machines/platforms/platform.ts';
import { HostError } from '../../util/errors.ts';
import { holdLock } from '../../util/files/file-lock.ts';
import { makeFolder } from '../../util/files/make-folder.ts';
import type { Progress } from '../../util/progress.ts';
import { guestProgram } from '../../util/programs/guest-program.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { kernelArguments } from '../qemu/arguments.ts';
import { daemonSettings, quietSystem } from '../qemu/image-content.ts';
import { copyOwnPackages, installOwnPackages, ownPackagesFolder } from '../qemu/own-packages.ts';
import { cacheDirectory } from '../qemu/paths.ts';
import type { BoxProvider } from './box/formats.ts';
import { hasBox, vagrant } from './command.ts';
import { withScratchMachine } from './scratch-machine.ts';
import { removeProject } from './unmake.ts';
import { shortHash } from '../../util/ids/short-hash.ts';

export interface Preparation {
  platform: Platform;
  provider: BoxProvider;
  source: Box;
  emulated: boolean;
  packages?: PackageSource | undefined;
}

/**
 * Time limit for each step of the preparation, and for the lock. It is long, because the first step may
 * download 450 MB.
 */
const timeoutMs = 240 * 60_000;

/** eth1 has no address, so that no configuration for eth1 ends up in the box. */
const oneMachine: Topology = {
  domain: 'lab.example',
  networks: [{ name: 'proof', purpose: 'shows the name of the second NIC', cidr: '192.168.33.0/24' }],
  nodes: [
    { name: 'base', role: 'server', memoryMib: 1024, cpus: 1, nics: [{ name: 'eth1', network: 'proof' }] },
  ],
  serviceAddresses: [],
};

const provisioners = (provider: BoxProvider, hasOwnPackages: boolean): string[] => [
  "# The new box has to accept Vagrant's well-known key.",
  'config.ssh.insert_key = false',
  ...(hasOwnPackages
    ? [`config.vm.provision "file", source: ".${ownPackagesFolder}", destination: "/tmp${ownPackagesFolder}"`]
    : []),
  `config.vm.provision "prepare", type: "shell", path: "prepare.sh", env: Lab::Host.proxies(:${provider})`,
  'config.vm.provision "prove", type: "shell", path: "prove.sh", run: "never"',
];

/**
 * Returns a Vagrant box with the packages and settings of the system image. The first call builds this box
 * from the source box.
 */
export async function preparedBox(
  preparation: Preparation,
  progress: Progress,
  signal: AbortSignal,
): Promise<Box> {
  const { platform, provider, source } = preparation;
  const own = platform.image?.own;
  const contents = own === undefined ? [] : [own.debs.map(({ sha256 }) => sha256), own.apt];
  const definition = JSON.stringify([source, preparationScripts(platform, hostArch(), false), ...contents]);
  const id = `${platform.name}-${shortHash(definition, 8)}`;
  const name = `lab/${id}`;
  const folder = join(cacheDirectory(), 'preparing');
  await makeFolder(folder);
  const work = join(folder, provider);
  await using _lock = await holdLock(`${work}.lock`, `preparing ${name}`, { waitMs: timeoutMs, signal });
  // Remove any machine that an earlier call left behind, e.g. because the host lost power.
  await removeProject(work);
  const boxes = await vagrant(['box', 'list'], { cwd: folder, progress, signal, timeoutMs: 60_000 });
  if (!hasBox(boxes, name, provider))
    await progress.step(`prepare ${source.name}, once for all clusters`, (inner) =>
      withScratchMachine(work, async () => {
        await writeVagrantProject(work, id, preparation);
        await prepare(work, name, preparation, inner, signal);
      }),
    );
  return { name };
}

async function writeVagrantProject(
  work: string,
  id: string,
  { platform, provider, source, emulated }: Preparation,
): Promise<void> {
  await makeFolder(join(work, 'nodes', 'base'));
  const own = platform.image?.own;
  if (own !== undefined) await copyOwnPackages(own, join(work, ownPackagesFolder));
  const machine = vagrantfile({
    lab: `lab-${id}`,
    topology: oneMachine,
    platform: platform.parent ?? platform,
    provider,
    box: source,
    options: {
      accelerator: emulated ? 'tcg' : 'kvm',
      consoleDirectory: join(work, 'nodes'),
      lastLines: provisioners(provider, own !== undefined),
    },
  });
  await writeFile(join(work, 'Vagrantfile'), machine);
  for (const [name, text] of Object.entries(preparationScripts(platform, hostArch(), emulated)))
    await writeFile(join(work, `${name}.sh`), text);
  // vagrant-libvirt calls these programs to clean the disk. prove.sh does that already, so stub them to avoid
  // needing libguestfs.
  for (const name of ['virt-sysprep', 'virt-sparsify'])
    await writeFile(join(work, name), '#!/bin/sh\n', { mode: 0o755 });
}

async function prepare(
  cwd: string,
  name: string,
  { provider, packages }: Preparation,
  progress: Progress,
  signal: AbortSignal,
): Promise<void> {
  const { LAB_MIRROR: mirror = packages?.mirror, LAB_CLOUD_IMAGE: cloudImage = packages?.cloudImage } =
    process.env;
  const env = {
    ...sourceVariables({ ...packages, mirror, cloudImage }, process.cwd()),
    // Puts the stubs first in PATH. This uses `.`, because the folder's absolute path may contain a colon.
    ...(provider === 'libvirt' ? { PATH: `.${delimiter}${process.env['PATH'] ?? ''}` } : {}),
  };
  const steps = {
    'start it, and install the packages of all stacks': `up --provider=${provider}`,
    'reboot, and check kernel modules, NICs and console': 'reload --provision-with prove',
    'shut it down': 'halt',
    'pack the box': 'package base --output prepared.box',
    'add it to Vagrant': `box add --name ${name} prepared.box`,
  };
  for (const [title, command] of Object.entries(steps))
    await progress.step(title, async (inner) => {
      const notes: string[] = [];
      const note = (text: string): void => {
        notes.push(text);
        inner.note(text);
      };
      const recording: Progress = { step: (...given) => inner.step(...given), note };
      await vagrant(command.split(' '), { cwd, progress: recording, signal, timeoutMs, env }).catch(
        (error: unknown) => {
          // If a script fails, Vagrant's error does not include its output, so quote the last lines.
          if (!(error instanceof HostError) || !error.message.includes('non-zero exit status')) throw error;
          throw new HostError(
            `the box could not be prepared:\n${notes.slice(-8).join('\n')}`,
            "check that machines can reach Debian's packages, or name another box under boxes: in lab.yaml",
            error,
          );
        },
      );
    });
}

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
  // Leave the box's NIC naming alone, or Vagrant could not reach it. The serial console is last so that
  // programs write to it.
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
    // Optional commands are appended here. A separate placeholder would leave an empty line, which changes
    // every box's hash.
    packages: [packages.map(shellQuote).join(' '), ...installUserPackages].join('\n'),
    quietSystem: [quietSystem(), ...disabled].join('\n'),
  };
  return {
    prepare: guestProgram(new URL('prepare-box.sh', import.meta.url), values),
    prove: guestProgram(new URL('prove-box.sh', import.meta.url), values),
  };
}
