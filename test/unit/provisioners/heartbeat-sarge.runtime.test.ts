import { expect } from 'chai';
import { InfrastructureError } from '../../../lab/util/errors.ts';
import { resolveSettings } from '../../../lab/stack/settings.ts';
import type { Settings } from '../../../lab/stack.ts';
import { problemsOf } from '../../../lab/results/cluster/health.ts';
import type { TimelineEvent } from '../../../lab/results/events/timeline.ts';
import { heartbeatSarge } from '../../../provisioners/heartbeat-sarge.ts';
import { layout, topology } from '../../../provisioners/heartbeat-sarge/layout.ts';
import { checksumsMatch, judgeVerify } from '../../../provisioners/model/compare-replicas.ts';
import { parseEncoded, replicaReader } from '../../../provisioners/model/replicas.ts';
import type { Reachable } from '../../../provisioners/model/cluster-model.ts';
import { fakeLab } from '../../fakes/lab.ts';
import { phasesIn } from '../../fixtures/one-stall.ts';
import { healthScript, membersOf } from './members.ts';
import { mainWorkload } from '../../../lab/stack/lookups.ts';

const { health, redundant, budget, timeouts, phases } = membersOf(heartbeatSarge);

function settings(overrides: Record<string, string> = {}): Settings {
  return resolveSettings(heartbeatSarge, overrides);
}

function procDrbd(
  roles: string,
  { connection = 'Connected', disks = 'UpToDate/UpToDate', oos = 0 } = {},
): string {
  return [
    'version: 8.4.11 (api:1/proto:86-101)',
    'srcversion: 6E5F1B1A2C3D4E5F6A7B8C9',
    ` 0: cs:${connection} ro:${roles} ds:${disks} C r-----`,
    `    ns:10384 nr:0 dw:10384 dr:1749 al:8 bm:0 lo:0 pe:0 ua:0 ap:0 ep:1 wo:f oos:${oos}`,
    '',
  ].join('\n');
}

function stateText(peer: string, options: { serving?: boolean; link?: string; drbd?: string } = {}): string {
  const { serving = true, link = 'up' } = options;
  const { drbd = procDrbd(serving ? 'Primary/Secondary' : 'Secondary/Primary') } = options;
  return [
    '=== peer',
    peer,
    '=== link0',
    link,
    '=== addresses',
    '3: eth1    inet 192.168.33.21/24 brd 192.168.33.255 scope global eth1\\       valid_lft forever',
    ...(serving ? ['3: eth1    inet 192.168.33.20/24 brd 192.168.33.255 scope global secondary eth1:0'] : []),
    '=== mounts',
    '/dev/vda / ext4 rw,relatime 0 0',
    ...(serving ? ['/dev/drbd0 /data ext4 rw,relatime 0 0'] : []),
    '=== threads',
    ...(serving ? ['8'] : []),
    '=== drbd',
    drbd,
  ].join('\n');
}

/** A lab whose nodes answer a command with a text, or do not answer. */
function answering(answers: Readonly<Record<string, string>>): Reachable {
  return {
    topology: topology(),
    machine: (node) => ({
      exec: () => {
        const stdout = answers[node];
        return stdout === undefined
          ? Promise.reject(new InfrastructureError(`${node} does not answer`))
          : Promise.resolve({ stdout, stderr: '', status: 0 });
      },
    }),
  };
}

const well = { nfs01: stateText('active'), nfs02: stateText('active', { serving: false }) };

describe('the state of heartbeat-sarge', () => {
  it('is not healthy when a client reads something else than was written', async () => {
    const mounts = (version: string, options: string): string =>
      `192.168.33.20:/data/export /data nfs rw,relatime,vers=${version},${options},addr=192.168.33.20 0 0\n`;
    const sv01 = mounts('3', 'hard,proto=tcp,timeo=600,retrans=2,sec=sys');
    const conditions = await health(
      answering({ ...well, sv01, sv02: mounts('4.2', 'soft,proto=tcp,timeo=50,retrans=2,sec=sys') }),
      settings(),
      { thorough: true },
    );
    const broken = conditions.filter((condition) => !condition.ok);
    expect(broken[0]).to.deep.equal({
      what: 'sv02 has mounted NFS 3, hard, timeo=600, retrans=2',
      ok: false,
      found: 'NFS 4.2, soft, timeo=50, retrans=2',
      problem: 'sv02 does not have the configured mount: NFS 4.2, soft, timeo=50, retrans=2',
    });
    expect(broken.slice(1).map(({ what }) => what.slice(0, 4))).to.deep.equal(['sv01', 'sv02']);
  });

  it('says once that a server has no disk, although both report it', async () => {
    const diskless = {
      nfs01: well.nfs01.replace('ds:UpToDate/', 'ds:Diskless/'),
      nfs02: well.nfs02.replace('/UpToDate', '/Diskless'),
    };
    expect(problemsOf(await health(answering(diskless), settings(), { thorough: false }))).to.deep.equal([
      'nfs01 has no disk',
    ]);
  });

  it('wants the service on the first server where it fails back, and on either one where it does not', async () => {
    const moved = { nfs01: stateText('active', { serving: false }), nfs02: stateText('active') };
    const broken = async (answers: Readonly<Record<string, string>>, failsBack: boolean): Promise<string[]> =>
      (await health(answering(answers), settings({ autoFailback: String(failsBack) }), { thorough: false }))
        .filter((condition) => !condition.ok)
        .map(({ what }) => what.slice(0, 5));
    expect(await broken(moved, false)).to.deep.equal([]);
    expect(await broken(moved, true)).to.deep.equal(['nfs01', 'nfs02']);
    const both = { nfs01: stateText('active'), nfs02: stateText('active') };
    expect(await broken(both, false)).to.deep.equal(['nfs02']);
    const none = { nfs01: moved.nfs01, nfs02: moved.nfs01 };
    expect(await broken(none, false)).to.deep.equal(['nfs01']);
  });

  it('needs both links where heartbeat has two', async () => {
    const serial = settings({ 'heartbeat.media': 'eth+serial' });
    const withLine = (state: string): Record<string, string> =>
      Object.fromEntries(
        Object.entries(well).map(([server, text]) => [
          server,
          text.replace('=== addresses', `=== link1\n${state}\n=== addresses`),
        ]),
      );
    const found = async (answers: Record<string, string>): Promise<string[]> =>
      (await health(answering(answers), serial, { thorough: false }))
        .filter((condition) => !condition.ok)
        .map((condition) => condition.found);
    expect(await found(withLine('up'))).to.deep.equal([]);
    expect(await found(withLine('dead'))).to.deep.equal([
      'nfs02 active, link eth1 up, link /dev/ttyS1 dead',
      'nfs01 active, link eth1 up, link /dev/ttyS1 dead',
    ]);
  });

  it('lets NFSv4 clients reclaim on the server that serves', async () => {
    const v4 = settings({ 'nfs.version': '4.2', 'nfs.leaseTime': '20', 'nfs.graceTime': '30' });
    const list = '/data/nfs/nfsdcld/main.sqlite';
    const kept = (lease: string, grace: string, clients: string): Record<string, string> => ({
      ...well,
      nfs01: `${well.nfs01}\n=== lease\n${lease}\n=== grace\n${grace}\n=== clients\n${clients}\n`,
    });
    const found = async (answers: Record<string, string>): Promise<string[]> =>
      (await health(answering(answers), v4, { thorough: false }))
        .filter((condition) => !condition.ok)
        .map((condition) => condition.found);
    expect(await found(kept('20', '30', list))).to.deep.equal([]);
    expect(await found(kept('90', '30', list))).to.deep.equal([`lease 90 s, grace 30 s, ${list}`]);
    expect((await found(kept('20', '90', list)))[0]).to.match(/grace 90 s/);
    expect((await found(kept('20', '30', '')))[0]).to.match(/no list of clients on the replicated device/);
    expect((await found(well))[0]).to.match(/lease unknown s/);
  });

  it('is asked for links and reclaims only where that is wanted', async () => {
    const plain = await healthScript(heartbeatSarge, settings());
    expect(plain).to.include('cl_status hblinkstatus nfs02 eth1').and.not.include('nfsv4leasetime');
    const all = await healthScript(
      heartbeatSarge,
      settings({ 'heartbeat.media': 'eth+serial', 'nfs.version': '4.2' }),
    );
    expect(all).to.include("echo '=== link1'; cl_status hblinkstatus nfs02 /dev/ttyS1 ");
    expect(all).to.include('/proc/fs/nfsd/nfsv4gracetime').and.include('/data/nfs/nfsdcld/main.sqlite');
  });

  it('is redundant only when both servers say so', async () => {
    expect((await redundant(answering(well))).ok).to.equal(true);
    const resyncing = { ...well, nfs02: well.nfs02.replace('cs:Connected', 'cs:SyncTarget') };
    expect(await redundant(answering(resyncing))).to.deep.equal({
      ok: false,
      found:
        'nfs01: Connected Primary/Secondary UpToDate/UpToDate; nfs02: SyncTarget Secondary/Primary UpToDate/UpToDate',
    });
    expect((await redundant(answering({ nfs01: well.nfs01 }))).ok).to.equal(false);
  });

  it('will not be redundant by itself again when a server stands alone after a split brain', async () => {
    const parted = { ...well, nfs02: well.nfs02.replace('cs:Connected', 'cs:StandAlone') };
    expect(await redundant(answering(parted))).to.include({ ok: false, stuck: true });
    const waiting = { ...well, nfs02: well.nfs02.replace('cs:Connected', 'cs:WFConnection') };
    expect((await redundant(answering(waiting))).stuck).to.equal(undefined);
  });

  it('is read from a node whose programs only complain', async () => {
    const nfs01 = '=== peer\ncl_status: command not found\n=== threads\ncat: No such file\n=== drbd\n';
    const conditions = await health(answering({ ...well, nfs01 }), settings(), { thorough: false });
    expect(conditions.map(({ ok }) => ok)).to.deep.equal([false, false, false, true, true, true]);
  });
});

const lost = { cause: 'node-lost', from: 'nfs01', to: 'nfs02', emulated: true } as const;
const planned = { cause: 'planned', from: 'nfs02', to: 'nfs01', emulated: true } as const;

describe('the schedule of the writers', () => {
  const intervalMs = (overrides: Record<string, string>): number =>
    mainWorkload(heartbeatSarge, settings(overrides)).intervalMs;

  it('leaves room for what a write of the protocol version costs, unless it is given', () => {
    expect(intervalMs({})).to.equal(200);
    expect(intervalMs({ 'nfs.version': '4.1' })).to.equal(250);
    expect(intervalMs({ 'nfs.version': '4.2' })).to.equal(250);
    expect(intervalMs({ 'nfs.version': '4.2', 'probe.intervalMs': '100' })).to.equal(100);
    expect(intervalMs({ 'probe.intervalMs': '2s' })).to.equal(2000);
  });

  it('lets a client that writes NFSv4 catch up with a failover and a failback in less than the time that they took', () => {
    const usualWriteMs = 80;
    const share = usualWriteMs / intervalMs({ 'nfs.version': '4.2' });
    expect(share / (1 - share)).to.be.below(0.5);
    expect(usualWriteMs / (100 - usualWriteMs)).to.equal(4);
  });
});

describe('the budget of a takeover', () => {
  it('is the sum of its terms, each with its source', () => {
    for (const takeover of [lost, planned]) {
      const { seconds, terms } = budget(takeover, settings());
      expect(seconds).to.be.closeTo(
        terms.reduce((total, term) => total + term.seconds, 0),
        1e-9,
      );
      for (const term of terms) expect(term.from).to.have.length.above(10);
    }
  });

  it('grows with deadtime when a node is lost, and not when the service moves on purpose', () => {
    const slower = settings({ deadtime: '30' });
    expect(budget(lost, slower).seconds - budget(lost, settings()).seconds).to.be.at.least(20);
    expect(budget(planned, slower).seconds).to.equal(budget(planned, settings()).seconds);
  });

  it('is tighter where machines are not emulated, and never below the timeo of the mount', () => {
    const fast = budget({ ...lost, emulated: false }, settings());
    expect(fast.seconds).to.be.at.most(budget(lost, settings()).seconds);
    expect(budget({ ...planned, emulated: false }, settings()).seconds).to.be.below(
      budget(planned, settings()).seconds,
    );
    expect(fast.seconds).to.be.at.least(60);
    const patient = settings({ 'nfs.mountOptions': 'hard,proto=tcp,timeo=3000' });
    expect(budget(lost, patient).seconds).to.be.at.least(300);
  });

  it('is hardly longer than the longest stalls that were measured', () => {
    // A client waited for all of timeo (record schema-2-hard-halt).
    expect(budget(lost, settings()).seconds).to.be.within(60.2, 65);
    expect(budget(planned, settings()).seconds).to.be.within(35.6, 70);
  });

  it('has the grace period for NFSv4 only, as far as it outlasts the way back of the clients', () => {
    const term = (name: string, overrides: Record<string, string>): number | undefined =>
      budget(lost, settings(overrides)).terms.find((each) => each.name === name)?.seconds;
    expect(term('grace', {})).to.equal(undefined);
    expect(term('another try', {})).to.equal(undefined);
    // Away for 37 s at most, the rest of timeo, and 3 s for a refused connection: 26 s go by anyway.
    expect(term('grace', { 'nfs.version': '4.1' })).to.equal(90 - 26);
    expect(term('another try', { 'nfs.version': '4.1' })).to.equal(15);
    const short = { 'nfs.version': '4.2', 'nfs.leaseTime': '10', 'nfs.graceTime': '15' };
    expect(term('grace', short)).to.equal(0);
    const v3 = budget(lost, settings()).seconds;
    expect(budget(lost, settings(short)).seconds).to.equal(v3 + 15);
  });

  it('has the way of a heartbeat over a serial line, when a node is lost', () => {
    const media = { 'heartbeat.media': 'eth+serial' };
    const longer = (takeover: typeof lost | typeof planned): number =>
      budget(takeover, settings(media)).seconds - budget(takeover, settings()).seconds;
    // 2000 bits at 19,200 baud; timeo, which the clients wait for, stays as it is. Each term is rounded up to
    // tenths.
    expect(longer(lost)).to.be.within(0, 0.2);
    expect(longer(planned)).to.equal(0);
  });

  it('is shorter than the patience', () => {
    expect(timeouts(settings()).takeoverMs).to.be.above(1000 * budget(lost, settings()).seconds);
    expect(timeouts(settings()).failbackMs).to.be.above(1000 * budget(planned, settings()).seconds);
  });
});

describe('the phases of a takeover', () => {
  const event = (node: string, kind: TimelineEvent['kind'], subject?: string): TimelineEvent => ({
    atMs: 0,
    uncertaintyMs: 0,
    source: 'cluster',
    node,
    kind,
    text: '',
    ...(subject === undefined ? {} : { subject }),
  });
  const run = [
    event('nfs02', 'peer-late', 'nfs01'),
    event('nfs02', 'peer-dead', 'nfs01'),
    event('nfs02', 'takeover-begun', 'nfs01'),
    event('nfs02', 'resource-starting', 'IPaddr'),
    event('nfs02', 'resource-starting', 'drbddisk'),
    event('nfs02', 'promoted', 'r0'),
    event('nfs02', 'resource-starting', 'Filesystem'),
    event('nfs02', 'mounted', 'drbd0'),
    event('nfs02', 'resource-starting', 'nfs-kernel-server'),
    event('nfs02', 'serving'),
  ];
  const ends = (
    events: readonly TimelineEvent[],
    takeover: Parameters<typeof phases>[0],
  ): (string | undefined)[] => {
    let after = -1;
    const markers = phases(takeover, settings());
    expect(markers.at(-1)?.name).to.equal('reconnect');
    return markers.slice(0, -1).map((marker) => {
      const found = events.findIndex((each, n) => n > after && marker.matches(each));
      if (found === -1) return undefined;
      after = found;
      return `${marker.name} ${found}`;
    });
  };

  it('take the next script for the end of one whose own event is missing', () => {
    const blind = run.filter(({ kind }) => kind !== 'promoted' && kind !== 'mounted');
    expect(ends(blind, lost)).to.deep.equal(['detect 1', 'address 4', 'promote 5', 'mount 6', 'serve 7']);
  });

  it('do not take for served what heartbeat calls complete after it has given up', () => {
    const givenUp = [
      ...run.slice(0, 5),
      event('nfs02', 'takeover-failed', 'drbddisk::r0'),
      event('nfs02', 'takeover-complete', 'nfs01'),
    ];
    expect(ends(givenUp, lost)).to.deep.equal(['detect 1', 'address 4', undefined, undefined, undefined]);
  });

  it('begin with the release when the service moves on purpose', () => {
    const back = [
      event('nfs02', 'standby-requested', 'nfs02'),
      event('nfs02', 'release-begun', 'nfs01'),
      event('nfs02', 'demoted', 'r0'),
      ...run.slice(2).map((each) => ({ ...each, node: 'nfs01' })),
    ];
    expect(ends(back, planned)).to.deep.equal([
      'held-up 0',
      'release 3',
      'address 5',
      'promote 6',
      'mount 8',
      'serve 10',
    ]);
  });

  it('have the way back and the grace period apart where the clients use NFSv4', () => {
    const v4 = settings({ 'nfs.version': '4.2', 'nfs.graceTime': '100' });
    const names = phases(lost, v4).map((marker) => marker.name);
    expect(names.slice(-4)).to.deep.equal(['serve', 'reconnect', 'grace', 'resume']);
    const [reconnect, grace] = phases(lost, v4).slice(-3);
    expect(reconnect?.governedBy).to.contain('timeo=600');
    expect(reconnect?.matches(event('nfs02', 'connection-accepted', 'sv01'), 'sv01')).to.equal(true);
    for (const [other, client] of [
      [event('nfs02', 'connection-accepted', 'sv02'), 'sv01'],
      [event('nfs01', 'connection-accepted', 'sv01'), 'sv01'],
      [event('nfs02', 'connection-refused', 'sv01'), 'sv01'],
      [event('nfs02', 'connection-accepted'), undefined],
    ] as const)
      expect(reconnect?.matches(other, client)).to.equal(false);
    expect(grace?.governedBy).to.equal('the last client to reclaim its locks, or at most nfs.graceTime=100');
    expect(grace?.matches(event('nfs02', 'grace-ended'))).to.equal(true);
    for (const other of [event('nfs01', 'grace-ended'), event('nfs02', 'grace-begun')])
      expect(grace?.matches(other)).to.equal(false);
    expect(phases(lost, settings()).map((marker) => marker.name)).not.to.include('grace');
  });

  /** A failover that was measured with NFS 4.2: sv01 came back at once, sv02 when its back-off let it. */
  const backTwice = [
    ...run.slice(0, -1).map((each, n) => ({ ...each, atMs: 28_010 + n })),
    { ...event('nfs02', 'serving'), atMs: 28_701 },
    { ...event('nfs02', 'connection-accepted', 'sv01'), atMs: 29_021 },
    { ...event('nfs02', 'connection-accepted', 'sv02'), atMs: 39_079 },
    { ...event('nfs02', 'grace-ended'), atMs: 39_194 },
  ];
  const wayBack = (
    client: string,
    endMs: number,
    events: readonly TimelineEvent[] = backTwice,
  ): [string, number | null][] =>
    phasesIn({
      client,
      startMs: 28_000,
      endMs,
      events,
      stack: heartbeatSarge,
      settings: settings({ 'nfs.version': '4.2' }),
    })
      .slice(-3)
      .map(({ name, seconds }) => [name, seconds]);

  it('count the back-off of the last client to reclaim as its way back, not as the grace period that it ended', () => {
    expect(wayBack('sv02', 39_308)).to.deep.equal([
      ['reconnect', 10.378],
      ['grace', 0.115],
      ['resume', 0.114],
    ]);
  });

  it('count the grace period from when the client is there, and not where it wrote while that ran', () => {
    expect(wayBack('sv01', 39_308)).to.deep.equal([
      ['reconnect', 0.32],
      ['grace', 10.173],
      ['resume', 0.114],
    ]);
    expect(wayBack('sv01', 29_202)).to.deep.equal([
      ['reconnect', 0.32],
      ['grace', 0],
      ['resume', 0.181],
    ]);
  });

  it('say so where nobody saw the client come back: its time is then in the next phase that was seen', () => {
    const unseen = backTwice.filter(({ subject }) => subject !== 'sv02');
    expect(wayBack('sv02', 39_308, unseen)).to.deep.equal([
      ['reconnect', null],
      ['grace', 10.493],
      ['resume', 0.114],
    ]);
  });

  it('name the setting that governs detection', () => {
    expect(phases(lost, settings({ deadtime: '20' }))[0]?.governedBy).to.equal('deadtime=20');
  });
});

describe('reading back', () => {
  it('decodes a line per file and takes a dash for a file that is not there', () => {
    const text = '1 sv01 äöü\n2 sv01\n';
    expect(
      parseEncoded(`${Buffer.from(text).toString('base64')}\n-\n`, 'client sv02', [
        { client: 'sv01' },
        { client: 'sv03' },
        { client: 'sv04' },
      ]),
    ).to.deep.equal([
      { client: 'sv01', reader: 'client sv02', text },
      { client: 'sv03', reader: 'client sv02', text: '' },
      { client: 'sv04', reader: 'client sv02', text: '' },
    ]);
  });

  const verify = (printed: string) => judgeVerify(printed, 0, ['nfs01', 'nfs02']);

  it('spares the verify only if both replicas were read whole, have one checksum, and are in sync', () => {
    const read = (sum: string, state = {}) => `size 4096\n${sum}\n${procDrbd('Primary/Secondary', state)}`;
    const whole = read('7 4096');
    expect(checksumsMatch([whole, whole], 0)).to.equal(true);
    for (const printed of [
      [whole, read('8 4096')],
      [read('7 0'), read('7 0')],
      [whole, read('7 4096', { oos: 4 })],
      [whole, read('7 4096', { disks: 'UpToDate/Diskless' })],
      [whole, ''],
      [whole],
    ])
      expect(checksumsMatch(printed, 0), printed.join()).to.equal(false);
  });

  it('calls replicas identical only when a finished verify found nothing', () => {
    expect(verify(procDrbd('Primary/Secondary'))).to.include({ identical: true });
    expect(verify(procDrbd('Primary/Secondary', { oos: 4 }))).to.include({
      identical: false,
      found: '4 KiB out of sync',
    });
  });

  for (const [printed, notCompared] of [
    [procDrbd('Primary/Secondary', { disks: 'Diskless/UpToDate', oos: 6244 }), 'nfs01 has no disk'],
    [procDrbd('Primary/Secondary', { disks: 'UpToDate/Diskless' }), 'nfs02 has no disk'],
    [
      procDrbd('Primary/Secondary', { connection: 'SyncSource', disks: 'UpToDate/Inconsistent', oos: 8 }),
      'the replica of nfs02 is not up to date (Inconsistent)',
    ],
    [
      procDrbd('Primary/Unknown', { connection: 'StandAlone', disks: 'UpToDate/DUnknown' }),
      'DRBD on nfs01 is not connected to nfs02 (StandAlone)',
    ],
    [procDrbd('Primary/Secondary', { connection: 'VerifyS' }), 'DRBD on nfs01 is still in VerifyS'],
    [`${procDrbd('Primary/Secondary')}skipped\n`, 'DRBD reported no result for device 0'],
    ['', 'DRBD is not running on nfs01'],
  ] as const)
    it(`does not compare replicas if ${notCompared}`, () => {
      expect(verify(printed)).to.deep.equal({ notCompared });
    });

  const read = (disks: string, unmountable?: string) => {
    const fake = fakeLab((node, command) => {
      if (!command.includes('dmsetup create')) return { stdout: procDrbd('Primary/Secondary', { disks }) };
      return node === unmountable
        ? Promise.reject(new InfrastructureError('the script failed\nmount: structure needs cleaning'))
        : { stdout: `${Buffer.from(node).toString('base64')}\n` };
    });
    const writer = { client: 'sv01', path: '/data/lab/a', intervalMs: 100, samples: [], ledger: [] };
    const lab = { ...fake, topology: topology() };
    return replicaReader(layout, () => 'print')(lab, 'nfs01', [writer], new AbortController().signal);
  };

  for (const [disks, cutOff] of [
    ['UpToDate/UpToDate', [false, false]],
    ['UpToDate/DUnknown', [false, true]],
    ['UpToDate/Inconsistent', [false, true]],
    ['Diskless/UpToDate', [true, false]],
  ] as const)
    it(`reads both replicas, and counts only those that are up to date: ${disks}`, async () => {
      expect(await read(disks)).to.deep.equal({
        texts: ['nfs01', 'nfs02'].map((node, n) => ({
          client: 'sv01',
          reader: `replica ${node}`,
          text: node,
          cutOff: cutOff[n],
        })),
        unread: [],
      });
    });

  it('does without a standby that cannot be mounted only where it is cut off', async () => {
    expect((await read('UpToDate/DUnknown', 'nfs02')).unread).to.deep.equal([]);
    const { texts, unread } = await read('UpToDate/UpToDate', 'nfs02');
    expect(texts.map(({ reader }) => reader)).to.deep.equal(['replica nfs01']);
    expect(unread).to.deep.equal(['the replica of nfs02 could not be read: mount: structure needs cleaning']);
  });
});
