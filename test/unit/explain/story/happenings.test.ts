import { expect } from 'chai';
import { runOf } from '../../../../lab/explain/evidence/run.ts';
import { msOf } from '../../../../lab/explain/evidence/settings.ts';
import { outagesOf } from '../../../../lab/explain/outages.ts';
import { happeningsOf } from '../../../../lab/explain/story/happenings.ts';
import { isTrouble } from '../../../../lab/explain/story/story-line.ts';
import { historyOf } from '../../../../lab/explain/history/history.ts';
import type { TimelineEvent } from '../../../../lab/results/events/timeline.ts';
import { stallSentences } from '../../../../reports/run/stall-sentences.ts';
import { rowsOf } from '../../../../reports/run/story.ts';
import { drbd, event } from '../../../fakes/cluster-events.ts';
import {
  begins,
  fails,
  line,
  monitorFails,
  stalledRun,
  unplugged,
  type Twin,
} from '../../../fakes/stalled-run.ts';
import { isKernelCrash } from '../../../../lab/software/linux/log.ts';

const happenings = (events: TimelineEvent[], twin?: Twin) => happeningsOf(runOf(stalledRun(events, twin)));

const troubles = (events: TimelineEvent[]) =>
  happenings(events)
    .filter(isTrouble)
    .map(({ text, category }) => `${text}${category === 'serious' ? '!' : ''}`);

describe('the facts behind a story', () => {
  it('include a fault that remains when another of its kind is healed', () => {
    const events = [11, 12].map((seconds) => event(seconds, 'nfs01', 'fault-injected', 'link-cut'));
    const history = historyOf(stalledRun([...events, event(13, 'nfs01', 'fault-healed', 'link-cut')]));
    expect(history.at(-1)?.state.servers['nfs01']?.faults).to.deep.equal(['link-cut']);
  });

  it('include that a server runs again after a clean shutdown', () => {
    const events = [
      event(1, 'nfs01', 'shutdown-begun'),
      event(3, 'nfs01', 'manager-started'),
      event(20, 'nfs02', 'peer-dead', 'nfs01'),
    ];
    const texts = happenings(events, { manager: 'heartbeat' }).map(({ text }) => text);
    expect(texts).to.include('nfs02 declares nfs01 dead, although nfs01 runs');
  });

  it('say which of two cut cables is repaired', () => {
    const events = ['cut of eth1', 'cut of eth2', 'cut of eth2 ends', 'cut of eth1 ends'].map((text, n) =>
      event(11 + n, 'nfs01', n < 2 ? 'fault-injected' : 'fault-lifted', 'link-cut', text),
    );
    const repairs = happenings(events).filter(({ category }) => category === 'repair');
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
    const [run, endMs] = [stalledRun([]), [9750, 17_000, 24_250, 31_500, 50_000]];
    const samples = { intervalMs: 250, dueMs: endMs, startMs: endMs, endMs, error: endMs.map(() => null) };
    const record = { ...run, clients: run.clients.map((client) => ({ ...client, samples })) };
    for (const each of outagesOf(record)) each.isClean = true;
    expect(Object.values(stallSentences(record)).flat().join(' ')).to.match(
      /1 more time \(the longest: 18\.\d s\)/,
    );
  });

  it('have timers in their own unit, and none with an unknown unit', () => {
    expect(msOf('90seconds')).to.equal(90_000);
    const values = ['24', '24h', '500msec', '2min', '3k'];
    expect(values.map(msOf)).to.deep.equal([24_000, 86_400_000, 500, 120_000, NaN]);
  });
});

describe('what went wrong in a run', () => {
  const fenced = event(30, 'nfs02', 'fenced', 'nfs01');

  it('includes a failed stop, and not the fencing that it calls for', () => {
    const stop = [begins(10, 'nfs01', 'stop', 'fs'), fails(30, 'nfs01', 'stop', 'fs', 'Timed Out after 20s')];
    expect(troubles([...stop, { ...fenced, atMs: 31_000 }])).to.deep.equal([
      'the stop of fs on nfs01 times out!',
    ]);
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
      'the monitor of fs on nfs01 times out',
    ]);
  });

  it('includes a ban once, and only after a failure', () => {
    const ban = (seconds: number) =>
      line(seconds, 'nfs02', 'warning: fs cannot run on nfs01 due to reaching migration threshold');
    expect(troubles([monitorFails(11, 'fs'), ban(12), ban(13)]).slice(1)).to.deep.equal([
      'Pacemaker bans fs from nfs01 after its failure',
    ]);
    expect(troubles([ban(12)])).to.deep.equal([]);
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
    expect(
      troubles([failed, { ...failed, atMs: 11_100, text: 'destroy device name:r0 volume:0' }]),
    ).to.deep.equal([]);
  });

  it('includes a loss of quorum that lasts', () => {
    const lost = event(11, 'nfs01', 'quorum-lost');
    expect(troubles([lost])).to.deep.equal(['nfs01 loses quorum']);
    expect(troubles([lost, event(12, 'nfs01', 'quorum-acquired')])).to.deep.equal([]);
  });
});
