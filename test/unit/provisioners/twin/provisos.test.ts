import { expect } from 'chai';
import { provisosOf } from '../../../../lab/explain/provisos.ts';
import { audit } from '../../../../lab/own-cluster/audit/audit.ts';
import type { FaultEffects } from '../../../../lab/results/events/fault-effects.ts';
import type { TimelineEvent } from '../../../../lab/results/events/timeline.ts';
import type { RunRecord } from '../../../../lab/results/record.ts';
import { judgeRun } from '../../../../lab/run/record/judge-run.ts';
import { maxStallBudget } from '../../../../lab/run/record/window-budget.ts';
import type { Settings } from '../../../../lab/stack.ts';
import { renderHtml } from '../../../../reports/run/html.ts';
import { renderTerminal } from '../../../../reports/run/terminal.ts';
import { renderRunsJunit } from '../../../../reports/runs/for-ci.ts';
import { drbd, event } from '../../../fakes/cluster-events.ts';
import { stalledRun } from '../../../fakes/stalled-run.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import {
  below,
  edited,
  filesOf,
  heartbeatWithTgt,
  inNewerSpelling,
  type Files,
} from '../../../own-clusters/files.ts';
import { storedTools } from '../../audit/stored-tools.ts';
import { clusterOf, plannedTwin } from './planned-twin.ts';

/** What happens in a run of 100 s. */
interface Run {
  /** Each is a kind of event, its subject, and its server; by default that is nfs2. One comes every second. */
  events?: string[];
  /** Further events, as they are. */
  also?: TimelineEvent[];
  maxStallSeconds?: number;
  fault?: FaultEffects;
  verdict?: RunRecord['verdict'];
  set?: Settings;
}

const labels = ['monitor-result', 'failure-expired', 'check-failed'];

function eventOf(words: string, n: number): TimelineEvent {
  const [name = '', subject = '', node = 'nfs2'] = words.split(' ');
  const common = { atMs: 20_000 + 1000 * n, uncertaintyMs: 0, source: 'cluster', node, text: words } as const;
  if (!labels.includes(name)) return { ...common, kind: name, subject } as TimelineEvent;
  return { ...common, kind: 'log', shows: name, resource: subject } as TimelineEvent;
}

const nfs = filesOf('lost-locks');
const heartbeat = filesOf('heartbeat-mariadb');
const keepalived = filesOf('keepalived');
const sbd = filesOf('sbd');
const crm = (from: string | RegExp, to: string, files = nfs): Files => edited(files, 'crm.txt', from, to);
const plus = (lines: string, files = nfs): Files => crm(/$/, `${lines}\n`, files);
const inGroup = (id: string, definition: string): Files =>
  plus(`primitive ${id} ${definition}`, crm(/^group .*/m, `$& ${id}`));
const without = (files: Files, name: string): Files =>
  Object.fromEntries(Object.entries(files).filter(([file]) => file !== name));
const on = (system: string, files: Files): Files => ({ ...files, 'os-release': `PRETTY_NAME="${system}"\n` });
const debian12 = 'Debian GNU/Linux 12 (bookworm)';

const withPortblock = inGroup('open', 'portblock params protocol=tcp portno=2049 action=unblock');
const withSharedState = crm('nfsd nfsserver', '$& params nfs_shared_infodir=/srv/nfs/state');
const byName = edited(nfs, 'corosync.conf', /(?<=ring0_addr: )192.0.2.1(\d)/g, 'nfs$1');
const hostsWith = (first: string): Files => ({
  ...byName,
  'etc/hosts': `${first}\n192.0.2.11 nfs1\n192.0.2.12 nfs2\n`,
});

const fenced: Run = { events: ['fenced nfs1'] };
const partition: Run = { ...fenced, fault: { silences: true } };
const takeover: Run = { events: ['address-added 192.0.2.100'] };
const starts = (id: string): Run => ({ events: [`resource-starting ${id}`] });
const quiet: Run = {};
const failed: Run = { verdict: 'fail' };
const bothOff: Run = {
  also: ['nfs01', 'nfs02'].flatMap((node) => [
    event(10, node, 'fault-injected', 'power-off'),
    event(20, node, 'fault-lifted', 'power-off'),
    event(40, node, 'fault-healed', 'power-off'),
  ]),
};
const waitsForResync: Run = {
  also: [
    drbd(10, 'nfs01', 'role:Secondary'),
    { ...drbd(11, 'nfs02', 'replication:SyncTarget'), kind: 'resync-started' },
    { ...drbd(45, 'nfs02', 'replication:Established'), kind: 'resync-finished' },
    drbd(46, 'nfs02', 'role:Primary'),
  ],
};
const withCheck = (lines: string): Files => edited(keepalived, 'keepalived.conf', /^/, `${lines}\n`);
const withPassword = (server: string, password: string): Files =>
  below(
    server,
    edited(
      keepalived,
      'keepalived.conf',
      /^ *virtual_router_id.*/m,
      `$&\nauthentication {\nauth_type PASS\nauth_pass ${password}\n}`,
    ),
  );

describe('what the verdict of a twin rests on', function () {
  const tools = storedTools(this, 'twin-provisos');

  async function recordOf(
    files: Files,
    { events = [], also = [], maxStallSeconds, fault, verdict = 'pass', set }: Run,
  ): Promise<RunRecord> {
    const { stack, settings } = await plannedTwin(tools, files, set);
    const injection = { ...eventOf('fault-injected fault nfs1', -1), effects: fault ?? {} };
    const base = stalledRun([...(fault === undefined ? [] : [injection]), ...events.map(eventOf), ...also]);
    const faults = base.faults.slice(0, 1).map((each) => ({ ...each, injectedMs: 19_000, healedMs: null }));
    return {
      ...base,
      verdict,
      settings,
      durationMs: 100_000,
      windows: base.windows.map((each) =>
        maxStallSeconds === undefined ? each : { ...each, budget: maxStallBudget(maxStallSeconds) },
      ),
      twin: stack.twin?.(settings) ?? expect.fail('no twin'),
      faults: fault === undefined ? [] : faults.map((each) => ({ ...each, effects: fault })),
    };
  }
  const textsOf = async (files: Files, run: Run): Promise<string> =>
    provisosOf(await recordOf(files, run))
      .map(({ text, secondsLeft }) => (secondsLeft === undefined ? text : `${text}: ${secondsLeft} s left`))
      .join('\n');

  it('is nothing for a run that used no stand-in', async () => {
    expect(await textsOf(nfs, quiet)).to.equal('');
  });

  /** The words of a report, files and a run that need them, and other files or another run that do not. */
  const cases: [string, Files, Run, { files?: Files; run?: Run }][] = [
    ['a simulated fence_ipmilan', nfs, fenced, { run: { ...fenced, verdict: 'fail' } }],
    [
      'although its server has no power',
      nfs,
      { ...fenced, fault: { power: 'off' } },
      { files: crm(/ipmilan/g, 'apc') },
    ],
    [
      'can be reached during the network fault',
      nfs,
      partition,
      { run: { ...fenced, fault: { power: 'halted' } } },
    ],
    ['the luck of pcmk_delay_max', crm('delay_base', 'delay_max'), partition, { run: fenced }],
    ['a slow boot', crm(/ipmilan/g, 'vmware_rest'), fenced, { files: nfs }],
    [
      'fence_scsi leaves the server running',
      crm('ipmilan', 'scsi'),
      fenced,
      { run: { events: ['fenced nfs2'] } },
    ],
    ['needs only an open SSH port', crm('fence_ipmilan', 'ssh'), fenced, { run: quiet }],
    [
      'without switching anything off',
      crm('fence_ipmilan', 'null'),
      { events: ['fence-confirmed nfs1'] },
      { files: nfs },
    ],
    [
      'an operator who confirms',
      crm('fence_ipmilan', 'meatware'),
      { ...failed, events: ['fence-failed nfs1'] },
      { run: failed },
    ],
    ['a crash kernel', crm('ipmilan', 'kdump'), { ...failed, events: ['kernel-crashed'] }, { run: failed }],
    ['a fence device that your files lack', crm(/^primitive power-.*\n.*\n/gm, ''), quiet, { files: nfs }],
    ['a simulated external/ipmi', heartbeat, { events: ['fenced left'] }, { run: quiet }],
    ['a software watchdog', sbd, { events: ['reset-itself app1'] }, { run: quiet }],
    [
      'the default timeouts of SBD',
      without(sbd, 'sbd.txt'),
      { events: ['fence-confirmed app1'] },
      { files: sbd },
    ],
    [
      'a software watchdog',
      edited(heartbeat, 'ha.cf', /$/, 'watchdog /dev/watchdog\n'),
      { events: ['reset-itself left'] },
      { run: quiet },
    ],
    [
      "correction of Debian 12's portblock",
      withPortblock,
      quiet,
      { files: on('Rocky Linux 9.4', withPortblock) },
    ],
    [
      "Debian 12's portblock, which does not find",
      on(debian12, withPortblock),
      { verdict: 'unknown' },
      { files: withPortblock },
    ],
    ["correction of Debian 12's nfsserver", withSharedState, { events: ['unmounted drbd0'] }, { files: nfs }],
    [
      "correction of Debian 13's fsidd",
      { ...withSharedState, 'lab.yaml': 'twin: { system: debian-13 }' },
      { events: ['unmounted drbd0'] },
      { files: withSharedState },
    ],
    [
      "correction of Debian 13's crm-fence-peer.sh",
      { ...nfs, 'lab.yaml': 'twin: { system: debian-13 }' },
      { events: ['fence-confirmed nfs1'] },
      { run: quiet },
    ],
    [
      "correction of Debian 12's heartbeat.service",
      heartbeat,
      { events: ['manager-restarting'] },
      { run: takeover },
    ],
    [
      "Debian's nfsnotify",
      inGroup('notify', 'nfsnotify'),
      { ...failed, events: ['lock-lost'] },
      { run: failed },
    ],
    [
      'a dummy in place of backup',
      inGroup('backup', 'systemd:backup'),
      starts('backup'),
      { run: starts('share') },
    ],
    ["lab's test server in place of", sbd, quiet, { files: nfs }],
    ['an empty database', heartbeat, starts('mysqld'), { run: quiet }],
    [
      'nfsd without your nfs_init_script',
      crm('nfsd nfsserver', '$& params nfs_init_script=/etc/init.d/nfs'),
      starts('nfsd'),
      { files: nfs },
    ],
    [
      'an NFS server that the twin starts',
      crm(/^primitive nfsd.*\n| nfsd(?= share)/gm, ''),
      takeover,
      { files: nfs },
    ],
    [
      'your configuration without maintenance-mode',
      plus('property maintenance-mode=true'),
      quiet,
      { files: plus('property maintenance-mode=false') },
    ],
    ['default options for the DRBD resource', without(nfs, 'nfs.res'), quiet, { files: nfs }],
    [
      'a corosync.conf that lab has generated',
      without(nfs, 'corosync.conf'),
      { events: ['peer-dead nfs1'] },
      { files: nfs },
    ],
    ['guess at the network', without(nfs, 'corosync.conf'), partition, { files: nfs }],
    [
      'a single card in place of bond0',
      crm('ip=192.0.2.100', '$& nic=bond0'),
      { ...failed, fault: { link: 'unplugged' } },
      { run: failed },
    ],
    [
      'another address for nfs1',
      hostsWith('127.0.1.1 nfs1'),
      quiet,
      { files: { ...hostsWith('127.0.1.1 nfs1'), 'corosync.conf': nfs['corosync.conf'] ?? '' } },
    ],
    [
      'a made-up address',
      plus('primitive b exportfs params directory=/srv/nfs/b fsid=2 clientspec=backup'),
      takeover,
      { run: quiet },
    ],
    [
      'Pacemaker 2.1.5 in place of 1.1.23',
      { ...nfs, 'packages.txt': 'pacemaker-1.1.23-1.el7' },
      quiet,
      { files: { ...nfs, 'packages.txt': 'pacemaker-2.1.7-1.el9' } },
    ],
    [
      'files that nfs2 got from another server',
      { ...below('nfs1', nfs), 'nfs2/corosync.conf': nfs['corosync.conf'] ?? '' },
      quiet,
      { files: { ...below('nfs1', nfs), ...below('nfs2', nfs) } },
    ],
    [
      'heartbeat without /usr/bin/pingd',
      edited(heartbeat, 'ha.cf', /$/, 'respawn root /usr/bin/pingd\n'),
      quiet,
      { files: heartbeat },
    ],
    ['a ha.cf that lab has generated', without(heartbeat, 'ha.cf'), quiet, { files: heartbeat }],
    [
      'auto_failback on in place of legacy',
      edited(heartbeat, 'ha.cf', /^auto_failback.*/m, ''),
      { events: ['standby-requested'] },
      { run: quiet },
    ],
    ['a ucast line that lab has changed', filesOf('heartbeat-nfs'), quiet, { files: heartbeat }],
    [
      'a keepalived.conf that lab has derived',
      keepalived,
      quiet,
      { files: { ...below('web1', keepalived), ...below('web2', keepalived) } },
    ],
    [
      'a check that always passes',
      edited(
        keepalived,
        'keepalived.conf',
        /^/,
        'vrrp_script proxy {\n script "/usr/bin/pidof haproxy"\n}\n',
      ),
      quiet,
      { files: keepalived },
    ],
    [
      'a dummy in place of backup',
      edited(keepalived, 'start.sh', /$/, 'systemctl start backup\n'),
      takeover,
      { run: quiet },
    ],
    [
      'the redirection to $LOGS/up.log',
      edited(keepalived, 'start.sh', /$/, 'date >$LOGS/up.log\n'),
      { verdict: 'unknown' },
      { run: quiet },
    ],
    [
      'nfs.failure-timeout=10min: 520 s left',
      crm(/^group .*/m, '$& meta failure-timeout=10min'),
      { events: ['monitor-result share'] },
      { run: { events: ['monitor-result share', 'fenced nfs2 nfs1'] } },
    ],
    [
      'rsc_defaults.failure-timeout=90: 10 s left',
      plus('rsc_defaults failure-timeout=90'),
      { events: ['resource-failed share'] },
      { files: plus('rsc_defaults failure-timeout=70') },
    ],
    [
      'share.stop.timeout=1h',
      nfs,
      { events: ['resource-stopping share'], set: { 'share.stop.timeout': '1h' } },
      {
        run: {
          events: ['resource-stopping share', 'resource-stopped share'],
          set: { 'share.stop.timeout': '1h' },
        },
      },
    ],
    [
      'nfsd.monitor.interval=10min',
      nfs,
      { fault: { kills: 'nfsd' }, set: { 'nfsd.monitor.interval': '10min' } },
      { run: { fault: { kills: 'nfsd' } } },
    ],
    [
      'cluster-recheck-interval=900s',
      nfs,
      { ...failed, events: ['fence-failed nfs1'] },
      { run: { ...failed, events: ['fence-failed nfs1', 'fence-confirmed nfs1'] } },
    ],
    [
      'initdead=300',
      heartbeat,
      { events: ['manager-started'], set: { initdead: 300 } },
      { run: { events: ['manager-started', 'peer-active left'], set: { initdead: 300 } } },
    ],
    [
      'preempt_delay=300',
      edited(keepalived, 'keepalived.conf', /^ *nopreempt/m, 'preempt_delay 300'),
      { events: ['became-backup web web1'] },
      { run: { events: ['became-backup web web2'] } },
    ],
    [
      'slow.interval=60: 99 s left',
      withCheck('vrrp_script slow {\nscript /bin/true\ninterval 60\nfall 3\n}'),
      { fault: { kills: 'nginx' } },
      { run: partition },
    ],
    [
      'a simpler check in place of page',
      withCheck('vrrp_script page {\nscript "/usr/bin/curl http://localhost/"\n}'),
      quiet,
      { files: keepalived },
    ],
    [
      'in place of that of haproxy',
      withCheck('vrrp_track_process proxy {\nprocess haproxy\n}'),
      quiet,
      { files: keepalived },
    ],
    ['a DRBD that the twin brings up at boot', keepalived, bothOff, { run: takeover }],
    ['a cluster manager that starts at boot', nfs, bothOff, { run: fenced }],
    ['small, empty disks', nfs, waitsForResync, { run: { events: ['resync-started nfs'] } }],
    [
      'small, empty disks',
      nfs,
      { events: ['mounted drbd0'], maxStallSeconds: 30 },
      { run: { events: ['mounted drbd0'] } },
    ],
    ['DRBD 8.4 in place of DRBD 9', inNewerSpelling(), quiet, { files: nfs }],
    [
      'files that lab could not read completely',
      edited(keepalived, 'start.sh', /$/, '/usr/local/bin/more.sh\n'),
      quiet,
      { files: keepalived },
    ],
    [
      'one secret for all servers',
      { ...withPassword('web1', 'one'), ...withPassword('web2', 'two') },
      quiet,
      { files: { ...withPassword('web1', 'one'), ...withPassword('web2', 'one') } },
    ],
    [
      'a plain address in place of aws-vpc-move-ip',
      crm(/IPaddr2 params ip=(\S+) \S+/, 'aws-vpc-move-ip params ip=$1 routing_table=rtb-1 interface=eth0'),
      takeover,
      { files: nfs },
    ],
    [
      'LIO in place of iet',
      crm(/lio-t/g, 'iet', filesOf('all-lio')),
      starts('target'),
      { files: filesOf('all-lio') },
    ],
    ['does not create the default portal', filesOf('all-lio'), quiet, { files: filesOf('all-tgt') }],
    ['lets tgt admit no initiator', filesOf('all-tgt'), quiet, { files: filesOf('all-lio') }],
    ['a target that admits any initiator', heartbeatWithTgt(), takeover, { run: quiet }],
    ["lab's smb.conf", filesOf('all-heartbeat'), quiet, { files: heartbeat }],
    [
      'that lab has put into lvm.conf',
      without(filesOf('all-lvm'), 'etc/lvm/lvm.conf'),
      starts('vg-exclusive'),
      { files: filesOf('all-lvm') },
    ],
    [
      'to keep the data of orders',
      crm(' params datadir=/srv/data/mysql', '', filesOf('all-tgt')),
      quiet,
      { files: filesOf('all-tgt') },
    ],
    [
      "Debian's mysqld in place of your copy",
      { ...heartbeat, 'etc/ha.d/resource.d/mysqld': '#!/bin/sh\n' },
      starts('mysqld'),
      { files: heartbeat },
    ],
    [
      'SBD without your SBD_TIMEOUT_ACTION',
      { ...sbd, 'etc/sysconfig/sbd': 'SBD_TIMEOUT_ACTION=flush,off\n' },
      { events: ['reset-itself app1'] },
      { files: sbd },
    ],
    [
      'a resource that lab has added to promote',
      without(crm(/^(?:primitive disk .*\n|clone disks|colocation|order).*\n/gm, ''), 'nfs.res'),
      quiet,
      { files: nfs },
    ],
  ];
  for (const [words, files, run, miss] of cases)
    it(`includes ${words}, only if the run depends on it`, async () => {
      expect(await textsOf(files, run)).to.include(words);
      expect(await textsOf(miss.files ?? files, miss.run ?? run)).not.to.include(words);
    });

  it('is in the record, and at the head of every report', async () => {
    const { twin } = await recordOf(withPortblock, quiet);
    const record = judgeRun(exampleRecord({ ...(twin && { twin }) }), undefined);
    const sentence = /This pass rests on lab.+s correction of Debian 12.+s portblock/;
    expect(record.restsOn?.map(({ of, file }) => [of, file])).to.deep.equal([['stand-in', 'crm.txt']]);
    expect(renderTerminal(record, { width: 200, colour: false }).split('\n\n')[0]).to.match(sentence);
    expect(renderHtml(record).split('</header>')[0]).to.match(sentence);
    expect(renderRunsJunit([{ record, page: 'report.html' }])).to.match(sentence);
  });

  describe('and the audit', () => {
    const iscsi = filesOf('pacemaker-iscsi');
    const target = (params: string): Files =>
      crm(/(?<=iSCSITarget params ).*/, `iqn=iqn.2020-01.example:a ${params}`, iscsi);
    const findings: [string, Files, string][] = [
      ['portblock on Debian 12', on(debian12, withPortblock), 'serious portblock'],
      [
        'portblock in a list of dpkg',
        { ...withPortblock, 'packages.txt': 'ii  resource-agents  1:4.12.0-2\n' },
        'serious portblock',
      ],
      ['portblock on an unknown system', withPortblock, 'warning portblock'],
      ['portblock on Debian 13', on('Debian GNU/Linux 13 (trixie)', withPortblock), 'warning crm-fence-peer'],
      ['shared NFS state on Debian 12', on(debian12, withSharedState), 'warning nfsserver'],
      ['local NFS state on Debian 12', on(debian12, nfs), ''],
      ['LIO without a portal', target('implementation=lio-t'), 'warning portblock, warning iSCSITarget'],
      ['tgt without initiators', target('implementation=tgt'), 'warning portblock, warning iSCSITarget'],
      ['tgt with initiators', target('implementation=tgt allowed_initiators=ALL'), 'warning portblock'],
      ['a node name on loopback', hostsWith('127.0.1.1 nfs1'), 'warning nfs1'],
      ['another name on loopback', hostsWith('127.0.1.1 build'), ''],
    ];
    for (const [what, files, expected] of findings)
      it(`reports ${expected || 'nothing'} for ${what}`, async () => {
        const found = audit(await clusterOf(tools, files))
          .filter(({ id }) => id === 'packaged-bug' || id === 'loopback-name')
          .map(
            ({ severity, message }) =>
              `${severity} ${/portblock|crm-fence-peer|nfsserver|iSCSITarget|nfs1/.exec(message)?.[0] ?? message}`,
          );
        expect(found.join(', ')).to.equal(expected);
      });
  });

  describe('is less, because the twin', () => {
    it("keeps Debian's bugs if the servers run its release", async () => {
      const agentsOn = async (system: string) =>
        (await plannedTwin(tools, on(system, withPortblock))).settings['agents'];
      expect([await agentsOn(debian12), await agentsOn('Rocky Linux 9.4')]).to.deep.equal([
        'packaged',
        'corrected',
      ]);
    });

    it('sends heartbeats over the network that the names of the nodes resolve to', async () => {
      const files = { ...without(nfs, 'corosync.conf'), 'etc/hosts': '10.9.0.11 nfs1\n10.9.0.12 nfs2\n' };
      expect((await plannedTwin(tools, files)).file('nfs1', 'corosync.conf')).to.include(
        'ring0_addr: 10.9.0.12',
      );
    });

    it('reaches a fence device over the card in whose network it is', async () => {
      const { file } = await plannedTwin(tools, crm('203.0.113.11', '192.0.2.201'));
      expect(file('nfs2', '/etc/lab-fence')).to.include(
        'power-nfs1 offThenOn=1 link=eth0\npower-nfs2 offThenOn=1\n',
      );
    });

    it("keeps a ucast line that points to the server itself, if that is the server's own file", async () => {
      const files = filesOf('heartbeat-nfs');
      const { file } = await plannedTwin(tools, { ...below('north', files), ...below('south', files) });
      expect(file('south', 'ha.cf')).to.equal(file('north', 'ha.cf'));
    });
  });
});
