import { expect } from 'chai';
import { edited, filesOf, sound, type Files } from '../../own-clusters/files.ts';
import { auditWithStoredAnswers } from './audit-files.ts';
import { address, grove, ipmi, mountOf } from './grove.ts';

const withVolumeGroup = (device: string, params = 'vgname=shop_data') =>
  grove(
    mountOf(device),
    `primitive vg LVM-activate params ${params} vg_access_mode=system_id`,
    address,
    'group shop vg fs addr',
    ...ipmi,
  );
const onDisk = (device: string) => grove(mountOf(device), address, 'group shop fs addr', ...ipmi);
const exporting = (line: string, files = onDisk('/dev/sdb1')): Files => ({ ...files, exports: `${line}\n` });
const nfs = filesOf('quorum-device');
const onDrbd = (device: string) => edited(nfs, 'crm.txt', '/dev/drbd0', device);
const withSecondDrbd = (version: string): Files => ({
  ...onDrbd('/dev/drbd1'),
  'other.res': (nfs['nfs.res'] ?? '')
    .replace('resource nfs', 'resource other')
    .replace('drbd0', 'drbd1')
    .replace('sdb', 'sdc')
    .replaceAll(':7788', ':7799'),
  'proc/drbd': `version: ${version}`,
});
const bound = (source: string) =>
  grove(
    `primitive bind Filesystem params device=${source} directory=/exports/shop fstype=none options=bind`,
    mountOf('/dev/sdb1'),
    address,
    'group shop fs bind addr',
    ...ipmi,
  );

const cases: Record<string, [Files, ...string[]]> = {
  'the volume group that is activated': [withVolumeGroup('/dev/shop_data/files')],
  'that group in /dev/mapper': [withVolumeGroup('/dev/mapper/shop--data-files', 'vgname=shop-data')],
  'another volume group': [withVolumeGroup('/dev/shop-data/files'), 'wrong-device! crm.txt:1'],
  'a hyphen that is not doubled in /dev/mapper': [
    withVolumeGroup('/dev/mapper/shop-data-files', 'vgname=shop-data'),
    'wrong-device! crm.txt:1',
  ],
  'another logical volume': [
    withVolumeGroup('/dev/shop_data/files', 'vgname=shop_data lvname=logs'),
    'wrong-device! crm.txt:1',
  ],
  'a partition beside the volume group': [withVolumeGroup('/dev/sdb1'), 'wrong-device crm.txt:1'],
  'a UUID above the volume group': [withVolumeGroup('UUID=0a1b')],
  'a volume that nothing activates': [onDisk('/dev/shop/files'), 'wrong-device crm.txt:1'],
  'a partition of a multipath device': [onDisk('/dev/mapper/mpatha-part1')],
  'another volume group in haresources': [
    edited(sound.heartbeat, 'haresources', 'Filesystem::/dev/drbd0', 'LVM::db Filesystem::/dev/data/db'),
    'wrong-device! haresources:1',
  ],
  'a LUN in another volume group': [
    edited(
      edited(filesOf('pacemaker-iscsi'), 'crm.txt', '/dev/drbd0', '/dev/lun/one'),
      'crm.txt',
      'group service',
      'primitive vg LVM params volgrpname=luns\n$& vg',
    ),
    'stale-takeover! san.res:1',
    'wrong-device! crm.txt:7',
    'packaged-bug crm.txt:4',
    'unwatched crm.txt:6',
    'not-checked crm.txt:1',
  ],
  'a disk beside DRBD': [onDrbd('/dev/sdc1'), 'not-replicated! crm.txt:6'],
  'a label above DRBD': [onDrbd('LABEL=nfs')],
  'a DRBD device that no resource has': [
    onDrbd('/dev/drbd5'),
    'wrong-device! crm.txt:6',
    'not-checked crm.txt:6',
  ],
  'a volume that the DRBD resource lacks': [onDrbd('/dev/drbd/by-res/nfs/1'), 'wrong-device! crm.txt:6'],
  'the device of another DRBD resource': [withSecondDrbd('8.4.11'), 'wrong-device! crm.txt:6'],
  'an export beside the mount': [exporting('/srv/shop2 *(rw)'), 'not-replicated! exports:1'],
  'two exports beside the mount': [
    exporting('/home *(rw)\n/srv/shop2 *(rw)'),
    'not-replicated! exports:1',
    'not-replicated! exports:2',
  ],
  'one export on the mount, and one beside it': [
    exporting('/srv/shop/a *(rw)\n/scratch *(rw)'),
    'not-replicated exports:2',
    'unmanaged-export exports:1',
  ],
  'an export that fstab mounts from elsewhere': [
    { ...exporting('/gl/a *(rw)'), 'etc/fstab': 'localhost:/vol /gl glusterfs _netdev 0 0\n' },
    'not-replicated exports:1',
  ],
  'an export that fstab has on a local disk': [
    {
      ...exporting('/home *(rw)'),
      'etc/fstab': '/dev/sda1 / ext4 defaults\n/dev/sda2 /home ext4 defaults\n',
    },
    'not-replicated! exports:1',
  ],
  'an export that a script links to the mount': [
    { ...exporting('/export *(rw)'), 'usr/local/bin/prepare': '#!/bin/sh\nln -s /srv/shop/a /export\n' },
    'not-replicated exports:1',
  ],
  'a database beside its mount': [
    grove(
      'primitive db mysql params datadir=/var/lib/mysql op monitor interval=20s',
      mountOf('/dev/sdb1'),
      address,
      'group shop fs db addr',
      ...ipmi,
    ),
    'not-replicated! crm.txt:1',
  ],
  'an export above the mount': [exporting('/srv *(rw)'), 'not-replicated! exports:1'],
  'an export above the mount, with crossmnt': [exporting('/srv *(rw,crossmnt)')],
  'an export without any mount': [
    exporting('/srv *(rw)', grove(address, ...ipmi)),
    'not-replicated exports:1',
    'not-checked exports:1',
  ],
  'a bind mount from the disk': [bound('/srv/shop/a')],
  'an export on a bind mount from a local folder': [
    exporting('/exports/shop *(rw)', bound('/srv/local')),
    'not-replicated! crm.txt:1',
    'unmanaged-export exports:1',
  ],
  'a bind mount from a local folder': [bound('/srv/local'), 'not-replicated crm.txt:1'],
};

describe("the path of a service's data", function () {
  const { auditOf, verdictsOf } = auditWithStoredAnswers(this, 'data');

  for (const [name, [files, ...expected]] of Object.entries(cases))
    it(`has ${expected.join(', ') || 'no problem'} with ${name}`, async () => {
      expect(await verdictsOf(files)).to.deep.equal(expected);
    });

  const rowsOf = async (files: Files) =>
    (await auditOf(files)).understood.flatMap(([label, text]) => (label === 'data' ? text : []));

  it('is in the summary, once for each disk', async () => {
    expect(await rowsOf(filesOf('two-services'))).to.deep.equal([
      '/srv/orders/data > /srv/orders > /dev/drbd1 > DRBD orders',
      '/srv/web > /dev/drbd0 > DRBD web',
    ]);
    expect(await rowsOf(exporting('/exports/shop *(rw)', bound('/srv/shop/a')))).to.deep.equal([
      '/exports/shop > /srv/shop/a > /srv/shop > /dev/sdb1 > a shared disk (assumed)',
    ]);
  });

  it('leads from a cloned mount to the DRBD resource that the clone is tied to', async () => {
    const files = grove(
      'primitive disk ocf:linbit:drbd params drbd_resource=pool',
      'ms disks disk meta master-max=2 notify=true',
      'primitive vg LVM-activate params vgname=pool vg_access_mode=lvmlockd activation_mode=shared',
      'primitive fs Filesystem params device=/dev/pool/files directory=/srv/shop fstype=gfs2',
      'clone vgs vg',
      'clone mounts fs',
      'colocation vgs-on-disks inf: vgs disks:Master',
      'colocation mounts-on-vgs inf: mounts vgs',
      ...ipmi,
    );
    expect(await rowsOf(files)).to.deep.equal([
      '/srv/shop > /dev/pool/files > the volume group pool > DRBD pool (assumed)',
    ]);
  });

  it('promises no takeover if it is broken', async () => {
    expect((await auditOf(withVolumeGroup('/dev/shop-data/files'))).consequences).to.deep.equal([
      ['any', 'unknown, because not everything starts; see wrong-device'],
    ]);
  });

  it('is taken on trust where the files end', async () => {
    const { findings } = await auditOf(withVolumeGroup('/dev/shop_data/files'));
    expect(findings.flatMap(({ id, message }) => (id === 'taken-on-trust' ? message : []))).to.deep.equal([
      'Fencing with off-ash, off-yew works, and hits the right server.',
      'The data of the volume group shop_data is on a disk that all servers share.',
      'All servers run with these same files.',
    ]);
  });
});
