import { expect } from 'chai';
import { edited, filesOf, type Files } from '../../own-clusters/files.ts';
import { verdictsAmong } from './findings-in-short.ts';
import { keepalivedAudit } from './keepalived-audit.ts';
import { conf, front, pair } from './keepalived-files.ts';

const exported = { exports: '/srv/team 192.0.2.0/24(rw,sync)\n' };
const underKeepalived = (...commands: string[]): Files => ({
  ...pair((priority) => conf(front(priority, 'notify_master /etc/keepalived/up.sh'))),
  'up.sh': `#!/bin/sh\n${commands.join('\n')}\n`,
});
const nfs = (...commands: string[]): Files => ({
  ...underKeepalived('systemctl start nfs-server', ...commands),
  ...exported,
});
const byCron = (target: string): Files => ({
  ...nfs(),
  'usr/local/bin/copy.sh': `#!/bin/sh\nFOLDER=/srv/team/\nrsync -a --delete $FOLDER ${target}:$FOLDER\n`,
});

const cases: Record<string, [Files, ...string[]]> = {
  'lsyncd beside an NFS server': [nfs('systemctl start lsyncd'), 'copied-later! up.sh:3'],
  'lsyncd as a command': [nfs('lsyncd /etc/lsyncd.lua'), 'copied-later! up.sh:3'],
  'rsync at the takeover of a web server': [
    underKeepalived(
      'rsync -az -e "ssh -i /root/key" root@"$PEER":/var/www/ /var/www/',
      'service nginx start',
    ),
    'copied-later! up.sh:2',
  ],
  'rsync in a crontab that the master writes': [
    nfs('echo "* * * * * root rsync -a /srv/team/ 10.0.0.2::team" >/etc/cron.d/copy'),
    'copied-later! up.sh:3',
  ],
  'a script that copies the export to the other server': [
    byCron('yew.example.com'),
    'copied-later! usr/local/bin/copy.sh:3',
  ],
  'a script that copies it to an unknown host': [byCron('vault'), 'copied-later usr/local/bin/copy.sh:3'],
  'the configuration of lsyncd': [
    { ...nfs(), 'etc/lsyncd/lsyncd.conf.lua': 'sync { default.rsync }\n' },
    'copied-later etc/lsyncd/lsyncd.conf.lua:1',
  ],
  'lsyncd beside a read-only export': [
    { ...nfs('systemctl start lsyncd'), exports: '/srv/team *(ro)\n' },
    'copied-later up.sh:3',
  ],
  'lsyncd beside shared storage': [
    { ...nfs('systemctl start lsyncd'), fstab: 'store:/team /srv/team glusterfs defaults 0 0\n' },
    'copied-later up.sh:3',
  ],
  'lsyncd in haresources': [
    {
      'ha.cf': 'node ash yew\nbcast eth0\n',
      haresources: 'ash 192.0.2.50 nfs-kernel-server lsyncd\n',
      ...exported,
    },
    'copied-later! haresources:1',
  ],
  'lsyncd in a group of Pacemaker': [
    {
      'crm.txt': [
        'node 1: ash',
        'node 2: yew',
        'primitive address IPaddr2 params ip=192.0.2.50',
        'primitive share systemd:smbd',
        'primitive copy systemd:lsyncd',
        'group files address share copy\n',
      ].join('\n'),
    },
    'copied-later! crm.txt:5',
  ],
  'rsync of configuration': [underKeepalived('rsync -a /etc/nginx/ yew:/etc/nginx/', 'service nginx start')],
  'rsync between local folders': [nfs('rsync -a /srv/team/ /var/backups/team/')],
  'a message about rsync': [nfs('echo "now run rsync -a /srv/team/ yew:/srv/team/"')],
  'a server of rsync': [underKeepalived('systemctl start rsyncd')],
  'lsyncd as a backup of DRBD': [edited(filesOf('keepalived'), 'start.sh', /$/, 'systemctl start lsyncd\n')],
};

describe('data that is copied later', function () {
  const { findingsOf, verdictsOf } = keepalivedAudit(this, 'copied-later');

  for (const [name, [files, ...expected]] of Object.entries(cases))
    it(`${expected.length === 0 ? 'is not' : 'is'} found in ${name}`, async () => {
      const verdicts = verdictsAmong(await findingsOf(files));
      expect(verdicts.filter((each) => each.startsWith('copied-later'))).to.deep.equal(expected);
    });

  it('names the program and the export', async () => {
    expect(await verdictsOf(nfs('systemctl start lsyncd'))).to.include(
      'serious copied-later up.sh:3: lsyncd copies /srv/team only after clients have written, and the cluster has no replicated or shared disk. At a failover, the writes that were not copied yet are lost.',
    );
  });
});
