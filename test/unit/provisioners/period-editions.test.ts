import { expect } from 'chai';
import { blueprintOf } from '../../../lab/stack/editions.ts';
import { stackNamed } from '../../../lab/cli/registry/stacks.ts';
import { resolveSettings } from '../../../lab/stack/settings.ts';
import { commandsOf, fileOf, planOf } from '../stack/plans/plan-of.ts';

const period = (stack: string, overrides: Record<string, string> = {}) =>
  planOf('period', overrides, stackNamed(stack));

/** The plans themselves are compared with the articles in articles.test.ts. */
describe('the period edition', () => {
  /** Settings, and what they put into a file. */
  const files: [stack: string, overrides: Record<string, string>, file: string, text: string][] = [
    [
      'heartbeat-sarge',
      { warntime: '7', initdead: '60', autoFailback: 'off', deadtime: '20' },
      '/etc/heartbeat/ha.cf',
      '\ndeadtime 20\nwarntime 7\ninitdead 60\nauto_failback off\nbcast   eth0\n',
    ],
    [
      'heartbeat-sarge',
      { 'heartbeat.media': 'eth+serial' },
      '/etc/heartbeat/ha.cf',
      '\ndeadtime 10\nbaud 19200\nserial /dev/ttyS1\nbcast   eth0\n',
    ],
    [
      'heartbeat-etch-apache',
      { deadtime: '20', warntime: '500ms', keepalive: '200ms' },
      '/etc/ha.d/ha.cf',
      'keepalive 200ms\nwarntime 500ms\ndeadtime 20\n',
    ],
    ['heartbeat-etch-apache', { autoFailback: 'on' }, '/etc/ha.d/ha.cf', 'auto_failback on\n'],
    [
      'heartbeat-etch-apache',
      { 'filesystem.options': 'sync' },
      '/etc/ha.d/haresources',
      '::ext3::sync apache ',
    ],
    ['heartbeat-etch-apache', { 'drbd.protocol': 'A' }, '/etc/drbd.conf', 'protocol A;'],
    ['heartbeat-etch-apache', { 'drbd.resyncRate': '5M' }, '/etc/drbd.conf', 'rate 5M;'],
    [
      'heartbeat-etch-iscsi',
      { deadtime: '30', keepalive: '500ms', warntime: '7', initdead: '60', autoFailback: 'off' },
      '/etc/heartbeat/ha.cf',
      'keepalive 500ms\n#deadtime 30 # USE THIS!!!\ndeadtime 30\nwarntime 7\ninitdead 60\nauto_failback off\nbcast bond0\n',
    ],
    [
      'heartbeat-etch-iscsi',
      { 'bond.mode': 'active-backup', 'bond.updelay': '300' },
      '/etc/modprobe.d/arch/i386',
      'options bonding mode=1 miimon=100 downdelay=200 updelay=300\n',
    ],
    ['heartbeat-etch-iscsi', { 'iscsi.writeCache': 'on' }, '/etc/ietd.conf', 'LUN2,Type=fileio,IOMode=wb\n'],
    [
      'heartbeat-etch-iscsi',
      { 'iscsi.ha': 'on' },
      '/etc/heartbeat/haresources',
      ' nfs-kernel-server iscsi-target\n',
    ],
    [
      'heartbeat-lenny-vm',
      { deadtime: '10', warntime: '5', keepalive: '500ms', initdead: '60', autoFailback: 'off' },
      '/etc/ha.d/ha.cf',
      'keepalive 500ms\nwarntime 5\ndeadtime 10\ninitdead 60\nucast eth1 192.168.1.12\nauto_failback off\n',
    ],
    [
      'heartbeat-lenny-vm',
      { 'drbd.protocol': 'B', 'drbd.resyncRate': '5M' },
      '/etc/drbd.conf',
      'common {\n  protocol B;\n  syncer {\n    rate 5M;\n  }\n}\n',
    ],
    ['pacemaker-centos7', { token: '10000' }, '/etc/corosync/corosync.conf', '    token: 10000\n'],
    ['pacemaker-centos7', { 'drbd.protocol': 'A' }, '/etc/drbd.d/nfs.res', '    protocol A;\n'],
    [
      'pacemaker-centos7',
      { autostart: 'on' },
      '/etc/systemd/system/lab-loop-disks.service',
      'ExecStart=/sbin/losetup /dev/loop0 /var/opt/drbddisk\n',
    ],
  ];
  for (const [stack, overrides, file, text] of files)
    it(`of ${stack} applies ${JSON.stringify(overrides)} in ${file}`, () => {
      expect(fileOf(period(stack, overrides), file)).to.contain(text);
      const files = period(stack).sections.flatMap(({ steps }) => steps);
      if (files.some((step) => step.kind === 'file' && step.path === file))
        expect(fileOf(period(stack), file)).not.to.contain(text);
    });

  /** Settings of pacemaker-centos7, and the commands that they change or add. */
  const commands: [Record<string, string>, string[]][] = [
    [{ migrationThreshold: '1' }, ['nfs01: sudo pcs resource defaults migration-threshold="1"']],
    [
      { stickiness: '100', failureTimeout: '60' },
      [
        'nfs01: sudo pcs resource defaults resource-stickiness="100"',
        'nfs01: sudo pcs resource defaults failure-timeout="60s"',
      ],
    ],
    [
      { order: 'export-before-address' },
      ['nfs01: sudo pcs -f output.cib resource group add group-nfs fs nfsserver exportfs vip'],
    ],
    [{ 'drbd.size': '2G' }, ['nfs01+nfs02: sudo fallocate -l 2G /var/opt/drbddisk']],
    [
      { autostart: 'on' },
      [
        'nfs01+nfs02: sudo systemctl enable lab-loop-disks.service',
        'nfs01+nfs02: sudo systemctl enable pacemaker.service',
      ],
    ],
  ];
  for (const [overrides, changed] of commands)
    it(`of pacemaker-centos7 changes only the commands for ${JSON.stringify(overrides)}`, () => {
      const usual = commandsOf(period('pacemaker-centos7'));
      const found = commandsOf(period('pacemaker-centos7', overrides));
      expect(found.filter((command) => !usual.includes(command))).to.deep.equal(changed);
    });

  it('of heartbeat-sarge has a serial line only if heartbeat uses it', () => {
    const blueprint = blueprintOf(stackNamed('heartbeat-sarge'), 'period');
    const linesWith = (overrides: Record<string, string>) =>
      blueprint.topology(resolveSettings(blueprint, overrides)).serialLines;
    expect(linesWith({ 'heartbeat.media': 'eth+serial' })).to.deep.equal([
      { between: ['server1', 'server2'] },
    ]);
    expect(linesWith({})).to.equal(undefined);
  });
});
