import { readFileSync, writeFileSync } from 'node:fs';
import { uptime } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { followServer } from '../../../lab/real-cluster/servers/follow-server.ts';
import { parseJournalEntry } from '../../../lab/real-cluster/servers/journal-entry.ts';
import { journalReader } from '../../../lab/real-cluster/servers/journal-events.ts';
import { monitorsOf } from '../../../lab/real-cluster/servers/monitors.ts';
import {
  commonTimers,
  detectionMsOf,
  parseServerFacts,
} from '../../../lab/real-cluster/servers/server-facts.ts';
import { newServerLog } from '../../../lab/real-cluster/servers/server-log.ts';
import { serverMachine } from '../../../lab/real-cluster/servers/server-machine.ts';
import { startJournal } from '../../../lab/run/observe/journal.ts';
import { inFolder } from '../cli/run-lab.ts';
import { fakeNetwork, isRunning, noSignal, until } from './rig.ts';
import { heartbeatFacts } from '../../../lab/software/heartbeat/facts.ts';

const server = { name: 'nfs1', destination: 'root@nfs1' };
const factsOf = (...lines: string[]) =>
  parseServerFacts(server, ['user 0', 'journal readable', ...lines].join('\n'));

function entry(boot: string, sinceBootMs: number, wallMs: number, program: string, message: unknown): string {
  return `${JSON.stringify({
    __CURSOR: `s=1;b=${boot};m=${Math.round(sinceBootMs)}`,
    _BOOT_ID: boot,
    __MONOTONIC_TIMESTAMP: String(Math.round(1000 * sinceBootMs)),
    __REALTIME_TIMESTAMP: String(Math.round(1000 * wallMs)),
    SYSLOG_IDENTIFIER: program,
    MESSAGE: message,
  })}\n`;
}

describe('the facts of a real server', () => {
  it('have its names, its manager and its timers', () => {
    const facts = factsOf(
      'name A.example.org',
      'name a-hb',
      'manager heartbeat',
      'deadtime 8000ms',
      'keepalive 2',
    );
    expect(facts).to.deep.include({ manager: heartbeatFacts, timers: { deadtime: 8, keepalive: 2 } });
    expect(facts.namesInLogs).to.have.members(['a.example.org', 'a-hb', 'a']);
    expect(detectionMsOf(facts.timers)).to.equal(10_000);
  });

  it('have no timer on which the servers disagree', () => {
    const timers = commonTimers([
      factsOf('token 3000', 'consensus 3600'),
      factsOf('token 5000', 'consensus 3600'),
    ]);
    expect([timers, detectionMsOf(timers)]).to.deep.equal([{ consensus: 3600 }, null]);
  });

  it('are refused without a journal that lab can read', () => {
    expect(() => parseServerFacts(server, 'user 1000\n')).to.throw('cannot read the journal of root@nfs1');
    expect(() => parseServerFacts(server, 'journal absent\n')).to.throw('has no journalctl');
  });

  it('come from commands that get their input, and whose answer has no banner', () =>
    inFolder(async (folder) => {
      const machine = serverMachine(fakeNetwork(folder).access, server);
      expect((await machine.exec("tr a 'b'", { input: 'a $(a)\n' })).stdout).to.equal('b $(b)\n');
    }));
});

describe("the entries of a real server's journal", () => {
  const kindOf = (program: string, message: unknown) => {
    const parsed = parseJournalEntry(entry('b', 1, 1, program, message));
    const facts = factsOf('manager pacemaker');
    return parsed && journalReader([facts], [])(parsed, facts, 0)[0]?.kind;
  };

  it('are events only if they come from the cluster', () => {
    expect(kindOf('pacemaker-controld', 'warning: Quorum lost')).to.equal('quorum-lost');
    expect(kindOf('pacemaker-controld', [...Buffer.from('Quorum lost \xff', 'latin1')])).to.equal(
      'quorum-lost',
    );
    expect(kindOf('etcd', 'warning: Quorum lost')).to.equal(undefined);
    expect(kindOf('pacemaker-controld', null)).to.equal(undefined);
  });

  it('include the errors of an agent with a hyphen in its name', () => {
    expect(kindOf('LVM-activate(vg)', 'ERROR: vg0: failed to activate.')).to.equal('log');
  });

  it('are kept only around outages, so that a long measurement does not grow', () => {
    const log = newServerLog();
    for (const minute of [1, 10, 20, 30]) log.add('nfs1', `minute ${minute}`, () => 60_000 * minute);
    log.keepAround([{ startMs: 620_000, endMs: 630_000 }], 1_810_000);
    expect(log.lines().map(({ line }) => line)).to.deep.equal(['minute 10', 'minute 30']);
  });

  it('leave out what DRBD 9 says about a single peer', () => {
    const service = { addresses: [], hasNfs4: false, drbdVersion: '8.4.11' };
    const lines = ['change resource name:r0 role:Primary', 'change connection name:r0 connection:StandAlone'];
    const kindsWith = (version: string) =>
      lines
        .flatMap((line) => monitorsOf(factsOf(`version drbd ${version}`), service).parse(line))
        .map(({ kind }) => kind);
    expect(kindsWith('8.4.11')).to.deep.equal(['promoted', 'replication-lost']);
    expect(kindsWith('9.2.5')).to.deep.equal(['promoted']);
  });
});

describe('following a real server', function () {
  this.timeout(60_000);

  for (const survives of [true, false])
    it(`goes on after a reboot with a wrong clock, whose journal ${survives ? 'survives' : 'is gone'}`, () =>
      inFolder(async (folder) => {
        const file = (name: string) => join(folder, name);
        const network = fakeNetwork(folder, `sed -u 's|/proc/sys/kernel/random/boot_id|${file('boot')}|'`);
        network.install(
          'journalctl',
          `case $* in *_BOOT_ID=aa) exec cat '${file('old')}' ;; esac; echo $$ >'${file('pid')}'; exec tail -n +1 -f '${file('new')}'`,
        );
        const now = (boot: string, text: string, wrongByMs = 0) =>
          entry(boot, 1000 * uptime(), Date.now() + wrongByMs, 'pacemaker-controld', text);
        writeFileSync(file('boot'), 'a-a\n');
        const first = now('aa', 'Node nfs2-hb state is now lost');
        writeFileSync(file('new'), `${first}{"torn\n`);
        const journal = startJournal();
        const monitors = { commands: [], parse: () => [], complaintIn: () => undefined };
        const facts = factsOf('manager pacemaker');
        const peer = { ...facts, name: 'nfs2', namesInLogs: ['nfs2-hb'] };
        const options = {
          access: network.access,
          journal,
          log: newServerLog(),
          monitors,
          readEntry: journalReader([facts, peer], []),
        };
        const followed = await followServer(facts, options, noSignal);
        const has = (kind: string) => journal.events.some((event) => event.kind === kind);
        await until('the first entries', () => followed.unreadableEntries === 1);
        const firstPid = Number(readFileSync(file('pid'), 'utf8'));

        network.cut();
        await until('journalctl to end with its shell', () => !isRunning(firstPid) && has('contact-lost'));
        writeFileSync(file('old'), survives ? first + now('aa', 'Quorum lost') : '');
        writeFileSync(file('boot'), 'b-b\n');
        const loggedMs = journal.nowMs();
        // This is logged before NTP has put the clock forward by an hour.
        writeFileSync(file('new'), now('bb', 'Quorum acquired', -3_600_000));
        network.mend();
        await until('the new boot', () => has('quorum-acquired'));
        await followed.stop();

        const fromLog = journal.events.filter(({ source }) => source === 'cluster');
        const kinds = ['peer-dead', ...(survives ? ['quorum-lost'] : []), 'quorum-acquired'];
        expect(fromLog.map(({ kind }) => kind)).to.deep.equal(kinds);
        expect(fromLog[0]?.subject).to.equal('nfs2');
        expect(fromLog.at(-1)?.atMs).to.be.closeTo(loggedMs, 1500);
        expect([has('server-rebooted'), has('contact-regained')]).to.deep.equal([true, true]);
        expect(followed.boots[0]?.hasSurvived).to.equal(survives);
        await until('journalctl to end', () => !isRunning(Number(readFileSync(file('pid'), 'utf8'))));
      }));
});
