import { expect } from 'chai';
import { withHarm } from '../../../../lab/store/migrations/older-kinds.ts';
import { judge } from '../../../../lab/check.ts';
import { fenceDevice } from '../../../../lab/faults/fence-device.ts';
import { stallWhenOwed } from '../../../../lab/checks/stall-when-owed.ts';
import { servedWhenOwed, stepsTaken } from '../../../../lab/campaigns/hunt/checks.ts';
import { outcomeOf } from '../../../../lab/campaigns/hunt/outcome.ts';
import { scenarioOf } from '../../../../lab/campaigns/hunt/scenario.ts';
import { withDetails } from '../../../../lab/software/event-details.ts';
import { migrateEvents } from '../../../../lab/store/migrations/older-details.ts';
import { addMissingServers } from '../../../../lab/store/migrations/older-hunt.ts';
import type { RunRecord } from '../../../../lab/results/record.ts';
import type { TimelineEvent } from '../../../../lab/results/events/timeline.ts';
import { TimeoutError } from '../../../../lab/util/errors.ts';
import { parseKernelLine } from '../../../../lab/software/linux/log.ts';
import { parsePacemakerLine } from '../../../../lab/software/pacemaker/log.ts';
import { verdictSentence } from '../../../../reports/run/verdict.ts';
import { drbd, event, healthy } from '../../../fakes/cluster-events.ts';
import { smallRecord } from '../../../fixtures/runs.ts';

const rests = {
  ...event(12, '', 'step', undefined, 'wait for the cluster to come to rest'),
  source: 'lab',
  shows: 'rest',
} as const;
const crash = [event(10, 'nfs01', 'fault-injected', 'power-off'), rests];
const cut = [event(2, 'nfs02', 'fault-injected', 'port-cut'), drbd(3, 'nfs01', 'connection:Connecting')];
const takeover = [
  drbd(19, 'nfs02', 'connection:Connecting'),
  drbd(20, 'nfs02', 'role:Primary'),
  event(21, 'nfs02', 'serving'),
];

/** A try whose steps and rest last 60 s. @param failed checks that fail beside those of the hunt */
function recordOf(
  events: TimelineEvent[],
  ackSeconds: number[],
  { failed = [] as string[], limit = NaN } = {},
): RunRecord {
  const base = smallRecord();
  const endMs = ackSeconds.map((seconds) => 1000 * seconds);
  const terms = Number.isNaN(limit) ? [] : [{ name: 'max-stall', seconds: limit, from: '' }];
  const stalls = [{ client: 'sv01', seconds: 12, startMs: 10_000, endMs: 22_000, open: false }];
  const record = {
    ...base,
    faults: [],
    events: [...healthy, drbd(0, 'nfs01', 'connection:Connected'), ...events],
    clients: base.clients.map((client) => ({
      ...client,
      lost: 3,
      readBacks: [{ reader: 'replica nfs02', records: 3, lost: 3, damaged: 0, examples: [0] }],
      samples: { ...client.samples, startMs: endMs, endMs, error: endMs.map(() => null) },
    })),
    windows: base.windows.slice(0, 1).map((each) => ({
      ...each,
      name: 'faults',
      startMs: 1000,
      endMs: 60_000,
      stalls,
      budget: { seconds: limit, terms },
    })),
  };
  const others = failed.map((name) => withHarm({ name, verdict: 'fail', message: name }));
  return { ...record, checks: [...judge(record, [stepsTaken, servedWhenOwed, stallWhenOwed]), ...others] };
}

const outcome = (...given: Parameters<typeof recordOf>) =>
  outcomeOf(recordOf(...given), [{ do: 'power-off', on: 'active' }]);

describe('the outcome of a try', () => {
  it('is inconclusive if the host was overloaded', () => {
    const { checks } = scenarioOf({ name: 'a', steps: [] });
    const results = judge({ ...smallRecord(), host: { steal: '50' } }, checks);
    const found = results.find(({ name }) => name === 'measurement-sound');
    expect(found?.verdict).to.equal('unknown');
    expect(found?.message).to.include('withheld 50.0 %');
  });

  it('has the same facts about each moment as the migration finds in its words', () => {
    const diskless = [
      event(2, 'nfs01', 'fault-injected', 'disk-error'),
      rests,
      drbd(13, 'nfs01', 'disk:Diskless'),
    ];
    const fenced = [
      ...crash,
      event(13, 'nfs02', 'fence-asked', 'nfs01'),
      event(14, 'nfs02', 'fault-injected', 'power-off'),
    ];
    const moments = [[...crash, ...takeover], diskless, fenced].flatMap(
      (events) => outcome(events, [9, 22, 59]).moments,
    );
    for (const { state, servers } of moments)
      expect(servers, state).to.deep.equal(addMissingServers({ state }).servers);
    expect(moments.flatMap(({ servers }) => [...servers.situations, ...servers.diskless])).to.include.members(
      ['whole', 'takeover', 'fencing', 'old-data', 'both-down', 'active'],
    );
  });

  it('needs an operator if the cluster never comes to rest', () => {
    expect(outcome([...crash, ...takeover], [9, 22, 59], { failed: ['came-to-rest'] }).harm?.kind).to.equal(
      'needs-operator',
    );
  });

  it('has no harm after a takeover, but moments around each change and after all of them', () => {
    const { harm, doubt, moments } = outcome([...crash, ...takeover], [9, 22, 59]);
    expect([harm, doubt]).to.deep.equal([undefined, undefined]);
    expect(moments.slice(0, 3).map(({ when, state }) => [when, state])).to.deep.equal([
      [{ wait: 14 }, 'down, old data | active'],
      [{ after: 'promoted', wait: 0.05 }, 'down, old data | primary'],
      [{ wait: 7.95 }, 'down | standby, just before promoted'],
    ]);
    expect(moments[0]).to.deep.include({ isAtRest: true, down: ['active'], behind: ['active'] });
  });

  it('does not count a step whose server went down first, but still judges the run', () => {
    const events = [{ ...event(9, '', 'step'), shows: 'step-skipped' as const }, ...crash];
    expect(stepsTaken.judge(recordOf(events, [59])).verdict).to.equal('unknown');
    const { harm, doubt, isMissed, moments } = outcome([...events, ...takeover], [59]);
    expect([harm, doubt, isMissed, moments]).to.deep.equal([undefined, undefined, true, []]);
    expect(outcome(events, [9]).harm?.kind).to.equal('no-service');
  });

  it('has a moment when a server that still runs is declared dead', () => {
    expect(outcome([rests, event(15, 'nfs01', 'peer-dead', 'nfs02')], [59]).moments[1]).to.deep.include({
      when: { after: 'peer-dead', wait: 0.05 },
      state: 'active | standby, declared dead',
    });
  });

  it('is a harm if the cluster stops DRBD on a server with every write, but not if its disk fails', () => {
    const device = (text: string) =>
      withDetails({ ...drbd(20, 'nfs02', 'connection:Off'), kind: 'log' as const, text });
    const dropped = [...crash, device('change device name:r0 volume:0 minor:0 disk:Diskless')];
    const stopped = [...dropped, device('destroy device name:r0 volume:0 minor:0')];
    expect([dropped, stopped].map((events) => outcome(events, [9]).harm?.kind)).to.deep.equal([
      undefined,
      'no-service',
    ]);
  });

  it('is a harm if a server with every write does not take over, with the cause', () => {
    expect(
      outcome(
        [...crash, event(15, 'nfs02', 'peer-dead', 'nfs01'), event(30, 'nfs02', 'fence-failed', 'nfs01')],
        [9],
      ).harm,
    ).to.include({ kind: 'no-service', cause: 'fencing failed' });
    expect(outcome(crash, [9]).harm).to.include({ kind: 'no-service', cause: 'after power-off' });
  });

  it('is a harm if nothing takes over with a slow fence device, but not with a broken one', () => {
    const kinds = [{ actSeconds: 15 }, { fails: true }].map((behaviour) => {
      const { name, effects } = fenceDevice(behaviour);
      const injected = {
        ...event(5, 'nfs02', 'fault-injected', name),
        effects,
      };
      return outcome([injected, ...crash], [9]).harm?.kind;
    });
    expect(kinds).to.deep.equal(['no-service', undefined]);
  });

  it('does not blame a missing takeover on what failed during the repair', () => {
    const causeWith = (seconds: number) => {
      const start = [
        event(seconds - 1, 'nfs02', 'resource-starting', 'fs'),
        event(seconds, 'nfs02', 'resource-failed', 'fs'),
      ];
      return outcome([...crash, ...start], [9]).harm?.causeId;
    };
    expect([30, 63].map(causeWith)).to.deep.equal(['resource-failed', undefined]);
  });

  it('blames a failed resource if the scheduler has proven that, but not for another proof', () => {
    const causeWith = (kind: 'failure' | 'location') => {
      const without = [{ kind, name: 'start', resource: 'fs', server: 'nfs02' }];
      const proof = {
        address: '192.168.33.20',
        service: 'nfs',
        resources: ['fs'],
        without,
        startsOn: 'nfs02',
      };
      const inspections = {
        healthy: null,
        outages: [{ atMs: 40_000, machines: {}, notKnown: { machines: {} }, proofs: [proof] }],
      };
      return outcomeOf({ ...recordOf(crash, [9]), inspections }, []).harm?.causeId;
    };
    expect([causeWith('failure'), causeWith('location')]).to.deep.equal(['resource-failed', undefined]);
  });

  it('is not excused by a broken fence device that was healed, but by one that was not', () => {
    const broken = event(2, 'nfs02', 'fault-injected', 'fence-device');
    const healed = event(3, 'nfs02', 'fault-healed', 'fence-device');
    const slow = {
      ...event(5, 'nfs02', 'fault-injected', 'fence-device'),
      effects: { fencing: 'slow' },
    } as const;
    expect(outcome([broken, healed, slow, ...crash], [9]).harm?.kind).to.equal('no-service');
    expect(outcome([broken, slow, ...crash], [9]).harm?.kind).to.equal(undefined);
  });

  describe('if the only running server has old data from 10 s on', () => {
    const withErrorAt = (seconds: number) => {
      const record = recordOf([...cut, ...crash], [4, 5, 6, 9, 9.875, 30, 70], {
        failed: ['no-failed-operation'],
      });
      for (const { samples } of record.clients)
        samples.error = samples.endMs.map((ms) => (ms === 1000 * seconds ? 'EIO' : null));
      return outcomeOf(record, []);
    };
    const withLockLostAt = (seconds: number) => {
      const record = recordOf([...cut, ...crash], [9, 70], { failed: ['locks-kept'] });
      const locks = record.locks ?? expect.fail('no locks');
      const tries = [{ startMs: 1000, endMs: 1001, result: 'refused' }];
      return outcomeOf({ ...record, locks: { ...locks, tries, lostMs: 1000 * seconds } }, []);
    };

    it('excuses the failed writes and the lost lock of that outage', () => {
      expect(withErrorAt(30)).to.include({ excused: 'no-failed-operation' }).and.not.have.property('harm');
      expect(withLockLostAt(30)).to.include({ excused: 'locks-kept' }).and.not.have.property('harm');
      expect(outcome([...cut, ...crash], [9])).to.not.have.property('excused');
    });

    it('excuses a write that failed moments before the failure was reported', () => {
      expect(withErrorAt(9.875)).to.have.property('excused');
    });

    it('does not excuse those of another time', () => {
      expect(withErrorAt(5).harm).to.include({ kind: 'failed-writes' });
      expect(withErrorAt(9).harm, 'just before the outage').to.include({ kind: 'failed-writes' });
      expect(withLockLostAt(6).harm).to.include({ kind: 'lost-lock' });
    });
  });

  it('counts failed writes during an ordinary takeover', () => {
    expect(outcome([...crash, ...takeover], [59], { failed: ['no-failed-operation'] }).harm).to.include({
      kind: 'failed-writes',
    });
  });

  it('blames a boot for lost writes only if the server has not reached its peer since', () => {
    const reboot = (seconds: number) => [
      event(seconds, 'nfs02', 'fault-injected', 'reset'),
      event(seconds + 0.1, 'nfs02', 'fault-lifted', 'reset'),
      event(seconds + 0.2, 'nfs02', 'fault-healed', 'reset'),
    ];
    const rejoin = ['nfs01', 'nfs02'].map((node) => drbd(1.5, node, 'connection:Connected'));
    const causeWith = (events: TimelineEvent[]) =>
      outcome([...events, ...takeover], [59], { failed: ['no-acknowledged-write-lost'] }).harm?.causeId;
    expect(causeWith([...cut, ...crash, ...reboot(13)])).to.equal('booted-alone');
    expect(causeWith([...reboot(1), ...rejoin, ...cut, ...crash])).to.equal('stale-takeover');
  });

  it('names the worst harm, and how the writes were lost', () => {
    const failed = ['redundancy-restored', 'no-acknowledged-write-lost'];
    expect(outcome([...cut, ...crash, ...takeover], [59], { failed }).harm).to.deep.equal({
      kind: 'lost-writes',
      cause: 'a standby with old data took over',
      causeId: 'stale-takeover',
      message: 'missing or damaged writes: 3 from sv01',
    });
  });

  it('blames two active servers only for writes that were lost while the replicas diverged', () => {
    const causeOfLosing = (write: number) => {
      const events = [rests, drbd(18, 'nfs01', 'connection:Connecting'), ...takeover];
      const record = recordOf(events, [5, 19, 25, 59], {
        failed: ['no-acknowledged-write-lost', 'never-two-active'],
      });
      record.tenures = [
        { of: 'replica', node: 'nfs01', fromMs: 0, toMs: 30_000 },
        { of: 'replica', node: 'nfs02', fromMs: 20_000, toMs: 60_000 },
      ];
      for (const client of record.clients)
        client.readBacks = [{ reader: 'replica nfs02', records: 3, lost: 1, damaged: 0, examples: [write] }];
      return [
        outcomeOf(record, []).harm?.causeId === 'both-active',
        verdictSentence(record).includes('because both servers'),
      ];
    };
    expect([0, 1, 2].map(causeOfLosing)).to.deep.equal([
      [false, false],
      [true, true],
      [true, true],
    ]);
  });

  it('blames a takeover with old data only for writes that were lost while the standby was behind', () => {
    const causeOfLosing = (write: number) => {
      const record = recordOf([...cut, ...crash, ...takeover], [1, 5, 59], {
        failed: ['no-acknowledged-write-lost'],
      });
      for (const client of record.clients)
        client.readBacks = [{ reader: 'replica nfs02', records: 2, lost: 1, damaged: 0, examples: [write] }];
      return [
        outcomeOf(record, []).harm?.causeId,
        verdictSentence(record).includes('took over with old data'),
      ];
    };
    expect([0, 1].map(causeOfLosing)).to.deep.equal([
      [undefined, false],
      ['stale-takeover', true],
    ]);
  });

  it('needs an operator because of a split brain only if the cluster has not recovered from it', () => {
    const splitBrain = event(4, 'nfs01', 'log', undefined, 'Split-Brain detected but unresolved');
    const causeAfter = (...events: TimelineEvent[]) =>
      outcome([...cut, splitBrain, ...events, ...crash, ...takeover], [9, 22, 59], {
        failed: ['redundancy-restored'],
      }).harm?.cause;
    expect(causeAfter()).to.contain('split brain');
    expect(causeAfter(drbd(6, 'nfs01', 'connection:Connected'))).to.equal('after power-off');
  });

  it('does not blame a missing takeover on a failure that the cluster had recovered from', () => {
    const recovered = [
      event(2, 'nfs01', 'resource-failed', 'fs'),
      drbd(3, 'nfs01', 'role:Secondary'),
      drbd(4, 'nfs01', 'role:Primary'),
      event(5, 'nfs01', 'serving'),
    ];
    const fencing = [event(15, 'nfs02', 'peer-dead', 'nfs01'), event(30, 'nfs02', 'fence-failed', 'nfs01')];
    expect(outcome([...recovered, ...crash], [9]).harm?.cause).to.equal('after power-off');
    expect(outcome([...recovered, ...crash, ...fencing], [9]).harm?.cause).to.equal('fencing failed');
  });

  it('needs an operator because of a failed resource only if no reboot has cleared the failure', () => {
    const reboot = (['fault-injected', 'fault-lifted', 'fault-healed'] as const).map((kind, n) =>
      event(30 + n, 'nfs02', kind, 'reset'),
    );
    const causeWith = (later: TimelineEvent[]) =>
      outcome([rests, event(20, 'nfs02', 'resource-failed', 'fs'), ...later], [59], {
        failed: ['redundancy-restored'],
      }).harm?.cause;
    expect([[], reboot].map(causeWith)).to.deep.equal(['a resource failed', 'after power-off']);
  });

  it('finds in the logs why a cluster needs an operator', () => {
    const stack =
      '2035-01-01T00:06:03.635853+00:00 nfs01 kernel: [  363.572649]  drbd_khelper+0x1ed/0x210 [drbd]';
    const causeWith = (text = '', kind: TimelineEvent['kind'] = 'log') =>
      outcome([rests, event(30, 'nfs01', kind, undefined, text)], [59], { failed: ['redundancy-restored'] })
        .harm?.cause;
    expect(causeWith(parseKernelLine(stack)?.text)).to.equal('a handler of DRBD hung');
    const fenced =
      '2035-01-01T00:04:04.365300+00:00 nfs01 pacemaker-controld[266]:  crit: We were allegedly just fenced by nfs02 for nfs02!';
    expect(causeWith(parsePacemakerLine(fenced)?.text)).to.include('a fenced server came back too soon');
    expect(
      causeWith('CRIT: Giving up resources due to failure of drbddisk::r0', 'takeover-failed'),
    ).to.include('heartbeat gave up');
  });

  it("counts a stall only against the user's limit", () => {
    const kindWith = (limit: number) => outcome([...crash, ...takeover], [59], { limit }).harm?.kind;
    expect([NaN, 13, 11].map(kindWith)).to.deep.equal([undefined, undefined, 'long-stall']);
  });

  it('has lost writes also if the moment of a later step never came', () => {
    expect(outcome([], [59], { failed: ['no-acknowledged-write-lost'] }).harm).to.include({
      kind: 'lost-writes',
    });
  });

  it('is in doubt after any other failed check, and if the clients stayed blocked after the repair', () => {
    const blocked = event(70, '', 'not-recovered', undefined, 'no write');
    expect(outcome([rests], [59], { failed: ['faults-proven'] }).doubt).to.include('faults-proven');
    expect(outcome([rests, blocked], [59]).doubt).to.equal('no write');
  });

  it('tells a moment that never came from a run that broke, and from a step that hung', () => {
    const waitedFor = (what: string) =>
      outcome(
        migrateEvents({
          events: [event(50, '', 'not-recovered', undefined, new TimeoutError(what, 1000, '').message)],
          faults: [],
        }),
        [59],
      );
    expect(waitedFor('the servers to run').doubt).to.match(/a step was not taken: .*the servers to run/);
    expect(waitedFor('the event promoted')).to.include({ isMissed: true }).and.not.have.property('doubt');
    expect(outcomeOf({ ...recordOf(crash, [9]), broken: 'no room' }, []))
      .to.include({ doubt: 'no room' })
      .and.not.have.property('harm');
  });
});
