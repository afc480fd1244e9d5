/**
 * User-Mode Linux as the hypervisor of a node: a unit that runs a virtual machine, and a heartbeat resource
 * that controls the unit.
 */

import { guestProgram } from '../../../lab/util/programs/guest-program.ts';
import type { EventKind } from '../../../lab/results/events/event-kinds.ts';
import type { MonitorEvent } from '../../../lab/stack.ts';
import { eventIn, type Meanings } from '../../../lab/software/wording.ts';
import { syslogLine } from '../../../lab/software/syslog.ts';

export interface VmHost {
  name: string;
  image: string;
  memoryMib: number;
  /** The IP address of the virtual machine, without prefix length. */
  address: string;
  port: number;
  /** `nic` connects the node to the clients; `tap` connects it to the virtual machine. */
  nic: string;
  tap: string;
  /**
   * The time limits for the shutdown, after which the virtual machine is killed, and for the start, after
   * which the resource fails.
   */
  stopSeconds: number;
  startSeconds: number;
}

/** The syslog tag and the log file for the virtual machine's console output. */
const consoleTag = 'vm-console';
export const consoleLog = '/var/log/vm-console.log';

/** The rsyslog rule that writes the console to its own file, and to no other log. */
export const consoleLogging = `:programname, isequal, "${consoleTag}" -${consoleLog}\n& stop\n`;

/**
 * Returns the unit of the virtual machine. It is not enabled, because heartbeat starts it. The guest's memory
 * is a file in TMPDIR. `setarch -R` turns off address space randomisation, which would make that file larger
 * than the guest's memory. `ubd0s` opens the disk with O_SYNC. The ubd driver of Linux 6.1 drops flushes, so
 * a power cut would otherwise lose synced data.
 */
export function vmUnit(vm: VmHost): string {
  const { name, image, memoryMib, tap, stopSeconds } = vm;
  return `[Unit]
Description=Virtual machine ${name}
# Heartbeat alone starts and stops it, also when the node shuts down. No order between the two: while heartbeat is being stopped,
# its script would wait for this job, and this job for heartbeat.
DefaultDependencies=no

[Service]
Environment=TMPDIR=/dev/shm
RuntimeDirectory=vm
ExecStart=/usr/bin/setarch -R /usr/bin/linux.uml umid=${name} uml_dir=/run/vm/ mem=${memoryMib}M \\
  ubd0s=${image} root=/dev/ubda ro rootfstype=ext4 con0=null,fd:1 con=null ssl=null \\
  vec0:transport=tap,ifname=${tap},mac=02:00:00:00:00:20
ExecStop=/usr/local/sbin/vm-shutdown ${name}
TimeoutStopSec=${stopSeconds}
KillSignal=SIGKILL
SyslogIdentifier=${consoleTag}
StandardInput=null
`;
}

/**
 * Returns a program that sends Ctrl-Alt-Del through the management console of User-Mode Linux
 * (arch/um/drivers/mconsole.h: magic, version, length, text), and waits until the process has exited. The
 * unit's TimeoutStopSec limits the wait.
 */
export function vmShutdownProgram(): string {
  return guestProgram(new URL('vm-shutdown.pl', import.meta.url));
}

/**
 * Returns /etc/ha.d/resource.d/vm, which haresources calls as vm::NAME. It adds a route to the virtual
 * machine, enables proxy ARP and announces the address. Proxy ARP answers only for this address, because no
 * other address of the subnet is routed over another interface. `start` returns when the web server of the
 * virtual machine answers.
 */
export function vmResourceScript(vm: VmHost): string {
  return guestProgram(new URL('vm-resource.sh', import.meta.url), { ...vm });
}

/**
 * Maps console lines to events: kernel messages (Linux 6.1), and the `vm: ` lines that the guest's scripts
 * print.
 */
const meanings: Meanings = [
  // User-Mode Linux prints this line first. The kernel's messages follow once it has a console.
  { pattern: /^Core dump limits/, kind: 'vm-started' },
  { pattern: /^EXT4-fs \(ubda\): recovery complete/, kind: 'vm-journal-replayed' },
  { pattern: /^vm: Linux \S+ is up/, kind: 'vm-up' },
  { pattern: /^vm: fsck ended with status \d+/, kind: 'vm-checked' },
  { pattern: /^vm: serving$/, kind: 'vm-serving' },
  { pattern: /^vm: shutting down$/, kind: 'vm-stopping' },
  { pattern: /^vm: root is read-only$/, kind: 'vm-stopped' },
  { pattern: /^(?:vm: |Kernel panic)/, kind: 'log' },
  { pattern: /\b(?:EXT4-fs error|I\/O error|BUG|Oops|hung task)\b/, kind: 'log' },
];

/**
 * Parses a line of the console log. Kernel boot messages give an event only if they mark a boot step or an
 * error.
 */
export function parseConsoleLine(line: string): MonitorEvent<EventKind> | undefined {
  const parsed = syslogLine(line);
  if (parsed?.tag !== consoleTag) return undefined;
  return eventIn({ ...parsed, text: parsed.text.trimEnd() }, 'console', meanings);
}
