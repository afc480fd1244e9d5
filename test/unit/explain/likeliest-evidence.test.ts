import { expect } from 'chai';
import { outagesOf } from '../../../lab/explain/outages.ts';
import type { RunRecord } from '../../../lab/results/record.ts';
import type { TimelineEvent } from '../../../lab/results/events/timeline.ts';
import { verdictSentence } from '../../../reports/run/verdict.ts';
import { event } from '../../fakes/cluster-events.ts';
import { begins, ends, fails, line, stalledRun, unplugged } from '../../fakes/stalled-run.ts';
import {
  afterMove,
  command,
  frame,
  inspectedRun,
  serviceAddress,
  type Changes,
} from '../../fixtures/inspected-run.ts';

const outageOf = (record: RunRecord) => outagesOf(record)[0] ?? expect.fail('no outage');

describe('the likeliest evidence in the logs', () => {
  /** The scenario runs a command at 2 s, and the clients stall from 10 s on, although nfs01 keeps the service. */
  const runWith = (events: TimelineEvent[], healthy: string[] = []): RunRecord => ({
    ...stalledRun([command(2), ...events]),
    healthyLogs: healthy.map((text) => ({ node: 'nfs02', text })),
  });
  const quoted = (...parts: Parameters<typeof runWith>) => outageOf(runWith(...parts)).evidence.line?.text;

  it('is a new problem, even from before the outage, and never a cause', () => {
    const record = runWith([line(3, 'nfs01', 'appd: the licence has expired')]);
    expect(verdictSentence(record)).to.contain(
      'lab cannot explain it. The likeliest evidence: nfs01 logged “the licence has expired” 7.0 s earlier.',
    );
    expect(outageOf(record).causes).to.deep.equal([]);
  });

  it('is not what a healthy server has logged with other numbers', () => {
    const events = [
      line(11, 'nfs01', 'appd: error: job 4711 on nfs01 failed at Jan  3 10:00:01'),
      line(12, 'nfs01', 'appd: warning: the queue is blocked'),
    ];
    expect(quoted(events)).to.equal('job 4711 on nfs01 failed at Jan 3 10:00:01');
    expect(quoted(events, ['appd: error: job 9f on nfs02 failed at Feb 12 09:15:00'])).to.equal(
      'the queue is blocked',
    );
  });

  it('is not what was logged before the fault, if the record has nothing from before the run', () => {
    const nagging = [1, 12].map((seconds) => line(seconds, 'nfs01', 'appd: error: no mail server'));
    expect(outageOf(stalledRun([command(2), ...nagging])).evidence.line).to.equal(undefined);
  });

  it('is not what every loss of a peer brings, or what a normal probe logs', () => {
    const routine = [
      event(12, 'nfs01', 'replication-silent', 'r0', 'drbd r0: PingAck did not arrive in time.'),
      line(12, 'nfs01', 'corosync: [KNET  ] link: host: 2 link: 0 is down'),
      line(13, 'nfs01', "Filesystem(fs): WARNING: Couldn't find device [/dev/drbd0]"),
    ];
    expect(
      outageOf(runWith(routine)).story.flatMap(({ quotes = [] }) => quotes.filter((each) => each.isTrouble)),
    ).to.deep.equal([]);
  });

  it('may be a flaw from the start, if it names the script that has failed', () => {
    const refused = [20, 30, 45].map((seconds) => frame(seconds, 'nfs02', 'connection-refused'));
    const events = [
      unplugged,
      event(13, 'nfs02', 'became-master'),
      ...refused,
      frame(44, 'sv01', 'connection-attempt'),
    ];
    const base = stalledRun(events, { manager: 'keepalived' });
    const statements = [{ file: 'keepalived.conf', line: 9, text: 'notify_master /etc/start.sh' }];
    const flaw = (script: string) => ({
      node: 'nfs02',
      text: `Keepalived_vrrp: Unsafe permissions for '${script}'`,
    });
    const recordWith = (script: string): RunRecord => ({
      ...base,
      twin: base.twin && { ...base.twin, statements },
      healthyLogs: [flaw(script)],
    });
    expect(verdictSentence(recordWith('/etc/start.sh'))).to.contain(
      "nfs02 logged “Unsafe permissions for '/etc/start.sh'” before the run.",
    );
    expect(outageOf(recordWith('/etc/mail.sh')).evidence.line).to.equal(undefined);
  });
});

describe('the reason for a start that times out', () => {
  const reasonWith = (events: TimelineEvent[], healthy: string[] = []) => {
    const start = [
      begins(12, 'nfs02', 'start', 'db'),
      fails(42, 'nfs02', 'start', 'db', 'Timed Out after 30s'),
    ];
    const retry = [begins(48, 'nfs02', 'start', 'db'), ends(49, 'nfs02', 'db')];
    const healthyLogs = healthy.map((text) => ({ node: 'nfs01', text }));
    return outageOf({ ...stalledRun([unplugged, ...start, ...retry, ...events]), healthyLogs }).causes[0]
      ?.reason;
  };
  const stalePid = line(12.1, 'nfs02', 'pgsql(db): ERROR: command failed: kill -s 0 1327');
  const fatal = '/var/log/db.log: FATAL:  could not open log file';

  it("is in the application's own words", () => {
    expect(reasonWith([stalePid, line(13, 'nfs02', fatal)])).to.equal('FATAL: could not open log file');
  });

  it('is not what the application logs at each start', () => {
    expect(reasonWith([stalePid, line(13, 'nfs02', fatal)], [fatal])).to.equal(
      'command failed: kill -s 0 1327',
    );
  });

  it('is not an error after which the agent has continued', () => {
    const next = line(12.2, 'nfs02', 'pgsql(db): INFO: start command sent');
    expect(reasonWith([stalePid, next])).to.equal('start command sent');
  });
});

describe('a difference as the likeliest evidence', () => {
  const obstacleWith = (changes: Changes) => {
    const windows = stalledRun([]).windows.map((each) => ({ ...each, endMs: 60_000 }));
    return outageOf({ ...inspectedRun({ outages: [afterMove(changes)], error: 'ETIMEDOUT' }), windows })
      .evidence.obstacle;
  };
  const firewall = (rule: string): Changes => ({ nfs02: { firewall: [rule] } });
  const ssh = '0.0.0.0:22 sshd';

  for (const rule of [
    'input: ip daddr @vips drop',
    'chain ufw: tcp dport 2049 drop',
    '-A INPUT -p tcp --dport 2049 -j DROP',
  ])
    it(`is a rule that lab cannot evaluate: ${rule}`, () => {
      expect(obstacleWith(firewall(rule))).to.equal(`nfs02 has a new firewall rule (${rule})`);
    });

  const caught: Record<string, Changes> = {
    '/srv on nfs02 is full': { nfs02: { full: ['/srv'] } },
    'nfs02 has mounted /srv read-only': { nfs02: { mount: ['/dev/drbd0 /srv ext4 ro,relatime'] } },
    'socat on nfs02 listens on 0.0.0.0:2049 instead of ganesha.nfsd': {
      nfs02: { listening: [ssh, '0.0.0.0:2049 socat'] },
    },
    'ganesha.nfsd on nfs02 listens on 127.0.0.1:2049 instead of 0.0.0.0:2049': {
      nfs02: { listening: [ssh, '127.0.0.1:2049 ganesha.nfsd'] },
    },
    'eth0 on nfs02, which has the service address, is down': {
      nfs02: { link: ['eth0 down mtu 1500 52:54:00:00:00:22'] },
    },
    [`sv01 has the address ${serviceAddress} too`]: { sv01: { address: [`${serviceAddress}/24 on eth0`] } },
  };
  for (const [clause, changes] of Object.entries(caught))
    it(`is that ${clause}`, () => {
      expect(obstacleWith(changes)).to.equal(clause);
    });

  const nearMisses: Record<string, Changes> = {
    'a rule for another port': firewall('chain ufw: tcp dport 22 drop'),
    'a legacy rule for another port': firewall('-A INPUT -p tcp --dport 22 -j DROP'),
    'a rule on the standby': { nfs01: { firewall: ['input: ip daddr @vips drop'] } },
    'another full file system': { nfs02: { full: ['/var/spool'] } },
    'a rule that is the cause anyway': firewall('input: tcp dport 2049 drop'),
  };
  for (const [title, changes] of Object.entries(nearMisses))
    it(`is not ${title}`, () => {
      expect(obstacleWith(changes)).to.equal(undefined);
    });
});

describe('the holders of a busy mount', () => {
  const becauseWith = (message: string) => {
    const stop = [
      begins(10, 'nfs01', 'stop', 'fs'),
      line(11, 'nfs01', message),
      fails(40, 'nfs01', 'stop', 'fs'),
    ];
    const holder = ["/srv the kernel's NFS server", '/data the process tar'];
    const record = stalledRun([...stop, begins(48, 'nfs02', 'start', 'fs'), ends(49, 'nfs02', 'fs')]);
    const inspections = {
      healthy: null,
      outages: [{ atMs: 20_000, proofs: [], machines: { nfs01: { holder } }, notKnown: { machines: {} } }],
    };
    return outageOf({ ...record, inspections }).causes[0]?.because;
  };

  it('are named for the mount point that the agent could not unmount', () => {
    expect(becauseWith("Filesystem(fs): ERROR: Couldn't unmount /srv; trying again")).to.equal(
      "the stop of fs on nfs01 fails while the kernel's NFS server holds /srv",
    );
    expect(becauseWith('Filesystem(fs): ERROR: no such device')).to.equal('the stop of fs on nfs01 fails');
  });
});
