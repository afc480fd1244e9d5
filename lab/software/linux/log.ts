import type { EventKind } from '../../results/events/event-kinds.ts';
import type { MonitorEvent } from '../../stack.ts';
import { eventIn, type Meanings, type Wording } from '../wording.ts';
import { syslogLine } from '../syslog.ts';
import { drbdKernelMeanings } from '../drbd/log.ts';
import { nfsKernelMeanings } from '../nfs/log.ts';
import { iscsiKernelMeanings } from '../iscsi/log.ts';

/** Maps kernel messages to events. A volume of LVM or multipath has a name such as dm-3. */
const meanings: Meanings = [
  { pattern: /^EXT4-fs \((?<subject>[^)]+)\): mounted filesystem\b/, kind: 'mounted' },
  { pattern: /^EXT4-fs \((?<subject>[^)]+)\): unmounting filesystem\b/, kind: 'unmounted' },
  { pattern: /^XFS \((?<subject>[^)]+)\): Ending (?:clean mount|recovery)\b/, kind: 'mounted' },
  { pattern: /^XFS \((?<subject>[^)]+)\): Unmounting Filesystem\b/, kind: 'unmounted' },
  ...drbdKernelMeanings,
  ...nfsKernelMeanings,
  ...iscsiKernelMeanings,
  { pattern: /^\S+: \(slave (?<subject>\S+)\): link status definitely down/, kind: 'slave-down' },
  { pattern: /^\S+: \(slave (?<subject>\S+)\): link status definitely up/, kind: 'slave-up' },
  { pattern: /: link status definitely down for interface (?<subject>[^\s,]+)/, kind: 'slave-down' },
  { pattern: /: link status definitely up for interface (?<subject>[^\s,]+)/, kind: 'slave-up' },
  {
    pattern: /\b(?:error|BUG|Oops|panic|blocked for more than|^drbd_khelper|I\/O error|split-brain)\b/i,
    kind: 'log',
  },
];

/** Parses a line of /var/log/kern.log. */
export function parseKernelLine(line: string): MonitorEvent<EventKind> | undefined {
  const parsed = syslogLine(line);
  if (parsed?.tag !== 'kernel') return undefined;
  const text = parsed.text.replace(/^\[ *\d+\.\d+\] +/, '').trimEnd();
  if (isKernelCrash(text)) return { source: 'kernel', kind: 'kernel-crashed', text, guestMs: parsed.guestMs };
  return eventIn({ text, guestMs: parsed.guestMs }, 'kernel', meanings);
}

/**
 * Returns true for the line with which Linux reports an oops or a panic. A crash triggered through sysrq does
 * not count.
 */
export function isKernelCrash(line: string): boolean {
  return /^(?:BUG: |Oops: |kernel BUG at |general protection fault|Kernel panic - (?!not syncing: sysrq ))/.test(
    line,
  );
}

/** The kernel, systemd, and the programs that every server runs. */
export const linuxWording = {
  labels: {
    'manager-begun': [
      /^systemd: Started (?<resource>heartbeat|keepalived|pacemaker)\.service/,
      // Some distributions log only the description of a unit.
      /^systemd: Started (?:Pacemaker High Availability|Keepalive Daemon|LVS and VRRP High Availability)/,
    ],
    'unit-stopped': /^systemd: Stopped (?!systemd-|lab-(?!records))(?<value>[^\s@]+)\.service/,
    'fs-stopped':
      /^(?:EXT4-fs|XFS) \((?<resource>[\w-]+)\): .*(?:Remounting filesystem read-only|Shutting down filesystem|Filesystem has been shut down)/,
    'fs-errors':
      /^(?:EXT4-fs|XFS) (?:error )?\((?:device )?(?<resource>[\w-]+)\)(?:(?<=error \(.*)|.*(?:with errors|[Cc]orrupt))/,
  },
  topics: { 'file-systems': /^(?:EXT4|XFS)/ },
  trouble: [
    /Scheduled restart|unmet condition|ordering cycle|repeated too quickly/,
    // Shared disks: SCSI reservations, multipath, and ext4's protection against a second mount.
    /reservation conflict|remaining active paths: 0|already active on another node|MMP interval .* please wait/,
  ],
  noise: [
    // Programs that have nothing to do with the cluster, and what every boot logs.
    /^(?:chronyd|rsyslogd|sshd|cron|dbus-daemon|systemd-\w+|\(udev-worker\)|lab-\w+)\b|systemd-ssh-generator|pam_unix/,
    /^(?:Kernel )?command line:|^(?:acpi|pci|tsc|x86|audit|clocksource|Modules linked)|module verification/,
    /^systemd: (?:systemd-|getty|first-boot|\S*gss).*unmet condition|\(Condition(?!Path|File)|\(Condition\w+=!?\/(?:sys|proc)\//,
    /hung_task_timeout|callbacks suppressed|Failed to parse PID from file|Failed to initialize RDMA|rejected by filter config/,
    // DRBD 8.4 provokes this warning whenever it suspends writes.
    /Voluntary context switch within RCU|rcu_note_context_switch/,
  ],
} satisfies Wording;

/** Returns the unit whose failure systemd reports with this line. */
export const failedUnitIn = (text: string): string | undefined =>
  /^systemd: (\S+)\.service: Failed with result/.exec(text)?.[1];

/** Returns the lines with which the output of a console shows a crash, and ends with a halt. */
export function crashAndHaltIn(printed: string): Record<'crash' | 'halt', string | undefined> {
  const lines = printed
    .trim()
    .split('\n')
    .map((line) => line.replace(/^.*?\[ *\d+\.\d+\] +/, '').trim());
  const halt = lines.slice(-1).find((line) => /^reboot: (?:System halted|Power down)$/.test(line));
  return { crash: lines.find(isKernelCrash), halt };
}

/**
 * Returns what a kernel has printed when it was reset by its watchdog, through sysrq, or by `reboot -f` (as
 * after a failed stop of heartbeat).
 */
export function resetIn(printed: string): { message: string; isReboot: boolean } | undefined {
  const message = /softdog: Initiating system reboot|sysrq: Resetting|reboot: Restarting system/.exec(
    printed,
  )?.[0];
  return message === undefined ? undefined : { message, isReboot: message.startsWith('reboot') };
}
