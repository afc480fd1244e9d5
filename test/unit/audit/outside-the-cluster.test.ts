import { expect } from 'chai';
import { edited, filesOf, sound, type Files } from '../../own-clusters/files.ts';
import { plannedTwin, refusalOf } from '../provisioners/twin/planned-twin.ts';
import { auditWithStoredAnswers } from './audit-files.ts';
import { address, grove, ipmi, mountOf } from './grove.ts';

const wwid = (n: number): string => `6${String(n).padStart(31, '0')}`;
const lun = (n: number): string => `/dev/disk/by-id/wwn-0x${wwid(n)}`;
const onDisk = (device: string, fencing = ipmi): Files =>
  grove(...fencing, mountOf(device), address, 'group shop fs addr');
const shared = onDisk(lun(1));
const onDrbd = filesOf('quorum-device');
const withFstab = (files: Files, line: string): Files => ({
  ...files,
  'etc/fstab': `/dev/vda1 / ext4 defaults\n${line}\n`,
});
const withSetup = (files: Files, ...commands: string[]): Files => ({
  ...files,
  'prepare.sh': `#!/bin/sh\n${commands.join('\n')}\n`,
});
const reserving = (devices: string): string[] => [
  `primitive keys stonith:fence_scsi params ${devices} pcmk_host_list="ash yew" meta provides=unfencing`,
];

const exports = '/var/lib/mysql/files *(rw,sync)\n';
const withoutNfs = { ...edited(sound.heartbeat, 'haresources', 'mysqld backup ', ''), exports };
const withScript = edited(withoutNfs, 'haresources', 'ext3', '$& files');
const ownNfsScript = {
  ...withScript,
  'etc/ha.d/resource.d/files': '#!/bin/sh\n/etc/init.d/nfs-kernel-server "$1"\n',
};

/** The files, followed by the findings that are no notes. */
const cases: Record<string, [Files, ...string[]]> = {
  'a shared disk in fstab': [
    withFstab(shared, `${lun(1)} /srv/shop ext4 nofail 0 0`),
    'starts-at-boot! etc/fstab:2',
  ],
  'that disk by another name, on another folder': [
    withFstab(shared, `/dev/mapper/3${wwid(1)} /mnt ext4`),
    'starts-at-boot! etc/fstab:2',
  ],
  'that disk with noauto': [withFstab(shared, `${lun(1)} /srv/shop ext4 noatime,noauto`)],
  'that disk with an automount': [
    withFstab(shared, `${lun(1)} /srv/shop ext4 noauto,x-systemd.automount`),
    'starts-at-boot! etc/fstab:2',
  ],
  'an unknown device on the folder of the cluster': [
    withFstab(shared, 'UUID=0a1b /srv/shop/ ext4 defaults'),
    'not-checked etc/fstab:2',
  ],
  'a line that a script adds to fstab': [
    withSetup(shared, `DISK=${lun(1)}`, 'echo "$DISK /srv/shop ext4 defaults" | sudo tee -a /etc/fstab'),
    'starts-at-boot! prepare.sh:3',
  ],
  'DRBD in fstab': [
    withFstab(onDrbd, '/dev/drbd/by-res/nfs/0 /srv/nfs ext4 defaults'),
    'starts-at-boot! etc/fstab:2',
  ],
  'DRBD in fstab, with nofail': [
    withFstab(onDrbd, '/dev/drbd0 /srv/nfs ext4 nofail'),
    'starts-at-boot etc/fstab:2',
  ],
  'the backing disk in fstab': [
    withFstab(onDrbd, '/dev/sdb /data ext4 defaults'),
    'starts-at-boot! etc/fstab:2',
  ],

  'an enabled service': [
    withSetup(onDrbd, 'systemctl enable --now pacemaker nfs-server.service'),
    'starts-at-boot prepare.sh:2',
  ],
  'a service that is disabled again': [
    withSetup(onDrbd, 'systemctl enable nfs-server', 'systemctl disable nfs-server'),
  ],
  'chkconfig under heartbeat': [
    withSetup(sound.heartbeat, 'chkconfig --level 35 mariadb on'),
    'starts-at-boot prepare.sh:2',
  ],
  'the link of systemd': [
    { ...sound.pacemaker, 'etc/systemd/system/multi-user.target.wants/postgresql-15.service': '' },
    'starts-at-boot etc/systemd/system/multi-user.target.wants/postgresql-15.service:1',
  ],

  'a reservation of the disk': [
    onDisk(`${lun(1)}-part1`, reserving(`devices=${lun(2)},/dev/disk/by-id/scsi-3${wwid(1)}`)),
  ],
  'a reservation of another disk': [
    onDisk(lun(1), reserving(`devices=${lun(2)}`)),
    'unguarded-disk! crm.txt:1',
  ],
  'a reservation of what may be the disk': [onDisk('/dev/sdb1', reserving(`devices=${lun(2)}`))],
  'a reservation of no disk': [onDisk(lun(1), reserving('')), 'not-checked crm.txt:1'],

  'an export without an NFS server': [withoutNfs, 'unmanaged-export exports:1'],
  'an export beside a script that is missing': [withScript, 'not-checked exports:1'],
  'a script that starts NFS': [ownNfsScript, 'state-stays-behind haresources:1'],
  'a script that starts NFS, whose state moves': [{ ...ownNfsScript, 'var/lib/nfs': '/var/lib/mysql/nfs\n' }],
};

describe('what the servers do outside of the cluster', function () {
  const { tools, findingsOf, verdictsOf } = auditWithStoredAnswers(this, 'outside-the-cluster');

  for (const [name, [files, ...expected]] of Object.entries(cases))
    it(`gives ${expected.join(', ') || 'no finding'} for ${name}`, async () => {
      expect(await verdictsOf(files)).to.deep.equal(expected);
    });

  it('takes no fencing on trust that misses the disk', async () => {
    const trustedAbout = async (reserved: string) => {
      const findings = await findingsOf(onDisk(lun(1), reserving(`devices=${reserved}`)));
      return findings.filter(({ id, message }) => id === 'taken-on-trust' && message.includes('keys')).length;
    };
    expect([
      await trustedAbout(lun(2)),
      await trustedAbout(lun(1)),
      await trustedAbout('/dev/sdb'),
    ]).to.deep.equal([0, 1, 2]);
  });

  it('gets no twin that would hide a serious flaw', async () => {
    const mounting = withFstab(shared, `${lun(1)} /srv/shop ext4 defaults`);
    expect(await refusalOf(plannedTwin(tools, mounting))).to.include('etc/fstab:2: cannot build a twin');
    const fencing = onDisk(lun(1), reserving(`devices=${lun(2)}`));
    expect(await refusalOf(plannedTwin(tools, fencing))).to.include('crm.txt:1: cannot build a twin');
  });

  it('says that the twin does not serve the exports of a script', async () => {
    const findings = await findingsOf(ownNfsScript);
    expect(findings.filter(({ file }) => file === 'exports').map(({ id }) => id)).to.deep.equal(['stand-in']);
  });
});
