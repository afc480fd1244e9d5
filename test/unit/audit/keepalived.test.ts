import { expect } from 'chai';
import { audit } from '../../../lab/own-cluster/audit/audit.ts';
import { keepsFromStarting } from '../../../lab/own-cluster/audit/finding.ts';
import { clusterSummary } from '../../../lab/own-cluster/audit/summary.ts';
import { takenOnTrust } from '../../../lab/own-cluster/audit/trust.ts';
import { holdersOf, settle } from '../../../lab/own-cluster/audit/vrrp/election.ts';
import type { Router } from '../../../lab/own-cluster/audit/vrrp/routers.ts';
import { serversOf } from '../../../lab/own-cluster/audit/vrrp/servers.ts';
import { edited, filesOf, type Files } from '../../own-clusters/files.ts';
import { auditWithStoredAnswers } from './audit-files.ts';
import { keepalivedAudit } from './keepalived-audit.ts';
import {
  back,
  block,
  check,
  conf,
  front,
  pair,
  servers,
  syncGroup,
  tracks,
  unicast,
} from './keepalived-files.ts';

const weighted = (weight: number, ...more: string[]) =>
  pair((priority) => conf(check(weight), front(priority, tracks('web'), ...more)));
const grouped = (weight: number, ...more: string[]) =>
  pair((priority) => conf(check(weight), syncGroup(...more), front(priority, tracks('web')), back(priority)));
const withScript = (weight: number, script: string, ...more: string[]): Files => ({
  ...pair((priority) =>
    conf(check(weight, 'web', '/etc/keepalived/web.sh'), front(priority, tracks('web'), ...more)),
  ),
  'web.sh': `#!/bin/sh\n${script}\n`,
});
const onlyOnMaster = (weight: number) => withScript(weight, '[ "$(ip address | grep -c 192.0.2.50)" -gt 0 ]');
const stays = 'When the check web fails on ash, nothing takes over.';
const bothHold = 'Even without a failure, ash and yew both hold 192.0.2.50.';
const wrongAddress =
  'Either an instance cannot send adverts, or a server misses them and holds the address too.';

const sound: Record<string, Files> = {
  'a check without a weight': weighted(0),
  'a weight that exceeds the gap': weighted(11),
  'a negative weight that exceeds the gap': weighted(-11),
  'a check without a weight in a sync group': grouped(0),
  'a weight that the sync group tracks itself': pair((priority) =>
    conf(check(-20), syncGroup(tracks('web')), front(priority), back(priority)),
  ),
  'nopreempt, which state MASTER cancels': weighted(-20, 'state MASTER', 'nopreempt'),
  'a small weight whose script stops keepalived': withScript(2, 'pgrep nginx || systemctl stop keepalived'),
  'three servers': servers(conf(front(120)), conf(front(110)), conf(front(100))),
  'other names of interfaces': servers(conf(front(110)), conf(front(100, 'interface ens3'))),
  'different intervals with version 3': pair((priority) =>
    conf(front(priority, 'version 3', `advert_int ${priority}`)),
  ),
  'lists of peers that include the sender': pair((priority) =>
    conf(front(priority, unicast(`10.0.0.${priority}`, '10.0.0.100', '10.0.0.110'))),
  ),
  'one file with a check without a weight': { 'keepalived.conf': conf(check(0), front(100, tracks('web'))) },
};

const faulty: Record<string, [Files, ...string[]]> = {
  'a weight that equals the gap': [
    weighted(10),
    `serious no-takeover ash/keepalived.conf:13: The check web has a weight, and its failure takes the priority of ash from 120 to 110. yew has 110, and would need more than 110. ${stays}`,
  ],
  'a weight beyond the highest priority': [
    servers(
      ...[250, 240].map((priority) =>
        conf(check(-5), check(20, 'disk'), front(priority, tracks('web', 'disk'))),
      ),
    ),
    'warning no-takeover ash/keepalived.conf:17: The check web has a weight, and its failure takes the priority of ash from 254 to 254. yew has 254, and would need more than 254. Nothing takes over, unless the check disk fails too.',
  ],
  'a weight with nopreempt on the backup': [
    servers(conf(check(-20), front(110, tracks('web'))), conf(front(100, 'nopreempt'))),
    `serious no-takeover ash/keepalived.conf:13: The check web has a weight, so it only changes the priority, and yew ignores that because of nopreempt. ${stays}`,
  ],
  'a weight in a sync group': [
    grouped(-20),
    `serious no-takeover ash/keepalived.conf:19: keepalived ignores the check web, because it has a weight and FRONT is in a sync group. ${stays}`,
  ],
  'a weight that lowers only one member of a sync group': [
    grouped(-20, 'sync_group_tracking_weight'),
    `serious no-takeover ash/keepalived.conf:20: The check web has a weight, but yew can take over only together with BACK, where its priority 100 does not exceed 110. ${stays}`,
  ],
  'a weight with the priority 255': [
    servers(conf(check(-200), front(255, tracks('web'))), conf(front(100))),
    `serious no-takeover ash/keepalived.conf:13: keepalived ignores the check web, because it has a weight and FRONT has the fixed priority 255. ${stays}`,
  ],
  'a check that is defined too late': [
    pair((priority) => conf(front(priority, tracks('web')), check(0))),
    `serious no-takeover ash/keepalived.conf:9: keepalived ignores the check web, because its vrrp_script comes after the block that tracks it. ${stays}`,
  ],
  'a check that is not defined': [
    pair((priority) => conf(front(priority, tracks('web')))),
    `serious no-takeover ash/keepalived.conf:9: keepalived ignores the check web, because no vrrp_script has that name. ${stays}`,
  ],
  'a check that nothing tracks': [
    pair((priority) => conf(check(0), front(priority))),
    'warning no-takeover ash/keepalived.conf:1: keepalived ignores the check web, because no track_script names it. Its failure moves nothing, so a dead service may keep the address.',
  ],
  'a check that only the backup has': [
    servers(conf(front(110)), conf(check(0), front(100, tracks('web')))),
    'warning no-takeover ash/keepalived.conf:1: Another server tracks the check web for FRONT, but this one tracks nothing like it. Its failure moves nothing, so a dead service may keep the address.',
  ],
  'a check in both an instance and its sync group': [
    grouped(0, tracks('web')),
    'serious no-takeover ash/keepalived.conf:22: Both FRONT and its sync group track the check web. With keepalived 2.2.7, the group then never leaves its initial state, and holds no address.',
  ],
  'an interface with a small weight': [
    pair((priority) => conf(front(priority, block('track_interface', 'eth1 weight -5')))),
    'serious no-takeover ash/keepalived.conf:9: The interface eth1 has a weight, and its failure takes the priority of ash from 110 to 105. yew has 100, and would need more than 105. When the interface eth1 fails on ash, nothing takes over.',
  ],
  'an instance on one server': [
    servers(conf(front(110), back(110)), conf(front(100))),
    'serious no-takeover ash/keepalived.conf:9: Only ash has an instance for 198.51.100.50. When ash fails, nothing takes over.',
  ],
  'a sync group on one server': [
    servers(conf(check(0), front(110, tracks('web')), back(110)), conf(syncGroup(), front(100), back(100))),
    `serious no-takeover yew/keepalived.conf:1: yew can take over FRONT only together with BACK, which ash keeps. ${stays}`,
  ],
  'a weighted check that may fail on the standby': [
    onlyOnMaster(-20),
    'warning no-takeover yew/keepalived.conf:13: The check web mentions something that only the master has, so it may lower the priority of a standby. Unless it succeeds on a standby, nothing takes over when the check web fails on ash.',
  ],
  'a check without a weight that may fail on the standby': [
    onlyOnMaster(0),
    'warning not-checked yew/keepalived.conf:13: The check web mentions something that only the master has. If it fails on a standby, that server can never take over.',
  ],
  'different router ids': [
    servers(conf(front(110)), conf(front(100, 'virtual_router_id 9'))),
    `serious servers-differ yew/keepalived.conf:8: The virtual_router_id of FRONT is 9 on yew, but 7 on ash. ${bothHold}`,
  ],
  'different intervals with version 2': [
    servers(conf(front(110)), conf(front(100, 'advert_int 2'))),
    `serious servers-differ yew/keepalived.conf:8: The advert_int of FRONT is 2 on yew, but 1 on ash. ${bothHold}`,
  ],
  'unicast on one server': [
    servers(conf(front(110)), conf(front(100, unicast('10.0.0.2', '10.0.0.1')))),
    `serious servers-differ yew/keepalived.conf:10: FRONT uses unicast on yew, but multicast to 224.0.0.18 on ash. ${bothHold}`,
  ],
  'a wrong peer that matters only after a failure': [
    servers(
      conf(check(-20), front(110, tracks('web'), unicast('10.0.0.1', '10.0.0.2'))),
      conf(front(100, unicast('10.0.0.2', '10.0.0.9'))),
    ),
    'serious servers-differ yew/keepalived.conf:10: The unicast_peer of FRONT on yew lacks 10.0.0.1, the address of ash. When the check web fails on ash, yew and ash both hold 192.0.2.50.',
    'warning not-checked yew/keepalived.conf:10: No file is known to belong to 10.0.0.9.',
  ],
  'the address of a peer as the source': [
    {
      'keepalived.conf': conf(
        front(110, unicast('10.0.0.1', '10.0.0.2', '10.0.0.3')),
        back(100, unicast('10.0.0.2', '10.0.0.1', '10.0.0.3')),
      ),
    },
    `serious wrong-unicast-address keepalived.conf:8: FRONT sends from 10.0.0.1, which this file names as a peer of BACK. ${wrongAddress}`,
  ],
  'one source on both servers': [
    pair((priority) => conf(front(priority, unicast('10.0.0.1', '10.0.0.2')))),
    `serious wrong-unicast-address yew/keepalived.conf:8: FRONT sends from 10.0.0.1 on both ash and yew. ${wrongAddress}`,
  ],
  'one peer on both servers': [
    pair((priority) => conf(front(priority, block('unicast_peer', '10.0.0.2')))),
    `serious wrong-unicast-address yew/keepalived.conf:9: FRONT sends only to 10.0.0.2 on both ash and yew. ${wrongAddress}`,
  ],
  'one router id for two instances': [
    { 'keepalived.conf': conf(front(100), back(100, 'interface eth0', 'virtual_router_id 7')) },
    'serious rejected keepalived.conf:17: FRONT and BACK have the virtual_router_id 7 on one interface, so keepalived refuses this file. It does not start.',
  ],
  'no router id': [
    { 'keepalived.conf': conf(front(100)).replace('virtual_router_id 7', '') },
    'serious rejected keepalived.conf:1: keepalived reports: (FRONT) the virtual router id must be set. It does not start.',
  ],
  "a weight without the peer's file": [
    { 'keepalived.conf': conf(check(2), front(101, tracks('web'))) },
    'warning not-checked keepalived.conf:13: The check web has a weight, so a takeover depends on the priority of the other server.',
  ],
  'a reversed weight': [
    pair((priority) => conf(check(0), front(priority, tracks('web weight 20 reverse')))),
    "warning not-checked ash/keepalived.conf:13: lab does not simulate 'reverse'.",
  ],
  'a tracked file': [
    pair((priority) => conf(front(priority, block('track_file', 'level')))),
    'warning not-checked ash/keepalived.conf:9: The simulation of the election leaves out track_file.',
  ],
};

describe('the audit of keepalived', function () {
  const { clusterOf, verdictsOf, rowsOf } = keepalivedAudit(this, 'keepalived-election');

  for (const [name, files] of Object.entries(sound))
    it(`accepts ${name}`, async () => {
      expect(await verdictsOf(files)).to.deep.equal([]);
    });

  for (const [name, [files, ...expected]] of Object.entries(faulty))
    it(`finds ${name}`, async () => {
      expect(await verdictsOf(files)).to.deep.equal(expected);
    });

  const master = conf(check(-10), front(150, tracks('web'), 'state MASTER'));
  const backup = conf(check(-10), front(100, tracks('web'), 'state BACKUP'));
  const layouts = [
    ['keepalived-master.conf', 'keepalived-backup.conf'],
    ['master.conf', 'backup.conf'],
    ['keepalived.conf.master', 'keepalived.conf.backup'],
    ['keepalived.conf', 'backup/keepalived.conf'],
    ['master/keepalived.conf', 'backup/keepalived.conf'],
    ['etc/keepalived/keepalived-lb1.conf', 'etc/keepalived/keepalived-lb2.conf'],
  ] as const;
  for (const [one, other] of layouts)
    it(`takes ${one} and ${other} for two servers`, async () => {
      const verdicts = await verdictsOf({ [one]: master, [other]: backup });
      expect(verdicts.map((each) => each.split(': ')[0])).to.deep.equal([`serious no-takeover ${one}:13`]);
    });

  const databaseChecks = {
    'MySQL or MariaDB': 'mysqladmin ping',
    PostgreSQL: 'echo "select 1" | /opt/pg/bin/psql',
    Redis: '[ "$(redis-cli ping)" = PONG ]',
  };
  for (const [program, command] of Object.entries(databaseChecks))
    it(`does not vouch for ${program} if a check asks it`, async () => {
      expect(await verdictsOf(withScript(0, command))).to.deep.equal([
        `warning not-checked web.sh:2: This line uses ${program}, and lab does not check how its data gets to the other server.`,
      ]);
    });

  it('does not take a message or a file name for a database', async () => {
    const script = 'echo "mysql is elsewhere"\ntest -e /run/mysql-proxy.pid';
    expect(await verdictsOf(withScript(0, script))).to.deep.equal([]);
  });

  it('takes load balancing on trust', async () => {
    const balancer = block('virtual_server 192.0.2.50 80', block('real_server 192.0.2.61 80', 'weight 1'));
    const [first] = takenOnTrust(await clusterOf(pair((priority) => conf(front(priority), balancer))));
    expect(first?.message).to.contain('lab does not check the load balancing');
  });

  it('takes identical files for two servers if they are named after roles', async () => {
    const same = conf(front(100, 'state BACKUP', 'nopreempt'));
    const cluster = await clusterOf({ 'keepalived-master.conf': same, 'keepalived-standby.conf': same });
    expect(serversOf(cluster).map(({ name }) => name)).to.deep.equal(['master', 'standby']);
  });

  it('takes identical files for two servers if they are numbered, but not as versions', async () => {
    const same = conf(front(100, 'state BACKUP', 'nopreempt'));
    const namesOf = async (one: string, other: string) =>
      serversOf(await clusterOf({ [one]: same, [other]: same })).map(({ name }) => name);
    expect(await namesOf('keepalived-lb1.conf', 'keepalived-lb2.conf')).to.deep.equal(['lb1', 'lb2']);
    expect(await namesOf('keepalived.conf.web01', 'keepalived.conf.web02')).to.deep.equal(['web01', 'web02']);
    expect(await namesOf('keepalived-v1.conf', 'keepalived-v2.conf')).to.deep.equal(['this server']);
    expect(await namesOf('keepalived.conf.1', 'keepalived.conf.2')).to.deep.equal(['this server']);
  });

  it('does not take an old copy or a variant for a server', async () => {
    const serverCount = async (files: Files) => (await clusterOf(files)).configurations.length;
    expect(await serverCount({ 'keepalived.conf': master, 'keepalived-old.conf': backup })).to.equal(1);
    expect(await serverCount({ 'keepalived.conf': master, 'keepalived-2.conf': `${master}\n` })).to.equal(1);
    expect(await serverCount({ 'a.conf': conf(front(110)), 'b.conf': conf(back(100)) })).to.equal(1);
  });

  it('names the same servers in the summary as in the election', async () => {
    const nodesOf = async (files: Files) => clusterSummary(await clusterOf(files), {})[0]?.[1];
    expect(await nodesOf(weighted(0))).to.equal('ash, yew; keepalived');
    expect(await nodesOf({ 'keepalived.conf': conf(front(100)) })).to.equal('unknown; keepalived');
  });

  it('prints what happens after each failure', async () => {
    expect(await rowsOf(weighted(10))).to.deep.equal([
      'nothing: ash holds 192.0.2.50',
      'ash: yew takes over 192.0.2.50; ash takes over again when it returns',
      'check web on ash: nothing takes over: ash keeps 192.0.2.50',
      'interface eth0 on ash: yew takes over 192.0.2.50; ash takes over again when the interface recovers',
      'yew: nothing has to move',
    ]);
  });

  it('names every possible holder where timing decides', async () => {
    const rows = await rowsOf(
      servers(...[120, 110, 100].map((priority) => conf(front(priority, 'nopreempt')))),
    );
    expect(rows.slice(0, 2)).to.deep.equal([
      'nothing: ash or elm or yew holds 192.0.2.50, depending on timing',
      'ash: elm or yew takes over 192.0.2.50, depending on timing; nothing moves back when it returns',
    ]);
  });

  it('lets a backup rise beside a master that has to discard adverts', async () => {
    const files = servers(conf(front(110)), conf(front(110)), conf(front(90, 'advert_int 2')));
    const [ash, yew, elm] = serversOf(await clusterOf(files)).flatMap(({ routers }) => routers) as [
      Router,
      Router,
      Router,
    ];
    const states = settle({ routers: [ash, yew, elm], failed: [] }, [[ash, elm]]);
    expect(states.map((masters) => holdersOf('192.0.2.50', masters).join())).to.have.members([
      'ash,elm',
      'elm,yew',
    ]);
  });

  it('says what it assumes of a peer without a file', async () => {
    expect(await rowsOf({ 'keepalived.conf': conf(check(2), front(101, tracks('web'))) })).to.deep.equal([
      'this server: its peer takes over 192.0.2.50; the priorities decide when it returns',
      'check web on this server: the priority of its peer decides who holds 192.0.2.50',
      'interface eth0 on this server: its peer takes over 192.0.2.50; the priorities decide when the interface recovers',
      'assuming: the peer, whose file lab has not read, has matching settings',
    ]);
  });

  it('does not simulate files with variables', async () => {
    const files = pair((priority) => conf(`$PRIORITY=${priority}`, front(100, 'priority $PRIORITY')));
    expect(await rowsOf(files)).to.deep.equal(['unknown: lab cannot evaluate ash/keepalived.conf:1']);
  });

  describe('with a twin or DRBD', function () {
    const { findingsOf } = auditWithStoredAnswers(this, 'keepalived');

    it('builds no twin of three servers', async () => {
      const findings = await findingsOf({
        'keepalived.conf': conf(front(110, unicast('10.0.0.1', '10.0.0.2', '10.0.0.3'))),
      });
      expect(findings.map(({ message }) => message)).to.deep.equal([
        'lab cannot build a twin: this cluster has 3 nodes.',
        'Only 192.0.2.50 has to move. The files do not show which service answers there, so the audit covers neither that service nor its data.',
        'The other servers have matching files, with their own priorities.',
      ]);
    });

    const handlers = {
      'no handler': '',
      "Pacemaker's handler": 'handlers { fence-peer /usr/lib/drbd/crm-fence-peer.sh; }',
    };
    for (const [name, handler] of Object.entries(handlers))
      it(`recommends no handler of Pacemaker for a fencing policy with ${name}`, async () => {
        const policy = `$& disk { fencing resource-only; } ${handler}`;
        const findings = await findingsOf(
          edited(filesOf('keepalived'), 'web.res', 'meta-disk internal;', policy),
        );
        const remedies = findings
          .filter(({ id }) => id === 'policy-without-handler')
          .map(({ remedy }) => remedy);
        expect(remedies).to.deep.equal([
          'DRBD has no handler for keepalived. Write one that outdates or powers off the peer, or move to Pacemaker. Without the policy, a standby with old data can take over.',
        ]);
      });
  });

  it('knows which findings keep keepalived from starting', async () => {
    const obstaclesOf = async (name: string) =>
      audit(await clusterOf(faulty[name]?.[0] ?? {}))
        .filter(keepsFromStarting)
        .map(({ id }) => id);
    expect(await obstaclesOf('no router id')).to.deep.equal(['rejected']);
    expect(await obstaclesOf('one router id for two instances')).to.deep.equal(['rejected']);
    expect(await obstaclesOf('one source on both servers')).to.deep.equal([]);
  });
});
