/** A small virtual machine: Linux, busybox, e2fsck, and a web server in Perl. */

import { guestCommands, guestProgram } from '../../../lab/util/programs/guest-program.ts';

export interface Guest {
  /** Disk of the virtual machine, a file on the node. */
  image: string;
  sizeMib: number;
  /** With prefix length, e.g. 192.168.33.20/24. */
  address: string;
  port: number;
  /** The URL path that accepts uploads. */
  uploads: string;
}

/** The document root inside the virtual machine. */
export const guestWebRoot = '/srv/www';
/** The page with the result of the file system check of the last boot. */
export const fsckReportPage = '/boot';

/**
 * Returns the script that init runs first, while the root file system is still read-only, so that e2fsck may
 * repair it. -f checks the whole file system, not only the journal. e2fsck exits with 2 if a reboot is
 * needed, and 4 or more for manual repair (e2fsck(8)).
 */
export function guestBoot(): string {
  return program('guest-boot.sh', { report: `${guestWebRoot}${fsckReportPage}` });
}

/** Returns the script that brings up the network. The web server calls it after opening its port. */
export function guestNetwork({ address }: Pick<Guest, 'address'>): string {
  return program('guest-network.sh', { address });
}

export function guestShutdown(): string {
  return program('guest-shutdown.sh');
}

/**
 * Returns a single-process web server, in Perl because the node that builds the disk has Perl. Arguments:
 * port, document root, upload path, and the program that brings up the network. The server runs that program
 * once it listens, because requests that arrive while the machine boots would only slow down the boot.
 *
 * PUT stores a whole file, or with Content-Range (RFC 9110, 14.5) the bytes of that range. It answers after
 * syncing the file and, if the file is new, its folder. Pending requests share one sync. A file that is
 * written in ranges grows by 64 KiB of zeroes at a time: fdatasync (system call 75 of x86-64) then writes the
 * changed blocks and leaves the journal alone. GET takes a range as well (206). The server prints
 * `vm: serving` when the network is up.
 */
export function guestServer(): string {
  return program('guest-server.pl');
}

function program(file: string, values?: Record<string, string>): string {
  return guestProgram(new URL(file, import.meta.url), values);
}

/**
 * Returns the inittab for busybox. Ctrl-Alt-Del powers the virtual machine off; the node sends it to stop the
 * machine.
 */
export function guestInittab({ port, uploads }: Pick<Guest, 'port' | 'uploads'>): string {
  return `::sysinit:/etc/boot
::respawn:/usr/bin/perl /srv/server ${port} ${guestWebRoot} ${uploads} /etc/network
::ctrlaltdel:/bin/poweroff
::shutdown:/etc/shutdown
`;
}

/**
 * Returns the commands that create the disk on a node.
 * @param sources the folder with the guest's own files on that node
 */
export function guestDisk({ image, sizeMib, uploads }: Guest, sources: string): string[] {
  const folder = image.slice(0, image.lastIndexOf('/'));
  const pages = `${guestWebRoot.slice(1)}${uploads}`;
  const values = { image, sizeMib, folder, pages, sources };
  return guestCommands(new URL('guest-disk.sh', import.meta.url), values);
}
