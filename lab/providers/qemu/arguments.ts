import { createHash } from 'node:crypto';
import { basename } from 'node:path';
import { z } from 'zod';
import { fencePort } from '../../machines/fabric/fencing.ts';
import { commandPort } from '../../machines/commands/protocol.ts';
import type { Node, Topology } from '../../machines/topology.ts';
import { savedState, socketNetdev } from '../../machines/host/qemu-versions.ts';
import type { LabTime } from '../../provider.ts';
import { errorLogArguments } from './error-log.ts';
import type { MachineSockets } from './paths.ts';
import { ChosenHardware } from './virtual-time/hardware.ts';
import { gatePlugin } from './virtual-time/plugin.ts';

export const RealTimeAccelerator = z.strictObject({
  name: z.enum(['kvm', 'tcg']),
  /** Only for tcg: one host thread for each virtual processor, or one for all. */
  threads: z.enum(['multi', 'single']),
  gateVersion: z.undefined().optional(),
});
export type RealTimeAccelerator = z.infer<typeof RealTimeAccelerator>;

const VirtualTimeAccelerator = RealTimeAccelerator.extend({
  /** The QEMU plugin API version for the "gate", the plugin that controls the guest's clock. */
  gateVersion: z.number(),
  ...ChosenHardware.shape,
});

export const Accelerator = z.union([RealTimeAccelerator, VirtualTimeAccelerator]);
export type Accelerator = z.infer<typeof Accelerator>;

export function timeKindOf({ gateVersion }: Accelerator): LabTime {
  return gateVersion === undefined ? 'real' : 'virtual';
}

/** Returns the accelerator's name in records. Results of different accelerators are never compared. */
export function acceleratorName({ name, gateVersion }: Accelerator): string {
  return gateVersion === undefined ? name : 'virtual';
}

/** The virtual hardware of a machine. A saved state can be loaded only into identical hardware. */
export interface Hardware {
  memoryMib: number;
  cpus: number;
  /** Number of cluster NICs, not counting the provider's eth0. */
  nics: number;
  /** Whether it has a second serial port, in addition to the console. */
  secondSerial: boolean;
}

export function hardwareOf(node: Node, { serialLines = [] }: Pick<Topology, 'serialLines'>): Hardware {
  return {
    memoryMib: node.memoryMib,
    cpus: node.cpus,
    nics: node.nics.length,
    secondSerial: serialLines.some(({ between }) => between.includes(node.name)),
  };
}

/**
 * MAC address of eth0 in every machine. It can be the same, because each machine has its own user-mode
 * network.
 */
const managementMac = '52:54:00:00:00:01';

export interface MachineSpec {
  name: string;
  hardware: Hardware;
  accelerator: Accelerator;
  files: MachineSockets & Record<'kernel' | 'initrd' | 'disk' | 'console' | 'saved', string>;
  nicMacs: readonly string[];
  /** Socket of the fabric for each cluster NIC. A base machine has none, so its NICs are not connected. */
  nicSockets: readonly string[];
  /** Socket of the fabric for the null-modem cable on the second serial port. Not set for a base machine. */
  serialSocket?: string;
  /** Socket of the fabric through which lab runs commands in the guest. */
  commandSocket: string;
  /**
   * Socket of the fabric for the fencing requests of a server. On other machines, the channel is not
   * connected.
   */
  fenceSocket?: string;
  /** Only in virtual time: the socket of the fabric that schedules the machine. */
  gateSocket?: string;
  /** Only in virtual time: the date that the machine's clock shows at power-on, e.g. 2035-01-01T00:00:00. */
  date?: string | undefined;
  /** Loads a saved state instead of booting. The file name is passed to QEMU in an environment variable. */
  loadsState?: boolean;
}

/** Kernel command line of every guest, without the location of the root file system. */
export const kernelArguments = [
  'rw',
  'console=ttyS0',
  'net.ifnames=0',
  'biosdevname=0',
  'quiet',
  'panic=10',
  'mitigations=off',
  'fsck.mode=skip',
  'systemd.show_status=0',
  'init_on_alloc=0',
  'apparmor=0',
  // Without AppArmor the kernel would start SELinux, which has no policy here.
  'selinux=0',
  'audit=0',
  'cryptomgr.notests',
  'rodata=off',
];

export const cpuModels = {
  // AMX is disabled, because User-Mode Linux from before October 2024 has no room for the AMX registers and
  // crashes.
  kvm: 'host,-amx-tile,-amx-int8,-amx-bf16',
  // Not `max`: its newer instructions are slower to emulate than the fallback code in programs.
  tcg: 'qemu64',
  // -cx16: in QEMU 7.2, cmpxchg16b leaves garbage in the flags. In virtual time, an interrupt can arrive at
  // that moment and crash the kernel. +rdrand: without rdrand, which `-seed` makes repeatable, a booting
  // kernel spins until it has gathered entropy.
  virtual: 'qemu64,-cx16,+rdrand',
} as const;

/** Blacklisted in the guests: drivers for QEMU devices that no cluster uses. */
const unusedModules = [
  ...['ata_generic', 'ata_piix', 'button', 'ccp', 'evdev', 'floppy', 'i2c_piix4'],
  ...['kvm', 'kvm_amd', 'kvm_intel', 'pcspkr', 'psmouse', 'serio_raw'],
];

/**
 * Under emulation only. QEMU keeps translated code by virtual address: with address space randomisation every
 * exec of a program is translated again, which makes shell scripts about four times slower (fork and exec of
 * /bin/true: 45 ms against 11 ms, measured with QEMU 7.2).
 */
const emulatedKernelArguments = ['norandmaps', 'transparent_hugepage=never'];

const virtualKernelArguments = [
  // Without these two, the kernel treats a clock that is derived from the instruction count as unreliable.
  ...['tsc=reliable', 'nowatchdog'],
  // The remaining arguments shorten the boot. These two skip the busy waits that calibrate and test timers;
  // the TSC runs at 1 GHz.
  ...['tsc_early_khz=1000000', 'no_timer_check'],
  // Use the HPET, which reports its frequency. The APIC timer is calibrated in a loop of `pause`
  // instructions, each of which makes QEMU exit the guest.
  'noapictimer',
  'initcall_blacklist=hpet_late_init,hpet_init,init_acpi_pm_clocksource',
  // Do not route device interrupts with QEMU's ACPI tables; that takes 80 million instructions.
  'acpi=noirq',
  'initcall_blacklist=init_blk_tracer,trace_eval_init,tracer_init_tracefs,slab_sysfs_init,blake2s_mod_init',
  // Disable the sandboxing of services, and do not create loop devices in advance.
  ...['lsm=capability', 'SYSTEMD_SECCOMP=0', 'loop.max_loop=0'],
  // Disable statistics and hardening, which account for a tenth of the time to start a program.
  ...['psi=0', 'cgroup.memory=nokmem,nosocket', 'randomize_kstack_offset=off', 'hardened_usercopy=off'],
];

/**
 * The command line of one machine. Pure; every path is its own argument and commas in it are doubled (QEMU's
 * escaping).
 */
export function qemuArguments(spec: MachineSpec): string[] {
  const { hardware, accelerator, files, nicMacs } = spec;
  const isVirtual = accelerator.gateVersion !== undefined;
  const accel =
    accelerator.name === 'kvm' ? 'kvm' : `tcg,thread=${isVirtual ? 'single' : accelerator.threads}`;
  // With ioeventfd, another thread would handle the guest's device requests, at a time that depends on the
  // host's scheduler.
  const virtioOptions = isVirtual ? ',ioeventfd=off' : '';
  const nicOptions = isVirtual ? ',ioeventfd=off,tx=bh' : '';
  const append = [
    'root=/dev/vda',
    ...kernelArguments,
    `modprobe.blacklist=${unusedModules.join(',')}`,
    ...(accelerator.name === 'tcg' ? emulatedKernelArguments : []),
    ...(isVirtual ? virtualKernelArguments : []),
  ].join(' ');
  const args = [
    ...['-name', `guest=${spec.name}`],
    ...['-machine', 'pc,usb=off,vmport=off', '-accel', accel],
    ...['-cpu', cpuModels[isVirtual ? 'virtual' : accelerator.name]],
    ...['-smp', isVirtual ? '1' : String(hardware.cpus), '-m', String(hardware.memoryMib)],
    ...['-nodefaults', '-no-user-config', '-display', 'none', '-vga', 'none'],
    // Keep QEMU running when the guest powers off, so that a shutdown is not mistaken for a crash of QEMU.
    '-no-shutdown',
    ...['-kernel', files.kernel, '-initrd', files.initrd, '-append', append],
    ...[
      '-blockdev',
      `driver=file,node-name=file0,filename=${escapeCommas(files.disk)},cache.direct=off,cache.no-flush=on`,
    ],
    ...['-blockdev', 'driver=qcow2,node-name=disk0,file=file0,discard=unmap,cache.no-flush=on'],
    ...['-device', `virtio-blk-pci,drive=disk0${virtioOptions}`],
    ...[
      '-netdev',
      'user,id=management,restrict=on,net=10.0.2.0/24,ipv6=off,hostfwd=tcp:127.0.0.1:0-10.0.2.15:22',
    ],
    ...['-device', `virtio-net-pci,id=eth0,netdev=management,mac=${managementMac},romfile=${nicOptions}`],
  ];
  nicMacs.forEach((mac, index) => {
    const id = `eth${index + 1}`;
    const socket = spec.nicSockets[index];
    if (socket !== undefined) args.push('-netdev', socketNetdev(`net-${id}`, escapeCommas(socket)));
    else args.push('-netdev', `hubport,id=net-${id},hubid=${index + 1}`);
    args.push('-device', `virtio-net-pci,id=${id},netdev=net-${id},mac=${mac},romfile=${nicOptions}`);
  });
  args.push(
    ...['-chardev', `file,id=console,path=${escapeCommas(files.console)},append=on`],
    ...['-serial', 'chardev:console'],
    ...(hardware.secondSerial
      ? ['-chardev', fabricChardev('cable', spec.serialSocket), '-serial', 'chardev:cable']
      : []),
    ...['-chardev', `socket,id=qmp,path=${escapeCommas(files.qmp)},server=on,wait=off`],
    // Not -mon, which QEMU 11.1 deprecates.
    ...['-qmp', 'chardev:qmp'],
    ...['-chardev', `socket,id=switch,path=${escapeCommas(files.switchQmp)},server=on,wait=off`],
    ...['-qmp', 'chardev:switch'],
    ...['-device', `virtio-serial-pci,id=channels,max_ports=3${virtioOptions}`],
    ...['-chardev', fabricChardev('commands', spec.commandSocket)],
    ...['-device', `virtserialport,bus=channels.0,nr=2,chardev=commands,name=${commandPort}`],
    ...['-chardev', fabricChardev('fence', spec.fenceSocket)],
    ...['-device', `virtserialport,bus=channels.0,nr=1,chardev=fence,name=${fencePort}`],
    ...(isVirtual
      ? virtualTimeArgs(spec, accelerator)
      : ['-device', 'virtio-rng-pci', '-device', 'vmgenid,guid=auto']),
    ...errorLogArguments(files),
    ...['-pidfile', files.pidFile, '-daemonize'],
  );
  if (spec.loadsState === true) args.push('-incoming', savedState.loadFrom);
  return args;
}

/**
 * Returns the fabric's settings for a machine in virtual time: the sockets of its clock plugin, NICs and
 * serial ports.
 */
export function gateOf(spec: MachineSpec, node: string): { node: string; socket: string; lines: string[] } {
  return {
    node,
    socket: basename(spec.gateSocket ?? ''),
    lines: portsOf(spec).map(({ socket }) => basename(socket)),
  };
}

function portsOf(spec: MachineSpec): { argument: string; socket: string }[] {
  const { nicSockets, commandSocket, fenceSocket, serialSocket } = spec;
  return [
    ...nicSockets.map((socket, index) => ({ argument: `nic=net-eth${index + 1}`, socket })),
    { argument: 'channel=commands', socket: commandSocket },
    ...(fenceSocket === undefined ? [] : [{ argument: 'channel=fence', socket: fenceSocket }]),
    ...(serialSocket === undefined ? [] : [{ argument: 'cable=cable', socket: serialSocket }]),
  ];
}

/**
 * The date of the first boot in virtual time. It is in the future, because systemd resets a clock that
 * predates its build.
 */
export const guestBootDate = '2035-01-01T00:00:00';

/**
 * Returns the arguments for a clock that counts instructions, and for a single permanent thread that handles
 * all disk requests.
 */
export function clockArguments(mips: number): string[] {
  return [
    ...['-icount', `shift=${Math.log2(1000 / mips)},sleep=off,align=off`],
    ...['-object', 'main-loop,id=main-loop,thread-pool-min=1,thread-pool-max=1'],
  ];
}

function virtualTimeArgs(spec: MachineSpec, { mips, flushMs }: ChosenHardware): string[] {
  const { name, gateSocket = '' } = spec;
  const ports = portsOf(spec).map(({ argument }) => argument);
  const pluginOptions = [`socket=${escapeCommas(gateSocket)}`, `flush-ns=${Math.round(flushMs * 1e6)}`];
  const seed = createHash('sha256').update(name).digest().readUInt32BE();
  return [
    ...[...clockArguments(mips), '-seed', String(seed)],
    // Run the RTC on virtual time. The host's clock would make runs unrepeatable.
    ...['-rtc', `base=${spec.date ?? guestBootDate},clock=vm`],
    // Announce the MAC addresses only once after a restore, because repeats are timed by the host's clock.
    // Zero rounds would crash QEMU 7.2.
    ...['-global', 'migration.announce-rounds=1'],
    ...['-plugin', [`file=${gatePlugin}`, ...pluginOptions, ...ports].join(',')],
  ];
}

/**
 * QEMU connects as a client and never reconnects, because the fabric starts before the machine and outlives
 * it.
 */
function fabricChardev(id: string, socket: string | undefined): string {
  return socket === undefined ? `null,id=${id}` : `socket,id=${id},path=${escapeCommas(socket)},server=off`;
}

export function escapeCommas(value: string): string {
  return value.replaceAll(',', ',,');
}

/** A locally administered unicast MAC address that is the same for the same lab, node and NIC. */
export function macAddress(lab: string, node: string, nic: string): string {
  const hash = createHash('sha256').update(`${lab}\0${node}\0${nic}`).digest();
  const bytes = [0x52, 0x54, 0x00, ...hash.subarray(0, 3)];
  return bytes.map((byte) => byte.toString(16).padStart(2, '0')).join(':');
}
