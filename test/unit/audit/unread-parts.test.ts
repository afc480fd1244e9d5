import { expect } from 'chai';
import { edited, type Files } from '../../own-clusters/files.ts';
import { plannedTwin } from '../provisioners/twin/planned-twin.ts';
import { auditWithStoredAnswers } from './audit-files.ts';
import { verdictsAmong } from './findings-in-short.ts';
import { address, corosync, grove, ipmi, mountOf } from './grove.ts';

const replica = {
  'shop.res': `resource shop {
  device /dev/drbd0; disk /dev/sdb1; meta-disk internal;
  disk { fencing resource-only; }
  handlers { fence-peer "/usr/lib/drbd/outdate-peer.sh"; }
  on ash { address 198.51.100.11:7788; }
  on yew { address 198.51.100.12:7788; }
}\n`,
};
const heartbeat = (resources: string, more: Files = {}): Files => ({
  ...replica,
  'ha.cf': 'node ash yew\nbcast eth0 eth1\nauto_failback off\nstonith_host * external/ipmi\n',
  haresources: `ash ${resources} IPaddr::192.0.2.50/24\n`,
  ...more,
});
const initScript = (start: string, head = '') =>
  `#!/bin/sh\n${head}\ncase "$1" in\nstart) ${start} ;;\nstop) umount /srv/shop; drbdadm secondary shop ;;\nesac\n`;
const promoteAndMount = 'drbdadm primary shop && mount -t ext4 /dev/drbd0 /srv/shop';
const mount = 'Filesystem::/dev/drbd0::/srv/shop::ext4';
const web = ['primitive web apache op monitor interval=20s', address];
const setUp = (...lines: string[]): Files => ({
  'setup.sh': [
    'pcs cluster setup grove ash addr=192.0.2.11 addr=198.51.100.11 yew addr=192.0.2.12 addr=198.51.100.12',
    ...lines,
    'pcs stonith create off fence_xvm pcmk_host_map="ash:vm-ash;yew:vm-yew" pcmk_delay_base=ash:9s',
    'pcs resource create addr IPaddr2 ip=192.0.2.50 cidr_netmask=24 meta resource-stickiness=100',
  ].join('\n'),
});
const addDevice = 'pcs quorum device add sync_timeout=20000 model net host=192.0.2.9 algorithm=ffsplit';
const lunOn = (path: string, ...more: string[]) =>
  grove(
    `primitive lun iSCSILogicalUnit params target_iqn=iqn.2020-01.example:t lun=1 path=${path}`,
    'primitive target iSCSITarget params iqn=iqn.2020-01.example:t op monitor interval=20s',
    address,
    ...more,
    ...ipmi,
  );

/** Each case has the disk of its twin or the reason for which it has none, followed by its findings. */
const cases: Record<string, [Files, RegExp, ...string[]]> = {
  'an init script that promotes and mounts': [
    heartbeat('shop-disk', { 'etc/init.d/shop-disk': initScript(promoteAndMount) }),
    /with DRBD/,
  ],
  'such a script beside haresources, with an export on its mount': [
    heartbeat('shop-disk nfs-kernel-server', {
      'shop-disk': initScript('drbdadm primary $RES; mount /srv/shop', 'RES=shop\n. /lib/lsb/init-functions'),
      fstab: '/dev/drbd0 /srv/shop ext4 noauto 0 0\n',
      exports: '/srv/shop/a *(rw)\n',
    }),
    /NFS with DRBD/,
    'state-stays-behind haresources:1',
  ],
  'a script with arguments that only promotes': [
    heartbeat(`promote::shop ${mount}`, {
      'etc/ha.d/resource.d/promote': '#!/bin/bash\n[ "$2" = start ] && drbdadm primary "$1"\nexit 0\n',
    }),
    /with DRBD/,
  ],
  'such a script after the mount': [
    heartbeat(`${mount} promote`, { 'etc/init.d/promote': initScript('drbdadm primary shop') }),
    /with DRBD/,
    'not-tied-to-data! haresources:1',
  ],
  'a script that mounts, and does not promote': [
    heartbeat('shop-disk', { 'etc/init.d/shop-disk': initScript('mount /dev/drbd0 /srv/shop') }),
    /Nothing promotes/,
    'never-promoted! etc/init.d/shop-disk:4',
  ],
  'a script that mounts the disk below DRBD': [
    heartbeat('shop-disk', { 'etc/init.d/shop-disk': initScript(promoteAndMount.replace('drbd0', 'sdb1')) }),
    /do not show that \/dev\/sdb1 is on DRBD/,
    'not-replicated! etc/init.d/shop-disk:4',
  ],
  'a missing script before a mount': [
    heartbeat(`promote ${mount}`),
    /the twin does not have its script/,
    'not-checked haresources:1',
    'not-checked haresources:1',
  ],
  'a script in Python': [
    heartbeat('shop-disk', { 'etc/init.d/shop-disk': '#!/usr/bin/python3\nrun("drbdadm primary shop")\n' }),
    /cannot tell which disks/,
    'not-checked etc/init.d/shop-disk:2',
    'not-checked shop.res:1',
  ],
  'a unit that mounts a shared disk': [
    {
      ...grove(
        'primitive disk systemd:shop-disk op monitor interval=20s',
        ...web,
        'group shop disk web addr',
        ...ipmi,
      ),
      'etc/systemd/system/shop-disk.service': '[Service]\nExecStart=/bin/mount -t xfs /dev/sdb1 /srv/shop\n',
    },
    /with a shared disk/,
  ],
  'an agent that promotes DRBD': [
    {
      ...replica,
      ...grove(
        'primitive disk ocf:shop:disk params name=shop',
        mountOf('/dev/drbd0'),
        address,
        'group shop disk fs addr',
        ...ipmi,
      ),
      'usr/lib/ocf/resource.d/shop/disk': initScript(
        'drbdadm primary $OCF_RESKEY_name',
        '. ${OCF_FUNCTIONS_DIR}/ocf-shellfuncs',
      ),
    },
    /only ocf:linbit:drbd starts DRBD/,
  ],
  'a DRBD file that nothing uses': [
    { ...replica, ...grove(...web, 'group site addr web', ...ipmi) },
    /with no disk/,
    'not-checked shop.res:1',
  ],
  'such a file beside a shared disk': [
    heartbeat('Filesystem::/dev/sdc1::/srv/shop::ext4'),
    /with a shared disk/,
    'not-checked shop.res:1',
  ],
  'such a file, and the init script of DRBD': [
    heartbeat('nginx', { 'etc/init.d/drbd': '#!/bin/sh\ndrbdadm adjust all\n' }),
    /with no disk/,
    'not-checked shop.res:1',
  ],
  'such a file, and a mount of its backing disk': [
    heartbeat('Filesystem::/dev/sdb1::/srv/shop::ext4'),
    /do not show that \/dev\/sdb1 is on DRBD/,
    'not-replicated! haresources:1',
    'not-checked shop.res:1',
  ],
  'a LUN on a shared volume group': [
    lunOn(
      '/dev/san/one',
      'primitive vg LVM-activate params vgname=san vg_access_mode=system_id',
      'group san vg target lun addr',
    ),
    /iSCSI with a shared disk/,
    'packaged-bug crm.txt:2',
  ],
  'a LUN on a multipath device': [
    lunOn('/dev/mapper/mpatha', 'group san target lun addr'),
    /iSCSI with a shared disk/,
    'packaged-bug crm.txt:2',
  ],
  'a name with a domain of one part, which LIO refuses': [
    edited(
      lunOn('/dev/sdb', 'group san target lun addr'),
      'crm.txt',
      /\biqn=\S+/,
      '$& implementation=lio-t portals=192.0.2.50:3260',
    ),
    /iSCSI with a shared disk/,
    'rejected crm.txt:2',
  ],
  'a LUN of tgt on a shared disk': [
    {
      'ha.cf': heartbeat('')['ha.cf'] ?? '',
      haresources: 'ash tgt IPaddr::192.0.2.50/24\n',
      'etc/tgt/conf.d/a.conf': '<target iqn.2020-01.example:t>\n  backing-store /dev/sdb\n</target>\n',
    },
    /iSCSI with a shared disk/,
  ],
  'a reference to what an Ansible module creates': [
    {
      ...corosync,
      'tasks.yml': [
        '- pcs_resource: { name: web, resource_type: apache }',
        '- command: pcs property set stonith-enabled=false',
        '- command: pcs resource create addr IPaddr2 ip=192.0.2.50',
        '- command: pcs resource group add site addr web',
      ].join('\n'),
    },
    /with no disk/,
    'not-checked tasks.yml:1',
    'not-checked tasks.yml:4',
    'no-fencing tasks.yml:2',
  ],
  'a reference to what nothing creates': [
    setUp('pcs constraint order addr then web'),
    /pcs cannot read this/,
    'not-checked setup.sh:2',
  ],
  'a quorum device from pcs': [setUp(addDevice), /with no disk/],
  'a quorum device that the given corosync.conf lacks': [
    { ...corosync, ...setUp(addDevice) },
    /with no disk/,
    'not-checked setup.sh:2',
  ],
};

describe('clusters with parts that are hard to read', function () {
  const { findingsOf, tools } = auditWithStoredAnswers(this, 'unread-parts');

  for (const [name, [files, twin, ...expected]] of Object.entries(cases))
    it(`have ${expected.join(', ') || 'no problem'} with ${name}`, async () => {
      const findings = await findingsOf(files);
      const refusal = findings.find(({ id }) => id === 'no-twin')?.message;
      expect(verdictsAmong(findings)).to.have.members(expected);
      expect(refusal ?? (await plannedTwin(tools, files)).title).to.match(twin);
    });

  it('say that a missing script was not read', async () => {
    const gaps = (await findingsOf(heartbeat('shop-disk'))).filter(({ id }) => id === 'not-checked');
    expect(gaps.map(({ message }) => message)).to.deep.equal([
      'lab has found nothing that promotes the DRBD resource shop, but it has not read what shop-disk does.',
    ]);
  });

  it('give the twin the quorum device of pcs', async () => {
    const twin = await plannedTwin(tools, setUp(addDevice), { 'qdevice.algorithm': 'lms' });
    const quorum = /quorum \{[^]*/.exec(twin.file('ash', 'corosync.conf'))?.[0].replace(/\s+/g, ' ');
    expect(quorum).to.equal(
      'quorum { provider: corosync_votequorum device { model: net sync_timeout: 20000 votes: 1 ' +
        'net { host: 192.0.2.9 algorithm: lms tls: off } } } ',
    );
    expect(twin.commands).to.contain('corosync-qnetd.service');
  });
});
