// Settings that look right, but that the program which owns them would miss.
import { expect } from 'chai';
import { fenceRace } from '../../../lab/own-cluster/audit/fence-race.ts';
import { sbdOf } from '../../../lab/own-cluster/fencing.ts';
import { drbdVersionOf } from '../../../lab/own-cluster/formats/drbd/version.ts';
import { collect } from '../../../lab/own-cluster/input/collect.ts';
import { readCluster } from '../../../lab/own-cluster/read/read-cluster.ts';
import { edited, folderWith, type Files } from '../../own-clusters/files.ts';
import { auditWithStoredAnswers } from './audit-files.ts';
import { address, corosync, grove, ipmi } from './grove.ts';
import { conf, front, servers, unicast } from './keepalived-files.ts';

const replica = (...lines: string[]): string => `resource data {
  device /dev/drbd0; disk /dev/vdb; meta-disk internal;
  on ash { address 10.9.0.11:7790; }
  on yew { address 10.9.0.12:7790; }
  ${lines.join('\n')}
}
`;
const sound = grove(...ipmi, address);
const setup = (...lines: string[]): Files => ({
  ...corosync,
  'setup.sh': `#!/bin/sh\n${lines.join('\n')}\n`,
});

describe('a setting that nearly works', function () {
  const { findingsOf, tools } = auditWithStoredAnswers(this, 'near-misses');
  const clusterOf = async (files: Files) => await readCluster(await collect(folderWith(files)), tools);
  const severitiesOf = async (wanted: string, files: Files) =>
    (await findingsOf(files)).filter(({ id }) => id === wanted).map(({ severity }) => severity);

  const at = (ip: string): Files => edited(sound, 'crm.txt', '192.0.2.50', ip);
  const sendingFromIt = (priority: number): Files =>
    servers(
      conf(front(priority, unicast('192.0.2.50', '192.0.2.12'))),
      conf(front(100, unicast('192.0.2.12', '192.0.2.50'))),
    );
  for (const [name, files, expected] of [
    ['nobody else', sound, []],
    ['a link of Corosync', at('198.51.100.12'), ['serious']],
    ['a fence device', at('203.0.113.11'), ['serious']],
    ['a replica', { ...at('10.9.0.11'), 'data.res': replica() }, ['serious']],
    ['a node in /etc/hosts', { ...sound, hosts: '192.0.2.50 ash.example.com\n' }, ['serious']],
    ['only a similar name in /etc/hosts', { ...sound, hosts: '192.0.2.50 ash-vip\n' }, []],
    ['a server of keepalived', sendingFromIt(110), ['serious']],
    ['its owner in VRRP', sendingFromIt(255), []],
  ] as const)
    it(`is judged if the service address belongs to ${name}`, async () => {
      expect(await severitiesOf('address-in-use', files)).to.deep.equal(expected);
    });

  const delays = (one: string, other: string): Files =>
    edited(edited(sound, 'crm.txt', 'pcmk_delay_base=5s', one), 'crm.txt', 'list=yew', `$& ${other}`);
  for (const [one, other, set] of [
    [
      'pcmk_delay_max=5',
      'pcmk_delay_max=5',
      ['off-ash.pcmk_delay_base=9s', 'off-ash.pcmk_delay_max=0s', 'off-yew.pcmk_delay_max=0s'],
    ],
    ['pcmk_delay_base=10', 'pcmk_delay_max=9', ['off-ash.pcmk_delay_base=9s', 'off-yew.pcmk_delay_max=0s']],
    ['pcmk_delay_base=10 pcmk_delay_max=2', '', ['off-ash.pcmk_delay_base=9s', 'off-ash.pcmk_delay_max=0s']],
    ['pcmk_delay_base=10', 'pcmk_delay_max=5', undefined],
    ['pcmk_delay_base=10 pcmk_delay_max=20', '', undefined],
  ] as const)
    it(`is ${set ? 'a' : 'no'} fence race with '${one}' against '${other}'`, async () => {
      const [configuration] = (await clusterOf(delays(one, other))).configurations;
      const found = [fenceRace(configuration, {}, await clusterOf(sound))].flat();
      expect(found.map((each) => each.set)).to.deep.equal(set ? [set] : []);
    });

  for (const [fence, unfence, expected] of [
    ['/usr/lib/drbd/crm-fence-peer.9.sh --timeout 60', '/usr/lib/drbd/crm-unfence-peer.9.sh', []],
    ['/usr/lib/drbd/crm-fence-peer.9.sh', '/usr/lib/drbd/crm-unfence-peer-9.sh', ['serious never-unfenced']],
    ['/usr/lib/drbd/crm-fence-peer.9.sh', '/usr/lib/drdb/crm-unfence-peer.9.sh', ['warning never-unfenced']],
    ['/usr/lib/drbd/crm-fence-peer9.sh', '/usr/lib/drbd/crm-unfence-peer.9.sh', ['warning not-checked']],
    ['/usr/lib/drbd/crm-unfence-peer.9.sh', '/usr/lib/drbd/crm-fence-peer.9.sh', ['warning not-checked']],
  ] as const)
    it(`is judged with the handlers ${fence} and ${unfence}`, async () => {
      const handlers = `handlers { fence-peer "${fence}"; unfence-peer "${unfence}"; }`;
      const findings = await findingsOf({
        ...sound,
        'data.res': replica(handlers, 'net { fencing resource-only; }'),
      });
      const ofHandlers = findings.filter(({ file, line }) => file === 'data.res' && line === 5);
      expect(ofHandlers.map(({ severity, id }) => `${severity} ${id}`)).to.deep.equal(expected);
    });

  for (const [more, gaps] of [
    ['', 0],
    ['SBD_DELAY_START=yes', 1],
  ] as const)
    it(`has the timeouts of 'pcs stonith sbd' ${more}`, async () => {
      const { configurations, unchecked } = await clusterOf(
        setup(
          'pcs stonith sbd device setup device=/dev/sdc watchdog-timeout=20 msgwait-timeout=40 --force',
          `pcs stonith sbd enable watchdog=/dev/watchdog device=/dev/sdc ${more}`,
          'pcs stonith create pill fence_sbd devices=/dev/sdc',
        ),
      );
      const sbd = sbdOf(configurations[0]);
      expect([sbd?.disks, sbd?.watchdog?.value, sbd?.msgwait?.value]).to.deep.equal([
        ['/dev/sdc'],
        '20',
        '40',
      ]);
      expect(unchecked).to.have.length(gaps);
    });

  for (const [command, version] of [
    ['dnf install -y kmod-drbd9x drbd9x-utils', '9'],
    ['sudo yum -y install drbd84-utils kmod-drbd84', '8.4'],
    ['dnf install -y drbd9x-utils', undefined],
    ['# dnf install -y kmod-drbd9x', undefined],
    ['dnf install -y kmod-drbd90 || dnf install -y kmod-drbd84', undefined],
  ] as const)
    it(`is for DRBD ${version ?? 'of any version'} after '${command}'`, async () => {
      const files = { ...setup(command, 'pcs resource create a ocf:pacemaker:Dummy'), 'data.res': replica() };
      expect(drbdVersionOf((await clusterOf(files)).configurations[0])).to.equal(version);
    });
});
