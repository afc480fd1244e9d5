import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect } from 'chai';
import { withEffectsOfName } from '../../../lab/store/migrations/older-effects.ts';
import { withDetails } from '../../../lab/software/event-details.ts';
import type { EventKind } from '../../../lab/results/events/event-kinds.ts';
import { type RunRecord, type HoldingPeriod } from '../../../lab/results/record.ts';
import { galleryRun } from '../../fixtures/gallery.ts';
import { parseRecord } from '../../fixtures/kept-records.ts';
import type { KeptFinding } from '../../../lab/results/cluster/twin-facts.ts';
import { evidence } from '../../../lab/advice/finding-evidence.ts';
import { confirmedFindings } from '../../../lab/advice/confirmed-findings.ts';
import { harmSentences } from '../../../reports/run/harm-sentences.ts';
import { terminalLines } from '../../../reports/document/terminal.ts';
import { auditSection } from '../../../reports/run/sections/advice.ts';
import { splitBrainAdvice } from '../../../lab/advice/split-brain.ts';

const real = (name: string): RunRecord =>
  parseRecord(
    gunzipSync(readFileSync(new URL(`../../fixtures/${name}.json.gz`, import.meta.url))).toString(),
    name,
  );
const failback = real('records/schema-8-hard-halt');
const split = real('sequences/partition-without-fencing');
const linkCut = real('sequences/restart-after-split');
const stale = real('sequences/stale-standby');
const alone = real('sequences/diskless-primary-reboots');
const banned = real('sequences/banned-standby');
const lateFence = real('sequences/fence-delay-eats-timeout');
const moved = real('sequences/moved-then-lost');

/** Times are in seconds. */
interface Outline {
  scenario?: string;
  faults?: [name: string, node: string, from: number, to: number][];
  events?: [at: number, kind: EventKind, node: string, subject?: string, drbdSays?: string][];
  held?: [of: HoldingPeriod['of'], node: string, from: number, to: number][];
  stall?: number;
  lost?: number;
  lockLostAt?: number;
  error?: [at: number, name: string];
  settings?: RunRecord['settings'];
}

const effectsOf = (subject: string) =>
  withEffectsOfName({
    atMs: 0,
    uncertaintyMs: 0,
    source: 'lab',
    kind: 'fault-injected',
    subject,
    text: 'SIGKILL to nfsd',
  }).effects;

/** Returns a run in which server a is active at first. */
function run({
  faults = [],
  events = [],
  held = [],
  stall = 0,
  lost = 0,
  lockLostAt,
  error,
  ...rest
}: Outline): RunRecord {
  const [window, client, { locks }] = [failback.windows[0], failback.clients[0], failback];
  if (!window || !client || !locks) expect.fail('the example is incomplete');
  const first: typeof events = [
    [0, 'promoted', 'a', 'r0'],
    [0, 'demoted', 'b', 'r0'],
  ];
  return {
    ...failback,
    scenario: 'own',
    ...rest,
    durationMs: 200_000,
    faults: faults.map(([name, node, from, to]) => ({
      ...{ name, node, injectedAt: null, provenAt: null, healedAt: null, proof: [] },
      effects: effectsOf(name),
      ...{ injectedMs: 1000 * from, provenMs: 1000 * from, healedMs: 1000 * to },
    })),
    events: [...first, ...events].map(([at, kind, node, subject = '', text]) =>
      withDetails({
        ...{ atMs: 1000 * at, uncertaintyMs: 0, kind, node, subject, text: text ?? '' },
        source: text === undefined ? 'cluster' : 'drbd',
      }),
    ),
    tenures: held.map(([of, node, from, to]) => ({
      of,
      node,
      subject: of,
      fromMs: 1000 * from,
      toMs: 1000 * to,
    })),
    windows: [{ ...window, stallSeconds: stall }],
    clients: [
      {
        ...client,
        lost,
        samples: { ...client.samples, endMs: [1000 * (error?.[0] ?? 0)], error: [error?.[1] ?? null] },
      },
    ],
    locks: lockLostAt === undefined ? locks : { ...locks, outcome: 'lost', lostMs: 1000 * lockLostAt },
  };
}

const crash: Outline = { faults: [['power-off', 'a', 5, 100]], held: [['address', 'a', 0, 5]], stall: 95 };
const takeover: Outline = {
  ...crash,
  held: [
    ['address', 'a', 0, 5],
    ['address', 'b', 20, 200],
  ],
  stall: 15,
};
const killed: Outline = { faults: [['kill-daemon', 'a', 5, 100]], stall: 95 };
const noDisk: Outline = {
  scenario: 'planned-switchover',
  held: [
    ['replica', 'a', 0, 200],
    ['address', 'a', 0, 5],
    ['address', 'b', 6, 200],
  ],
};
const withDisk: Outline = {
  ...noDisk,
  held: [
    ['replica', 'a', 0, 7],
    ['address', 'b', 6, 200],
    ['replica', 'b', 8, 200],
  ],
};
const noData: Outline['events'] = [
  [5, 'log', 'a', 'r0', 'change device volume:0 disk:Inconsistent'],
  [6, 'replication-lost', 'a', 'r0', 'change connection connection:Connecting'],
];
const twoActive: Outline = {
  held: [
    ['replica', 'a', 0, 60],
    ['replica', 'b', 20, 50],
  ],
  lost: 9,
};
const outdated: RunRecord = {
  ...stale,
  events: stale.events.flatMap((event) =>
    event.kind === 'promoted' && event.node === 'nfs01' && event.atMs > 1000
      ? [withDetails({ ...event, kind: 'log' as const, text: 'change device volume:0 disk:Outdated' }), event]
      : event,
  ),
};
const resets: Case = [
  [],
  run({ ...crash, events: [[15, 'reset-itself', 'b', 'b']] }),
  run({ ...crash, events: [[15, 'reset-itself', 'a', 'a']] }),
  run({
    ...crash,
    events: [
      [12, 'resource-failed', 'b', 'files'],
      [15, 'reset-itself', 'b', 'b'],
    ],
  }),
];
const staysDown: Case = [
  ['web'],
  run(killed),
  run({ ...killed, events: [[70, 'resource-starting', 'a', 'web']] }),
  run({ ...killed, faults: [['kill-daemon', 'a', 5, 15]] }),
];

const webFailed = (record: RunRecord): RunRecord => ({
  ...record,
  events: [
    ...record.events,
    {
      atMs: 9000,
      uncertaintyMs: 0,
      source: 'cluster',
      kind: 'log',
      text: '',
      shows: 'monitor-failed',
      resource: 'web',
    },
  ],
});

const lateLun: Outline = {
  held: [['address', 'b', 20, 200]],
  events: [
    [22, 'resource-started', 'b', 'target'],
    [25, 'resource-started', 'b', 'lun'],
  ],
};

type Case = [about: string[], fits: RunRecord, ...doesNotFit: RunRecord[]];
const cases: Record<string, Case> = {
  'no-fencing': [[], split, stale, lateFence, run({ ...twoActive, events: [[30, 'fenced', 'b', 'a']] })],
  'fence-delay-eats-timeout': [
    ['ash'],
    lateFence,
    banned,
    { ...lateFence, settings: { 'fence.failing': 'all' } },
  ],
  'fence-race': [
    [],
    run({
      events: [
        [9, 'fenced', 'a', 'b'],
        [9.1, 'fenced', 'b', 'a'],
      ],
    }),
    lateFence,
  ],
  'sbd-without-majority': resets,
  'watchdog-before-vote': resets,
  votes: [
    [],
    run({ ...crash, events: [[12, 'quorum-lost', 'b']] }),
    run({ ...takeover, events: [[12, 'quorum-lost', 'b']] }),
    run({
      ...crash,
      events: [
        [12, 'quorum-lost', 'b'],
        [14, 'fence-failed', 'b', 'a'],
      ],
    }),
  ],
  'one-link': [[], linkCut, split],
  'clients-unwatched': [
    [],
    run({ scenario: 'service-cable-cut', faults: [['link-cut', 'a', 5, 60]], stall: 55 }),
    run({
      scenario: 'service-cable-cut',
      faults: [['link-cut', 'a', 5, 60]],
      stall: 55,
      events: [[12, 'peer-dead', 'b']],
    }),
  ],
  'two-primaries': [[], run(twoActive), split, real('records/schema-4-split-brain')],
  'async-export': [[], galleryRun('async-export'), run(takeover), stale, split, alone],
  'async-replication': [['A'], galleryRun('protocol-a'), run(takeover), stale, split],
  'stale-takeover': [[], stale, split, alone],
  'handler-never-called': [[], stale, split, alone],
  'forced-promotion': [[], outdated, stale],
  'boots-alone': [[], alone, stale],
  'ignores-quorum': [[], alone, stale],
  'policy-without-handler': [
    ['disk'],
    run({ ...crash, events: [[15, 'resource-failed', 'b', 'disk']] }),
    run({ ...crash, events: [[15, 'resource-failed', 'b', 'files']] }),
  ],
  'handler-hangs': [
    [],
    run({ events: noData }),
    run({ events: [...noData, [7, 'halted-itself', 'a']] }),
    real('sequences/diskless-then-cut'),
  ],
  'discards-writes': [
    [],
    run({ ...twoActive, events: [[55, 'resync-started', 'b']] }),
    run({
      ...twoActive,
      events: [
        [52, 'order', 'b'],
        [55, 'resync-started', 'b'],
      ],
    }),
  ],
  'not-tied-to-data': [
    ['files'],
    run({
      events: [
        [15, 'resource-starting', 'b', 'files'],
        [16, 'resource-failed', 'b', 'files'],
      ],
    }),
    run({
      events: [
        [14, 'promoted', 'b', 'r0'],
        [15, 'resource-starting', 'b', 'files'],
        [16, 'resource-failed', 'b', 'files'],
      ],
    }),
  ],
  'address-elsewhere': [['address'], run(noDisk), run(withDisk)],
  'stop-keeps-disk': [[], run(noDisk), run(withDisk), run({ ...noDisk, scenario: 'own' })],
  'no-takeover': [
    ['app1', 'ash', 'a'],
    banned,
    lateFence,
    run({ ...takeover, events: [[12, 'peer-dead', 'b', 'a']] }),
    run({ ...crash, faults: [['power-off', 'a', 5, 14]], events: [[12, 'peer-dead', 'b', 'a']] }),
  ],
  'storage-follows-service': [
    [],
    run({ scenario: 'planned-switchover', stall: 90 }),
    run({ scenario: 'planned-switchover', stall: 90, events: [[60, 'resource-failed', 'a', 'files']] }),
  ],
  'fails-back': [[], failback, moved, split, stale, banned, run(takeover)],
  'not-restarted': [
    ['web'],
    webFailed(run(killed)),
    run(killed),
    webFailed(run({ ...killed, events: [[70, 'resource-starting', 'a', 'web']] })),
  ],
  unwatched: staysDown,
  'waits-for-lease': [
    ['share'],
    run({
      events: [
        [5, 'resource-stopping', 'a', 'share'],
        [97, 'resource-stopped', 'a', 'share'],
      ],
    }),
    run({
      events: [
        [5, 'resource-stopping', 'a', 'files'],
        [97, 'resource-stopped', 'a', 'files'],
      ],
    }),
  ],
  'state-stays-behind': [
    [],
    real('records/schema-4-hard-halt'),
    failback,
    split,
    run({ ...takeover, lockLostAt: 10 }),
  ],
  'server-scope': [
    [],
    run({ ...takeover, lockLostAt: 30, settings: { 'nfs.version': '4.2' } }),
    run({ ...takeover, lockLostAt: 30, settings: { 'nfs.version': '4.0' } }),
    run({ ...crash, lockLostAt: 30, settings: { 'nfs.version': '4.2' } }),
  ],
  'address-before-export': [
    ['share'],
    run({
      error: [21, 'EACCES'],
      events: [
        [20, 'address-added', 'b'],
        [22, 'resource-started', 'b', 'share'],
      ],
    }),
    run({
      error: [30, 'ESTALE'],
      events: [
        [20, 'address-added', 'b'],
        [22, 'resource-started', 'b', 'share'],
      ],
    }),
    run({ error: [21, 'EIO'], events: [[20, 'address-added', 'b']] }),
  ],
  'address-before-lun': [
    ['target', 'lun'],
    run({ ...lateLun, error: [23, 'EIO'] }),
    run({ ...lateLun, error: [21, 'EIO'] }),
    run({ ...lateLun, error: [26, 'EIO'] }),
    run({ ...lateLun, error: [23, 'ENOSPC'] }),
    run({ ...lateLun, error: [23, 'EIO'], held: [['address', 'a', 0, 200]] }),
  ],
};

const twin = {
  path: '/my cluster',
  writes: true,
  standIns: [],
  lines: {},
  timers: [],
  statements: [],
  definitions: {},
};
const audited = (record: RunRecord, ...findings: Partial<KeptFinding>[]): RunRecord => ({
  ...record,
  twin: {
    ...twin,
    findings: findings.map((each) => ({
      id: '',
      file: 'crm.txt',
      line: 7,
      message: 'It is so.',
      remedy: 'Change it.',
      ...each,
    })),
  },
});

describe('a finding of the audit', () => {
  for (const id of Object.keys(evidence))
    it(`is confirmed only by its own harm: ${id}`, () => {
      const [about, ...records] = cases[id] ?? expect.fail('no case');
      expect(records.map((each) => confirmedFindings(audited(each, { id, about })).length)).to.deep.equal(
        records.map((_, n) => (n === 0 ? 1 : 0)),
      );
    });

  it('is confirmed if a LUN stops before its address, unless the target has stopped too', () => {
    const confirmedAt = (errorAt: number, about = ['target', 'lun']) => {
      const record = run({
        held: [['address', 'a', 0, 30]],
        events: [
          [20, 'resource-stopping', 'a', 'lun'],
          [22, 'resource-stopping', 'a', 'target'],
        ],
        error: [errorAt, 'EIO'],
      });
      return confirmedFindings(audited(record, { id: 'address-before-lun', about })).map(({ harm }) => harm);
    };
    expect(confirmedAt(21)).to.deep.equal(['clients reached a target without its LUN']);
    expect([confirmedAt(19), confirmedAt(23), confirmedAt(21, [])]).to.deep.equal([[], [], []]);
  });

  it('begins the summary of a failed run with a whole sentence', () => {
    const failed: RunRecord = { ...run({ ...lateLun, error: [23, 'EIO'] }), verdict: 'fail' };
    const record = audited(failed, { id: 'address-before-lun', about: ['target', 'lun'] });
    expect(harmSentences(record)).to.deep.equal(['Clients reached a target without its LUN.']);
  });

  it('is not confirmed if it is about another server, or unknown to this release', () => {
    expect(
      confirmedFindings(audited(banned, { id: 'no-takeover', about: ['app2'] }, { id: 'toString' })),
    ).to.deep.equal([]);
  });

  it('is not blamed for a split brain if the run switched fencing off', () => {
    const { twin: own } = audited(split, { id: 'no-fencing' });
    const set = ['property.stonith-enabled=false'];
    expect(confirmedFindings({ ...split, twin: { ...twin, ...own, set } })).to.deep.equal([]);
  });

  it('tries fencing with a scenario that runs on a fenced cluster', () => {
    const record = audited(
      {
        ...split,
        scenario: 'split-brain',
        rerun: { scenario: 'split-brain', stack: './my-cluster', set: [] },
      },
      { id: 'no-fencing', set: ['property.stonith-enabled=true'] },
    );
    expect(confirmedFindings(record)[0]?.advice.tryIt).to.match(/^lab scenario cluster-link-cut /);
  });

  it('has one command with the file of the scenario, the settings of the run and the remedy', () => {
    const rerun = { scenario: '/a/scenario.yaml', stack: '/my cluster', set: ['deadtime=5'] };
    const record = audited(
      { ...failback, rerun },
      { id: 'fails-back', set: ['autoFailback=off'] },
      { id: 'no-fencing', set: ['a=b'] },
    );
    expect(terminalLines(auditSection(record), { colour: false, width: 60 })).to.deep.equal([
      'What the audit predicted',
      'crm.txt:7  fails-back: It is so.',
      '           Change it.',
      "           Try it: lab scenario /a/scenario.yaml --stack '/my cluster' --set deadtime=5 --set autoFailback=off --seed 7",
    ]);
    const blow = { seed: 7, run: 2, of: 3, heartbeatIntervalMs: 2000, waitMs: 900 };
    expect(confirmedFindings({ ...record, blow })[0]?.advice.tryIt).to.include('--seed 7 --repeat 3');
  });
});

describe('the advice against lost writes', () => {
  it('names another stack only for a built-in one', () => {
    expect(splitBrainAdvice(split)?.change).to.contain('--stack pacemaker-nfs');
    expect(splitBrainAdvice({ ...split, twin })?.change).to.contain('stonith_host');
    expect(
      splitBrainAdvice({ ...split, twin, cluster: { ...split.cluster, manager: 'keepalived' } })?.change,
    ).to.equal(undefined);
    expect(
      splitBrainAdvice({ ...stale, twin, cluster: { ...stale.cluster, manager: 'pacemaker' } })?.change,
    ).to.contain('--set drbd.fencing');
  });

  it('names no fencing policy that would not have helped', () => {
    expect(splitBrainAdvice({ ...alone, twin })).to.equal(undefined);
  });

  it('does not suggest what the cluster has already', () => {
    expect(splitBrainAdvice({ ...split, stack: 'pacemaker-nfs' })).to.equal(undefined);
    expect(splitBrainAdvice({ ...stale, settings: { 'drbd.fencing': 'resource-only' } })).to.equal(undefined);
  });

  it('is left to a confirmed finding', () => {
    expect(splitBrainAdvice(audited(split, { id: 'no-fencing' }))).to.equal(undefined);
  });
});
