import { expect } from 'chai';
import type { RunRecord } from '../../../../lab/results/record.ts';
import type { TimelineEvent } from '../../../../lab/results/timeline.ts';
import { isTrouble } from '../../../../lab/results/state/story/story-line.ts';
import { storyLinesOf } from '../../../../lab/results/state/story/story-lines.ts';
import { historyOf } from '../../../../lab/results/state/history.ts';
import { msOf } from '../../../../lab/results/state/story/name-settings.ts';
import { outagesOf } from '../../../../lab/results/state/story/outages.ts';
import { stallSentences } from '../../../../reports/run/stall-sentences.ts';
import { rowsOf } from '../../../../reports/run/story.ts';
import { drbd, event, healthy } from '../../../fakes/cluster-events.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import { isKernelCrash } from '../../../../lab/results/log-lines.ts';

const line = (seconds: number, node: string, text: string) => event(seconds, node, 'log', undefined, text);
const begins = (seconds: number, node: string, action: string, resource: string) =>
  event(
    seconds,
    node,
    /stop|demote/.test(action) ? 'resource-stopping' : 'resource-starting',
    resource,
    `${action} operation`,
  );
const ends = (seconds: number, node: string, resource: string) =>
  event(seconds, node, 'resource-started', resource);
const fails = (seconds: number, node: string, action: string, resource: string, how = 'error') =>
  event(
    seconds,
    node,
    'resource-failed',
    resource,
    `Result of ${action} operation for ${resource} on ${node}: ${how}`,
  );
const monitorFails = (seconds: number, resource: string, result = 'not running') =>
  line(
    seconds,
    'nfs02',
    `Unexpected result (${result}) was recorded for monitor of ${resource} on nfs01 at Jan  1`,
  );
const unplugged = event(10, 'nfs01', 'fault-injected', 'power-off');

/** A twin whose clients stall from 10 to 50 s. Each setting is in the line of crm.txt that has its position. */
function runOf(events: TimelineEvent[], settings: RunRecord['settings'] = { token: 3000 }): RunRecord {
  const base = exampleRecord();
  const endMs = [9750, 50_000, 50_250];
  const samples = { intervalMs: 250, dueMs: endMs, startMs: endMs, endMs, error: endMs.map(() => null) };
  const lines = Object.keys(settings).map(
    (name, n) => [name, { file: 'crm.txt', line: n + 1, before: '', after: '' }] as const,
  );
  return {
    ...base,
    settings,
    twin: { path: '.', writes: true, standIns: [], lines: Object.fromEntries(lines) },
    events: [...healthy, event(0, 'nfs01', 'address-added', 'vip'), ...events],
    clients: base.clients.slice(0, 1).map((client) => ({ ...client, samples })),
    windows: base.windows
      .slice(0, 1)
      .map((each) => ({ ...each, startMs: 9000, endMs: 50_250, stalls: [], phases: [] })),
  };
}

const troubles = (events: TimelineEvent[], settings?: RunRecord['settings']) =>
  storyLinesOf(runOf(events, settings))
    .storyLines.filter(isTrouble)
    .map(
      ({ text, category, setting }) =>
        `${text}${category === 'serious' ? '!' : ''}${setting ? ` [${setting}]` : ''}`,
    );
const outage = (events: TimelineEvent[], settings?: RunRecord['settings']) =>
  outagesOf(runOf(events, settings))[0] ?? expect.fail('no outage');

describe('the facts behind a story', () => {
  it('include a fault that remains when another of its kind is healed', () => {
    const events = [11, 12].map((seconds) => event(seconds, 'nfs01', 'fault-injected', 'link-cut'));
    const history = historyOf(runOf([...events, event(13, 'nfs01', 'fault-healed', 'link-cut')]));
    expect(history.at(-1)?.state.servers['nfs01']?.faults).to.deep.equal(['link-cut']);
  });

  it('include that a server runs again after a clean shutdown', () => {
    const events = [
      event(1, 'nfs01', 'shutdown-begun'),
      event(3, 'nfs01', 'manager-started'),
      event(20, 'nfs02', 'peer-dead', 'nfs01'),
    ];
    const texts = storyLinesOf(runOf(events, { deadtime: 10 })).storyLines.map(({ text }) => text);
    expect(texts).to.include('nfs02 declares nfs01 dead, although nfs01 runs');
  });

  it('say which of two cut cables is repaired', () => {
    const events = ['cut of eth1', 'cut of eth2', 'cut of eth2 ends', 'cut of eth1 ends'].map((text, n) =>
      event(11 + n, 'nfs01', n < 2 ? 'fault-injected' : 'fault-lifted', 'link-cut', text),
    );
    const repairs = storyLinesOf(runOf(events)).storyLines.filter(({ category }) => category === 'repair');
    expect(repairs.map(({ text }) => text)).to.deep.equal([
      'the fault “cut of eth2” ends',
      'the fault “cut of eth1” ends',
    ]);
  });

  it('cite each setting once, even if two differ only in their numbers', () => {
    const story = ['timeout=20 (crm.txt:5)', 'timeout=60 (crm.txt:9)', 'timeout=20 (crm.txt:5)'].map(
      (setting, atMs) => ({ atMs, text: `step ${atMs}`, category: 'trouble', setting }) as const,
    );
    expect(rowsOf(story, 0).map(({ note }) => note)).to.deep.equal([
      'timeout=20 (crm.txt:5)',
      'timeout=60 (crm.txt:9)',
      '',
    ]);
  });

  it('include the longest outage, even if it comes after three others', () => {
    const [run, endMs] = [runOf([]), [9750, 17_000, 24_250, 31_500, 50_000]];
    const samples = { intervalMs: 250, dueMs: endMs, startMs: endMs, endMs, error: endMs.map(() => null) };
    const record = { ...run, clients: run.clients.map((client) => ({ ...client, samples })) };
    for (const each of outagesOf(record)) each.isClean = true;
    expect(stallSentences(record).join(' ')).to.match(/1 more time \(the longest: 18\.\d s\)/);
  });

  it('have timers in their own unit, and none with an unknown unit', () => {
    expect(msOf('TimeoutStopSec', '90seconds')).to.equal(90_000);
    const values = ['24', '24h', '500msec', '2min', '3k'];
    expect(values.map((value) => msOf('failure-timeout', value))).to.deep.equal([
      24_000,
      86_400_000,
      500,
      120_000,
      NaN,
    ]);
  });
});

describe('what went wrong in a run', () => {
  const fenced = event(30, 'nfs02', 'fenced', 'nfs01');

  it('includes a failed stop with its own time limit, and not the fencing that it calls for', () => {
    const stop = [begins(10, 'nfs01', 'stop', 'fs'), fails(30, 'nfs01', 'stop', 'fs', 'Timed Out after 20s')];
    expect(
      troubles([...stop, { ...fenced, atMs: 31_000 }], {
        'op_defaults.timeout': 60,
        'fs.stop.timeout': '20s',
      }),
    ).to.deep.equal(['the stop of fs on nfs01 times out! [fs.stop.timeout=20s (crm.txt:2)]']);
  });

  it('includes the fencing of a healthy server only', () => {
    expect(troubles([fenced])).to.deep.equal(['nfs02 fences nfs01, which has no fault!']);
    expect(troubles([unplugged, fenced])).to.deep.equal([]);
    expect(troubles([event(10, 'nfs02', 'fault-injected', 'partition'), fenced])).to.deep.equal([]);
  });

  it('includes each failed monitor once', () => {
    const late = monitorFails(13, 'fs', 'error: Resource agent did not complete within 1m30s');
    expect(troubles([monitorFails(11, 'vip'), monitorFails(12, 'vip'), late])).to.deep.equal([
      'the resource vip has failed on nfs01',
      'the monitor of fs on nfs01 times out [timeout=90s of the operation]',
    ]);
  });

  it('includes a ban, with the setting that fits the failure', () => {
    const ban = line(12, 'nfs02', 'warning: fs cannot run on nfs01 due to reaching migration threshold');
    const settings = { 'fs.migration-threshold': 1 };
    expect(troubles([monitorFails(11, 'fs'), ban], settings)[1]).to.equal(
      'Pacemaker bans fs from nfs01 after its failure [fs.migration-threshold=1 (crm.txt:1)]',
    );
    expect(
      troubles([begins(10, 'nfs01', 'start', 'fs'), fails(11, 'nfs01', 'start', 'fs'), ban], settings)[1],
    ).to.contain('[property.start-failure-is-fatal=true (default)]');
  });

  it('includes a crash of a kernel once, unless somebody asked for it', () => {
    const lines = [
      'BUG: kernel NULL pointer dereference, address: 0',
      'Kernel panic - not syncing: sysrq triggered crash',
      'watchdog: BUG: soft lockup',
    ];
    expect(lines.map(isKernelCrash)).to.deep.equal([true, false, false]);
    expect(
      troubles([event(1, 'nfs02', 'kernel-crashed'), event(3, 'nfs02', 'kernel-crashed')]),
    ).to.deep.equal(['the kernel of nfs02 crashes!']);
  });

  for (const [text, told] of [
    [
      'We were allegedly just fenced by nfs02 for nfs02!',
      'Pacemaker on nfs01 hears of its own fencing, and exits!',
    ],
    [
      'EXT4-fs (dm-1): warning: mounting fs with errors, running e2fsck is recommended',
      'the file system on dm-1 of nfs01 has errors!',
    ],
    [
      'XFS (drbd0): Corruption of in-memory data detected. Shutting down filesystem',
      'the file system on drbd0 of nfs01 refuses writes after an error!',
    ],
    ['VRRP_Script(web) failed (exited with status 1)', 'the vrrp_script web fails on nfs01'],
    ['(web) Entering FAULT STATE', 'keepalived on nfs01 enters the FAULT state'],
    ['drbd_khelper+0x1b5/0x2a0 [drbd]', 'the kernel of nfs01 reports that a DRBD handler is hung'],
    ['EXT4-fs (drbd0): mounted filesystem with ordered data mode. Opts: errors=remount-ro', undefined],
  ] as const)
    it(`${told === undefined ? 'leaves out' : 'includes'} “${text}”`, () => {
      expect(troubles([line(11, 'nfs01', text)])).to.deep.equal(told === undefined ? [] : [told]);
    });

  it('includes a lost disk, but not that of a DRBD that is stopped', () => {
    const failed = drbd(11, 'nfs02', 'disk:Failed');
    expect(troubles([failed])).to.deep.equal(['DRBD on nfs02 loses its disk']);
    expect(troubles([failed, { ...failed, atMs: 11_100, drbd: { change: 'destroy' } }])).to.deep.equal([]);
  });

  it('includes a loss of quorum that lasts', () => {
    const lost = event(11, 'nfs01', 'quorum-lost');
    expect(troubles([lost])).to.deep.equal([
      'nfs01 loses quorum [two_node=0 (default), property.no-quorum-policy=stop (default)]',
    ]);
    expect(troubles([lost, event(12, 'nfs01', 'quorum-acquired')])).to.deep.equal([]);
  });
});

describe('the cause of an outage', () => {
  const failedStart = (resource: string) => [
    unplugged,
    begins(12, 'nfs02', 'start', resource),
    fails(13, 'nfs02', 'start', resource),
  ];

  it('is a failed start, in the words of its agent', () => {
    const words = line(12.5, 'nfs02', 'Filesystem(fs): ERROR: no such volume, password=secret');
    const later = [begins(48, 'nfs02', 'start', 'fs'), ends(49, 'nfs02', 'fs')];
    expect(
      outage([...failedStart('fs'), line(12.2, 'nfs02', 'other: an error'), words, ...later]).causes,
    ).to.deep.equal(['the start of fs on nfs02 fails (“no such volume, password=replaced-by-lab”)']);
  });

  it('is not a failed start of something that the service came back without', () => {
    expect(outage(failedStart('power-switch'))).to.deep.include({ causes: [], isClean: false });
  });

  it('is a slow start', () => {
    expect(outage([unplugged, begins(12, 'nfs02', 'start', 'db'), ends(49, 'nfs02', 'db')])).to.deep.include({
      causes: ['the start of db on nfs02 takes 37.0 s'],
      unexplainedSeconds: 0,
    });
  });

  it('is a slow stop, with the last thing that its agent said', () => {
    const said = ['INFO: Un-exporting file system', 'INFO: Sleeping 92 seconds'].map((text, n) =>
      line(11 + n, 'nfs01', `exportfs(share): ${text}`),
    );
    const stopped = event(49, 'nfs01', 'resource-stopped', 'share');
    expect(outage([begins(10, 'nfs01', 'stop', 'share'), ...said, stopped]).causes).to.deep.equal([
      'the stop of share on nfs01 takes 39.0 s (“Sleeping 92 seconds”)',
    ]);
  });

  it('is a script of heartbeat only until the next one begins, and not the last one once it has worked', () => {
    const script = (seconds: number, name: string) =>
      event(seconds, 'nfs02', 'resource-starting', name, `Running /etc/init.d/${name} start`);
    const events = [
      unplugged,
      drbd(11, 'nfs02', 'role:Primary'),
      script(12, 'slow'),
      script(45, 'last'),
      event(46, 'nfs02', 'service-holder'),
    ];
    const { story } = outage([...events, line(99, 'nfs02', 'later')], { deadtime: 10 });
    expect(story.flatMap(({ waits = [] }) => waits.map(({ because }) => because))).to.deep.equal([
      'the start of slow on nfs02 takes 33.0 s',
    ]);
  });

  it('is DRBD that holds writes back for its fencing policy', () => {
    const suspended = (seconds: number, why: string) => ({
      ...drbd(seconds, 'nfs01', 'disk:UpToDate'),
      drbd: { suspended: why },
    });
    expect(outage([suspended(11, 'fencing'), suspended(49, 'no')]).causes).to.deep.equal([
      'DRBD on nfs01 suspends writes while its peer is not fenced',
    ]);
  });

  it('is the wait for an operator only if the cluster acts on the command', () => {
    const order = [
      unplugged,
      event(15, 'nfs02', 'peer-dead', 'nfs01'),
      { ...event(45, 'nfs02', 'order'), source: 'lab' as const, title: 'a cleanup' },
    ];
    expect(
      outage([...order, begins(46, 'nfs02', 'start', 'fs'), ends(47, 'nfs02', 'fs')]).causes,
    ).to.deep.equal(['the cluster starts nothing until an operator acts']);
    expect(outage(order).causes).to.deep.equal([]);
  });

  it('has the timer of SBD if no power switch has fenced', () => {
    const { story } = outage([unplugged, event(40, 'nfs02', 'fence-confirmed', 'nfs01')], {
      'sbd.msgwait': 20,
    });
    expect(story.find(({ atMs }) => atMs === 40_000)).to.include({
      text: 'the cluster regards nfs01 as fenced',
      setting: 'sbd.msgwait=20 (crm.txt:1)',
    });
  });

  it('is found for a second service too', () => {
    const record = runOf([unplugged]);
    const clients = ['NFS', 'Samba'].flatMap((service) =>
      record.clients.map((each) => ({ ...each, name: service, service })),
    );
    expect(outagesOf({ ...record, clients }).map(({ service, seconds }) => [service, seconds])).to.deep.equal(
      [
        ['NFS', 40],
        ['Samba', 40],
      ],
    );
  });

  it('is a master of keepalived that does not serve', () => {
    const events = [unplugged, event(13, 'nfs02', 'became-master'), event(49, 'nfs02', 'service-holder')];
    expect(outage(events, {}).causes).to.deep.equal([
      'nfs02 serves no client for 36.0 s after it becomes master',
    ]);
  });

  it('is a failback only if nothing else made the server let go', () => {
    const move = [event(10, 'nfs01', 'address-removed', 'vip'), event(11, 'nfs02', 'address-added', 'vip')];
    const earlier = [event(1, 'nfs02', 'address-added', 'vip'), event(2, 'nfs02', 'address-removed', 'vip')];
    const back = [...earlier, event(8, 'nfs01', 'peer-active', 'nfs02')];
    expect(outage([...back, ...move]).causes).to.deep.equal([
      'the service moves back to nfs02',
      'nfs02 has the service address, but nfs01 has the data',
    ]);
    expect(
      outage([...back, { ...event(9, 'nfs01', 'order'), title: 'a move' }, ...move]).causes,
    ).to.deep.equal(['nfs02 has the service address, but nfs01 has the data']);
  });

  const serving = event(1, 'nfs01', 'service-holder');

  it('is a server that turns the clients away, if the cluster does nothing', () => {
    const refusals = [11, 30, 48].map((seconds) => ({
      ...event(seconds, 'nfs01', 'connection-refused', 'sv01'),
      source: 'fabric' as const,
    }));
    const died = line(9.8, 'nfs01', 'systemd: nginx.service: Failed with result signal');
    const { causes, story } = outage([
      serving,
      { ...event(9.7, 'nfs01', 'order'), source: 'lab' },
      died,
      ...refusals,
    ]);
    expect(causes).to.deep.equal([
      'nfs01 has the service but refuses connections, and the cluster neither restarts nor moves the service',
    ]);
    expect(story.at(-2)?.quotes?.[0]?.text).to.contain('nginx.service');
    expect(outage([serving, ...refusals.slice(0, 1)]).causes).to.deep.equal([]);
    expect(outage([serving, ...refusals, event(20, 'nfs02', 'token-lost')]).causes).to.deep.equal([]);
  });

  it('is a decision of Pacemaker to start the service nowhere', () => {
    const decides = (action: string) =>
      line(10, 'nfs02', `notice: Actions: ${action}    ( nfs01 )  due to node availability`);
    const away = [
      begins(10.1, 'nfs01', 'stop', 'fs'),
      event(10.5, 'nfs01', 'resource-stopped', 'fs'),
      drbd(11, 'nfs01', 'role:Secondary'),
      begins(48, 'nfs01', 'start', 'fs'),
      ends(49, 'nfs01', 'fs'),
    ];
    const { causes, story } = outage([decides('Stop fs'), ...away]);
    expect(causes).to.deep.equal(['Pacemaker stops the service and plans no start on another server']);
    expect(story.find(isTrouble)?.quotes?.[0]?.text).to.equal(
      'Actions: Stop fs (nfs01) due to node availability',
    );
    expect(
      outage([decides('Stop fs'), decides('Move vip'), event(12, 'nfs02', 'address-added', 'vip'), ...away])
        .causes,
    ).to.deep.equal([]);
  });

  it('is an attribute only if a stop follows without another reason', () => {
    const set = (what: string) => line(8, 'nfs02', `pacemaker-attrd: notice: Setting ${what}`);
    const stop = [begins(10, 'nfs01', 'stop', 'vip'), event(10.2, 'nfs01', 'resource-stopped', 'vip')];
    expect(outage([set('pingd[nfs01]: 1000 -> 0'), ...stop]).causes).to.deep.equal([
      'the attribute pingd of nfs01 becomes 0',
    ]);
    for (const other of ['pingd[nfs01]: (unset) -> 1000', 'master-disk[nfs01]: 10000 -> 1000'])
      expect(outage([set(other), ...stop]).causes).to.deep.equal([]);
    expect(
      outage([set('pingd[nfs01]: 1000 -> 0'), event(9, 'nfs02', 'token-lost'), ...stop]).causes,
    ).to.deep.equal([]);
  });

  it('is a resync only if its target takes over right after it', () => {
    const state = (seconds: number, replication: string) =>
      drbd(seconds, 'nfs02', `replication:${replication}`);
    const resync = [
      { ...state(11, 'SyncTarget'), kind: 'resync-started' as const },
      state(45, 'Established'),
    ];
    const demoted = drbd(10, 'nfs01', 'role:Secondary');
    expect(outage([demoted, ...resync, drbd(46, 'nfs02', 'role:Primary')]).causes).to.deep.equal([
      'nfs02 only takes over when its resync has ended',
    ]);
    expect(outage(resync).causes).to.deep.equal([]);
  });

  it('is a second master of keepalived', () => {
    const second = [event(10, 'nfs02', 'address-added', 'vip'), event(10.1, 'nfs02', 'became-master')];
    expect(outage([...second, event(48, 'nfs02', 'address-removed', 'vip')], {}).causes[0]).to.contain(
      'nfs02 gets no valid advertisements from nfs01',
    );
    expect(outage([unplugged, ...second], {}).causes.join()).not.to.contain('still is');
  });

  it('stays unknown if a timer is as long as the wait, but that timer is named', () => {
    const settings = {
      'property.transition-delay': '39s',
      'fs.stop.timeout': '40s',
      'drbd.disk-timeout': 40,
    };
    const { causes, story } = outage([], settings);
    expect(causes).to.deep.equal([]);
    expect(story.at(-2)?.setting).to.equal('about as long as property.transition-delay=39s (crm.txt:1)');
  });

  it('is unknown without evidence, and the story quotes what the servers logged meanwhile', () => {
    const { causes, unexplainedSeconds, story } = outage([line(20, 'nfs01', 'mydb: cannot get a lock')]);
    expect([causes, unexplainedSeconds]).to.deep.equal([[], 40]);
    expect(story.at(-2)?.text).to.equal(
      'lab cannot explain the next 40.0 s, in which nfs01 keeps the service',
    );
    expect(story.at(-2)?.quotes?.map(({ text }) => text)).to.deep.equal(['cannot get a lock']);
  });
});
