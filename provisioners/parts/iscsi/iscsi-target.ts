import { guestProgram } from '../../../lab/util/programs/guest-program.ts';

/** A target of tgt whose LUNs are files. tgt keeps LUN 0 for itself, so the first file is LUN 1. */
export interface FileTarget {
  iqn: string;
  files: readonly string[];
  writeCache: boolean;
}

export const firstLun = 1;

/**
 * Returns targets.conf(5) of tgt. tgt derives SCSI identities from the numbers of the target and the LUNs, so
 * fixed numbers give the same disks on both servers. Without a write cache, tgt calls fdatasync before it
 * confirms a write (usr/bs_rdwr.c).
 */
export function targetConf({ iqn, files, writeCache }: FileTarget): string {
  return [
    'default-driver iscsi',
    `<target ${iqn}>`,
    '    controller_tid 1',
    '    allow-in-use yes',
    `    write-cache ${writeCache ? 'on' : 'off'}`,
    ...files.flatMap((path, n) => [
      `    <backing-store ${path}>`,
      `        lun ${firstLun + n}`,
      '    </backing-store>',
    ]),
    '</target>',
    '',
  ].join('\n');
}

/**
 * Returns a drop-in that fixes two failover problems in the packaged tgt.service (tgt 1.0.85):
 * - tgtd opens its port before the LUNs exist and drops each connection, which costs an initiator its whole
 *   login timeout. The drop-in adds the portal on the service address only once the LUNs exist.
 * - A stop cannot delete a target whose sessions are still closing, and tgtd then ignores SIGTERM until
 *   systemd times out. The drop-in kills tgtd at once. That is safe: confirmed writes are on disk, and
 *   clients resend the rest.
 * @param address the service address, which is up before the target starts
 */
export function targetDropIn(address: string): string {
  return `[Service]
ExecStart=
ExecStart=/usr/sbin/tgtd -f --iscsi portal=127.0.0.1:3260
ExecStartPost=/usr/sbin/tgtadm --lld iscsi --op new --mode portal --param portal=${address}:3260
ExecStop=
KillSignal=SIGKILL
SuccessExitStatus=SIGKILL
`;
}

/**
 * Returns /etc/ha.d/resource.d/iscsi-target, which takes the same arguments as the init script of the iSCSI
 * Enterprise Target. `start` returns when the target listens on the service address, and `stop` when no
 * process has the LUN files open.
 */
export function targetResourceScript(): string {
  return guestProgram(new URL('iscsi-target-resource.sh', import.meta.url));
}

/** Shell command that prints what `targetProblems` reads. */
export const showTarget = 'tgtadm --lld iscsi --op show --mode target';

/**
 * Returns the problems of the first target that tgtadm shows; none if it serves every file as the right LUN.
 */
export function targetProblems(text: string, { iqn, files }: FileTarget): string[] {
  const foundIqn = /^Target \d+: (\S+)$/m.exec(text)?.[1];
  if (foundIqn === undefined) return ['no target'];
  const [head = '', ...luns] = text.split(/^ +LUN: /m);
  const serves = (lun: number, path: string): boolean =>
    luns.some(
      (part) =>
        Number(/^\d+/.exec(part)?.[0]) === lun &&
        /^ +Backing store path: (\/\S+)$/m.exec(part)?.[1] === path &&
        /^ +Online: Yes$/m.test(part),
    );
  return [
    ...(foundIqn === iqn ? [] : [`it is called ${foundIqn}`]),
    ...(/^ +State: ready$/m.test(head) ? [] : ['it is not ready']),
    ...files.flatMap((path, n) => (serves(firstLun + n, path) ? [] : `no LUN ${firstLun + n} from ${path}`)),
  ];
}
