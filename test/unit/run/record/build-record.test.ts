import { expect } from 'chai';
import { withEffectsOfName } from '../../../../lab/store/migrations/older-effects.ts';
import { hostClock } from '../../../../lab/util/time/lab-clock.ts';
import { noNfsLock } from '../../../../lab/run/writers/nfs-lock.ts';
import { crcOf, formatRecord, payloadOf } from '../../../../lab/run/writers/written-records.ts';
import type { WriterData } from '../../../../lab/probe.ts';
import { parseRecord } from '../../../fixtures/kept-records.ts';
import { buildRecord } from '../../../../lab/run/record/build-record.ts';
import { emptyRecord } from '../../../../lab/run/record/identity.ts';
import { observedOnBuilt, type RunMaterial } from '../../../../lab/run/record/observed-on-built.ts';
import { withPhases } from '../../../../lab/explain/phases.ts';
import { startJournal } from '../../../../lab/run/observe/journal.ts';
import type { Scenario, WindowRequest } from '../../../../lab/scenario.ts';
import type { ReadBackResult, Stack } from '../../../../lab/stack.ts';
import { phase } from '../../../../lab/stack/phase-marker.ts';
import type { Sample } from '../../../../lab/results/clients/stall.ts';
import type { TimelineEvent } from '../../../../lab/results/events/timeline.ts';
import { eventAt, servingOnFirst } from '../../../fixtures/one-stall.ts';
import { fakeLab } from '../../../fakes/lab.ts';
import { fakeManager, fakeService, fakeSpec, fakeStack } from '../../../fakes/stack.ts';

const scenario: Scenario = {
  name: 'hard-halt',
  title: 'It',
  question: '?',
  needs: [],
  run: () => Promise.resolve(),
  checks: [],
};
const intervalMs = 100;

/** A writer that is blocked from one time to another, and whose operations fail for a while after that. */
function writer(client: string, blockedMs: readonly [number, number], failing = 0): WriterData {
  const samples: Sample[] = Array.from({ length: 600 }, (_, n) => {
    const dueMs = n * intervalMs;
    const blocked = dueMs >= blockedMs[0] && dueMs < blockedMs[1];
    const index = n - Math.ceil(blockedMs[0] / intervalMs);
    const error = blocked && index < failing ? 'EIO' : null;
    const endMs = (blocked && error === null ? blockedMs[1] : dueMs) + 2.125;
    return { dueMs, startMs: dueMs + 0.5, endMs, error };
  });
  const ledger = samples.flatMap(({ error }, sequence) =>
    error === null ? [{ sequence, crc: crcOf(payloadOf(client, sequence)) }] : [],
  );
  return { client, intervalMs, samples, ledger, path: `/mnt/${client}` };
}

const event = (atMs: number, kind: string, node = 'nfs02'): TimelineEvent => ({
  atMs,
  uncertaintyMs: 1,
  source: 'cluster',
  node,
  kind: kind as TimelineEvent['kind'],
  text: kind,
});

function material(changes: Partial<RunMaterial> = {}): { material: RunMaterial; remove: () => void } {
  const stack = fakeStack({
    phases: ({ to }) =>
      ['peer-dead', 'mounted', 'promoted'].map((name) => ({
        name,
        matches: (each) => each.kind === name && each.node === to,
      })),
    budget: () => ({ seconds: 45, terms: [{ name: 'detect', seconds: 12, from: 'deadtime=10' }] }),
  });
  const { lab } = fakeLab();
  const { spec, remove } = fakeSpec(lab, stack);
  const started = startJournal();
  const journal = {
    ...started,
    dropped: 0,
    nowMs: () => 60_000,
    events: [
      event(10_000, 'fault-injected', 'nfs01'),
      event(19_250.5, 'peer-dead'),
      event(22_000, 'promoted'),
    ],
  };
  const data = [writer('sv01', [10_050, 30_000]), writer('sv02', [10_050, 33_333], 20)];
  const fault = {
    name: 'halt',
    node: 'nfs01',
    injectedAt: null,
    provenAt: null,
    healedAt: null,
    injectedMs: 10_000,
    provenMs: 14_000,
    healedMs: null,
    proof: ['silence'],
  };
  return {
    remove,
    material: {
      spec,
      scenario,
      lab,
      journal,
      data,
      readBacks: null,
      final: null,
      versions: {},
      isTrial: false,
      blow: null,
      load: null,
      locks: null,
      logs: new Map(),
      hostFacts: { cores: '2' },
      stage: {
        windows: [
          {
            name: 'failover',
            title: 'it',
            cause: 'node-lost',
            startMs: 9_900,
            endMs: 45_000,
            takeover: { cause: 'node-lost', from: 'nfs01', to: 'nfs02' },
          },
          {
            name: 'rejoin',
            title: 'back',
            cause: 'none',
            startMs: 45_000,
            endMs: 59_000,
            takeover: { cause: 'planned', from: 'nfs02', to: 'nfs01' },
          },
        ] as RunMaterial['stage']['windows'],
        faults: [fault],
        expectedActive: 'nfs01',
      },
      pcaps: [],
      ...changes,
    },
  };
}

const recordOfFacts = (made: RunMaterial) => buildRecord(observedOnBuilt(made), made.journal, null);

function explained(made: RunMaterial) {
  const facts = recordOfFacts(made);
  return withPhases(observedOnBuilt(made).withExpectations?.(facts) ?? facts);
}

describe('the record of a run', () => {
  const cleanups: (() => void)[] = [];
  afterEach(() => {
    for (const clean of cleanups.splice(0)) clean();
  });
  function built(changes: Partial<RunMaterial> = {}) {
    const { material: made, remove } = material(changes);
    cleanups.push(remove);
    return explained(made);
  }

  it('can be written and read again as it is', () => {
    const record = built();
    expect(parseRecord(JSON.stringify(record), 'it')).to.deep.equal(record);
  });

  it('has the stall of the client that waited longest, cut into phases that add up to it', () => {
    const record = built();
    const [window] = record.windows;
    expect(window?.worst).to.equal('sv02');
    expect(record.stallSeconds).to.equal(
      Math.max(...record.clients.map((client) => client.stallSeconds ?? 0)),
    );
    expect(record.stallSeconds).to.be.closeTo(33.335 - 10.102, 0.002);
    const sum = record.phases.reduce((total, phase) => total + Math.round((phase.seconds ?? 0) * 1000), 0);
    expect(sum).to.equal(Math.round((record.stallSeconds ?? 0) * 1000));
    expect(record.phases.map((phase) => [phase.name, phase.observed])).to.deep.equal([
      ['peer-dead', true],
      ['mounted', false],
      ['promoted', true],
      ['reconnect', true],
    ]);
  });

  it('explains the way back of the client by its own tries, and tells those of every client', () => {
    const { material: made, remove } = material();
    cleanups.push(remove);
    const tried = ['sv01', 'sv02'].map((client) => event(29_000, 'retransmission', client));
    const { events } = made.journal;
    const record = explained({ ...made, journal: { ...made.journal, events: [...events, ...tried] } });
    const text =
      'sv02 retried 18.9 s into its stall; the service was back after 11.9 s, and the next retry came 7.0 s later, 18.9 s after the stall began';
    expect(record.phases.at(-1)?.evidence).to.equal(`first acknowledgement (writer); ${text} (cluster)`);
    const told = record.events.filter((each) => each.kind === 'client-tries');
    expect(told.map((each) => each.node)).to.deep.equal(['sv01', 'sv02']);
    expect(told[1]).to.deep.include({ atMs: 29_000, text });
    expect(built().phases.at(-1)?.evidence).to.equal('first acknowledgement (writer)');
  });

  it('tells when a lock was taken, lost and given back', () => {
    const locks = {
      ...noNfsLock,
      holder: 'sv01',
      contender: 'sv02',
      outcome: 'lost' as const,
      reason: 'sv02 got it',
      takenMs: 800,
      lostMs: 31_000,
    };
    const record = built({ locks });
    expect(record.locks).to.deep.equal(locks);
    expect(
      record.events
        .filter((each) => each.kind.startsWith('lock'))
        .map(({ atMs, node, kind }) => [atMs, node, kind]),
    ).to.deep.equal([
      [800, 'sv01', 'lock-taken'],
      [31_000, 'sv02', 'lock-lost'],
    ]);
    expect(built({ locks: noNfsLock }).events.some((each) => each.kind.startsWith('lock'))).to.equal(false);
  });

  it('expects no takeover and no phases of one where nothing moves', () => {
    const rejoin = built().windows[1];
    expect(rejoin?.phases.map((phase) => phase.name)).to.deep.equal(['write']);
    expect(rejoin?.budget.terms[0]?.name).to.equal('no takeover');
    expect(rejoin?.stallSeconds).to.equal(0);
  });

  it('has only facts before it is explained: the stalls and the steps of the stack, but no phases', () => {
    const { material: made, remove } = material();
    cleanups.push(remove);
    const facts = recordOfFacts(made);
    expect(parseRecord(JSON.stringify(facts), 'it')).to.deep.equal(facts);
    expect(facts).to.deep.include({ verdict: 'unknown', checks: [], phases: [] });
    expect(facts.windows.map(({ worst, phases }) => [worst, phases])[0]).to.deep.equal(['sv02', []]);
    expect(facts.cluster.takeovers[0]).to.deep.equal({
      cause: 'node-lost',
      from: 'nfs01',
      to: 'nfs02',
      steps: [
        { name: 'peer-dead', ends: [{ kind: 'peer-dead', node: 'nfs02' }] },
        { name: 'mounted', ends: [] },
        { name: 'promoted', ends: [{ kind: 'promoted', node: 'nfs02' }] },
      ],
    });
    const stored = parseRecord(JSON.stringify(facts), 'it');
    expect(withPhases(stored).phases).to.deep.equal(built().phases);
  });

  /**
   * Returns the only window of a run in which nfs01 has the service. Its clients wait from 10.1 s to 33.3 s.
   */
  function windowWith(
    events: readonly TimelineEvent[],
    expected: Partial<WindowRequest> = {},
    stack: Partial<Stack> = {},
  ) {
    const { material: made, remove } = material();
    cleanups.push(remove);
    const windows = made.stage.windows
      .slice(0, 1)
      .map((window) => ({ ...window, cause: 'none', from: 'nfs01', ...expected }));
    const record = explained({
      ...made,
      spec: { ...made.spec, stack: { ...made.spec.stack, ...stack } },
      journal: { ...made.journal, events: [...servingOnFirst(0), ...events] },
      stage: { ...made.stage, windows: windows as RunMaterial['stage']['windows'] },
    });
    return record.windows[0] ?? expect.fail('there is no window');
  }

  const namesIn = ({ phases }: ReturnType<typeof windowWith>): string[] => phases.map(({ name }) => name);
  const byLab = (atMs: number, kind: TimelineEvent['kind'], subject: string, node = 'nfs01') =>
    withEffectsOfName(eventAt(atMs, kind, node, { source: 'lab', subject }));
  const cut = [byLab(10_000, 'fault-injected', 'link-cut'), byLab(20_000, 'fault-lifted', 'link-cut')];
  const peerDead = eventAt(19_250, 'peer-dead', 'nfs02', { subject: 'nfs01' });
  const byDrbd = (atMs: number, kind: TimelineEvent['kind'], node: string, subject = 'r0') =>
    eventAt(atMs, kind, node, { source: 'drbd', subject });
  const dropsPeer = (atMs: number, node = 'nfs01', subject = 'r0') => [
    eventAt(atMs, 'replication-silent', node, { source: 'kernel', subject }),
    {
      ...byDrbd(atMs, 'replication-lost', node, subject),
      drbd: { object: 'connection', connection: 'NetworkFailure' },
    },
  ];

  it('cuts the stall of a service that was to stay, and moved, as that of a takeover; the budget stays', () => {
    const lifted = byLab(30_000, 'fault-lifted', 'link-cut');
    const takeover = [peerDead, byDrbd(22_000, 'promoted', 'nfs02')];
    const moved = windowWith([...cut.slice(0, 1), ...takeover, lifted], { outageMs: 5500 });
    expect(namesIn(moved)).to.deep.equal(['peer-dead', 'mounted', 'promoted', 'reconnect']);
    expect(namesIn(windowWith(cut, { outageMs: 5500 }))).to.deep.equal(['outage', 'reconnect']);
    expect(moved.budget.seconds).to.equal(16);
  });

  it('does not give the first service the phases of a takeover if only another service moved', () => {
    const service = (title: string, subject: string, clients: string[]) => ({
      title,
      address: title,
      subjects: [subject],
      clients,
      workload: fakeService.workload,
      budget: () => ({ seconds: 45, terms: [] }),
    });
    const services = [service('web', 'r0', ['sv01', 'sv02']), service('orders', 'r1', [])] as const;
    const events = [
      ...dropsPeer(18_000, 'nfs01', 'r1'),
      byDrbd(19_000, 'promoted', 'nfs02', 'r1'),
      ...dropsPeer(20_000),
    ];
    const window = windowWith(events, {}, { services: () => services });
    expect(namesIn(window)).to.deep.equal(['outage', 'reconnect']);
    expect(window.phases[0]?.endMs).to.equal(20_000);
  });

  it('cuts the stall of a service that was to go, and stayed, where DRBD gave its peer up', () => {
    const stayed = windowWith([peerDead, ...dropsPeer(20_000)], { cause: 'node-lost' });
    expect(namesIn(stayed)).to.deep.equal(['outage', 'reconnect']);
    expect(stayed.budget.seconds).to.equal(45);
  });

  it('calls a stall in which a replica was given what it had missed a resync, and not a reconnection', () => {
    const connected = byDrbd(10_000, 'replication-connected', 'nfs01');
    expect(namesIn(windowWith([connected, byDrbd(20_000, 'resync-started', 'nfs01')]))).to.deep.equal([
      'resync',
    ]);
    expect(namesIn(windowWith([connected]))).to.deep.equal(['unexplained']);
  });

  it('cuts the stall of a repair where the service was there again, and allows its restart', () => {
    const action = (atMs: number, kind: TimelineEvent['kind'], action: string) =>
      eventAt(atMs, kind, 'nfs01', { subject: 'nfs', action });
    const restart = [
      action(10_000, 'resource-stopping', 'stop'),
      action(12_000, 'resource-stopped', 'stop'),
      action(12_100, 'resource-starting', 'start'),
      action(15_000, 'resource-started', 'start'),
      eventAt(15_000, 'serving', 'nfs01'),
    ];
    const window = windowWith(
      restart,
      { outageMs: 10_000, outageEnds: 'service-restarted' },
      { manager: () => ({ ...fakeManager, name: 'pacemaker' }) },
    );
    expect(namesIn(window)).to.deep.equal(['restart', 'reconnect']);
    expect(window.phases[0]?.endMs).to.equal(15_000);
    expect(window.budget.terms.map(({ name, seconds, phases }) => [name, seconds, phases])).to.deep.equal([
      ['outage', 10, ['restart']],
      ['retransmission', 10, ['reconnect']],
      ['no takeover', 5, ['reconnect', 'resync', 'write']],
    ]);
  });

  it('allows clients an outage that a fault makes, as much again for TCP, and what nothing may exceed', () => {
    const { budget } = windowWith(cut, { outageMs: 5500 });
    expect(budget.terms.map(({ name, seconds }) => [name, seconds])).to.deep.equal([
      ['outage', 5.5],
      ['retransmission', 5.5],
      ['no takeover', 5],
    ]);
    expect(budget.seconds).to.equal(16);
    expect(budget.terms[1]?.from).to.include('RFC 6298');
  });

  it('cuts the stall of an outage where the fault was lifted', () => {
    const { phases, stallSeconds } = windowWith(cut, { outageMs: 5500 });
    expect(phases.map(({ name, observed }) => [name, observed])).to.deep.equal([
      ['outage', true],
      ['reconnect', true],
    ]);
    expect(phases[0]?.seconds).to.be.closeTo(20 - 10.102, 0.01);
    const sum = phases.reduce((total, { seconds }) => total + (seconds ?? 0), 0);
    expect(sum).to.be.closeTo(stallSeconds ?? -1, 0.002);
  });

  const untilDropped = { outageMs: 10_500, outageEnds: 'replication-lost' } as const;

  it('ends an outage of the replication where DRBD gives its peer up: clients are answered at once then', () => {
    const { phases, budget } = windowWith(dropsPeer(20_000), untilDropped);
    expect(phases.map(({ name, observed }) => [name, observed])).to.deep.equal([
      ['outage', true],
      ['reconnect', true],
    ]);
    expect(budget.terms.map(({ name, seconds }) => [name, seconds])).to.deep.equal([
      ['outage', 10.5],
      ['no takeover', 5],
    ]);
    expect(namesIn(windowWith([], untilDropped))).to.deep.equal(['unexplained']);
  });

  it('does not end that outage when only the standby has given up', () => {
    const { phases } = windowWith([...dropsPeer(18_000, 'nfs02'), ...dropsPeer(20_000)], untilDropped);
    expect(phases[0]).to.include({ name: 'outage', endMs: 20_000 });
  });

  it('cuts the stall of servers without power into boot, waiting and start', () => {
    const events = [
      byLab(9950, 'fault-injected', 'power-off', 'nfs02'),
      byLab(10_000, 'fault-injected', 'power-off'),
      byLab(11_000, 'fault-lifted', 'power-off'),
      byLab(14_000, 'fault-healed', 'power-off'),
      byDrbd(14_000, 'demoted', 'nfs01'),
      byDrbd(20_000, 'promoted', 'nfs01'),
      eventAt(22_000, 'serving', 'nfs01'),
    ];
    const timer = 'wfc-timeout=6 of DRBD';
    const { phases, budget } = windowWith(
      events,
      { outageMs: 60_000, outageEnds: 'service-started' },
      {
        phases: ({ to }) => [phase('serve', { on: to })],
        waits: () => ({
          quietMs: 0,
          faultyMs: 0,
          startMs: 6000,
          retryMs: { resource: [], fencing: [] },
          governedBy: { 'wait-for-peer': timer },
        }),
      },
    );
    expect(phases.map(({ name, endMs }) => [name, endMs])).to.deep.equal([
      ['no-server', 11_000],
      ['server-boot', 14_000],
      ['wait-for-peer', 20_000],
      ['serve', 22_000],
      ['reconnect', 33_335.125],
    ]);
    expect(phases[2]?.governedBy).to.equal(timer);
    expect(budget.terms[0]?.phases).to.include.members(phases.slice(0, -1).map(({ name }) => name));
  });

  it('allows no outage where none was announced, nor in a takeover, but names it', () => {
    const undisturbed = windowWith(cut);
    expect(undisturbed.budget.terms.map(({ name }) => name)).to.deep.equal(['no takeover']);
    expect(undisturbed.budget.seconds).to.equal(5);
    expect(namesIn(undisturbed)).to.deep.equal(['outage', 'reconnect']);
    const takeover = { outageMs: 5500, cause: 'node-lost' } as const;
    expect(windowWith(cut, takeover).budget.seconds).to.equal(45);
  });

  it('has an outage of nothing when it was announced so', () => {
    const { budget } = windowWith(cut, { outageMs: 0 });
    expect(budget.seconds).to.equal(5);
    expect(budget.terms).to.have.length(3);
  });

  it('counts errors by name and tells when operations failed instead of blocking', () => {
    const record = built();
    const client = record.clients[1];
    expect(client?.errors).to.deep.equal({ EIO: 20 });
    expect(client?.failing).to.have.length(1);
    expect((client?.operations ?? 0) - (client?.acknowledged ?? 0)).to.equal(20);
    expect(record.events.some((each) => each.kind === 'writes-fail' && each.node === 'sv02')).to.equal(true);
  });

  it('has its events in order and what the others noticed of a fault', () => {
    const record = built();
    const times = record.events.map((each) => each.atMs);
    expect(times).to.deep.equal([...times].sort((a, b) => a - b));
    expect(record.faults[0]?.proof).to.deep.equal([
      'silence',
      'nfs02 noticed after 9.3 s: peer-dead (cluster)',
    ]);
  });

  it('knows nothing of losses when nothing was read back, and the worst of what was', () => {
    expect(built().clients.map((client) => client.lost)).to.deep.equal([null, null]);
    const data = [writer('sv01', [10_050, 30_000])];
    const whole = (data[0]?.ledger ?? []).map(({ sequence }) => formatRecord('sv01', sequence));
    const text = (lines: string[], reader: string) => ({ client: 'sv01', reader, text: lines.join('') });
    const readBacks = {
      texts: [text(whole, 'client sv02'), text(whole.slice(2), 'replica nfs01'), text([], 'replica nfs02')],
      replicas: null,
    };
    const [client] = built({ data, readBacks }).clients;
    expect(client?.lost).to.equal(whole.length);
    expect(client?.readBacks.map((one) => one.lost)).to.deep.equal([0, 2, whole.length]);
  });

  it('does not count what a replica lacks that is cut off', () => {
    const data = [writer('sv01', [10_050, 30_000])];
    const whole = (data[0]?.ledger ?? []).map(({ sequence }) => formatRecord('sv01', sequence));
    const text = (lines: string[], reader: string) => ({ client: 'sv01', reader, text: lines.join('') });
    const stale = { ...text([], 'replica nfs01'), cutOff: true };
    const lost = (...texts: ReadBackResult['texts']): number | null | undefined =>
      built({ data, readBacks: { texts, replicas: null } }).clients[0]?.lost;
    expect(lost(text(whole, 'client sv02'), stale)).to.equal(0);
    expect(lost(text(whole.slice(2), 'client sv02'), stale)).to.equal(2);
    expect(lost(stale)).to.equal(null);
  });

  it('claims no stall of clients that acknowledged nothing', () => {
    const silent: WriterData = { client: 'sv01', intervalMs, samples: [], ledger: [], path: '/mnt/x' };
    const record = built({ data: [silent] });
    expect(record.stallSeconds).to.equal(null);
    expect(record.windows[0]?.phases).to.deep.equal([]);
    expect(parseRecord(JSON.stringify(record), 'it').clients[0]?.stallSeconds).to.equal(null);
  });

  it('that never began is valid and unknown', () => {
    const { material: made, remove } = material();
    cleanups.push(remove);
    const record = emptyRecord(made.spec, scenario, 'qemu cannot fly');
    expect(parseRecord(JSON.stringify(record), 'it')).to.deep.equal(record);
    expect(record.verdict).to.equal('unknown');
    expect(record.id).to.match(/^\d{8}T\d{6}Z-fake-stack-hard-halt-[0-9a-f]{4}$/);
  });
});

describe('the journal', () => {
  it('tells times on the clock of the run and counts what it does not keep', () => {
    const journal = startJournal();
    journal.note({ source: 'lab', kind: 'log', text: 'x' }, journal.runStartMs + 12.3456789, 0.5);
    expect(journal.events[0]).to.include({ atMs: 12.346, uncertaintyMs: 0.5 });
    expect(journal.nowMs()).to.be.closeTo(hostClock.nowMs() - journal.runStartMs, 5);
    expect(journal.iso(1500)).to.equal(new Date(journal.startedAt.getTime() + 1500).toISOString());
    for (let i = 0; i < 20_000; i++) journal.note({ source: 'lab', kind: 'log', text: 'x' });
    expect([journal.events.length, journal.dropped]).to.deep.equal([20_000, 1]);
  });
});

describe('the command that repeats a run on a twin', () => {
  it('keeps the load and the length of the pause, or it would try something else', () => {
    const twin = {
      path: './cluster',
      writes: true,
      standIns: [],
      lines: {},
      timers: [],
      statements: [],
      definitions: {},
      set: ['token=1500'],
    };
    const { spec: base, remove } = fakeSpec(fakeLab().lab);
    remove();
    const spec = {
      ...base,
      stack: { ...base.stack, twin: () => twin },
      settings: { ...base.settings, token: 1500, load: 'files', 'pause.seconds': 4 },
    };
    expect(emptyRecord(spec, scenario, null).rerun?.set).to.deep.equal([
      'token=1500',
      'load=files',
      'pause.seconds=4',
    ]);
  });
});
