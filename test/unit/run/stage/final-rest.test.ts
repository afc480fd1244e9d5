import { expect } from 'chai';
import { judgeRun } from '../../../../lab/run/record/judge-run.ts';
import { runOnce } from '../../../../lab/run/run-once.ts';
import type { TimelineEvent } from '../../../../lab/results/events/timeline.ts';
import type { Stage } from '../../../../lab/scenario.ts';
import type { MonitorEvent } from '../../../../lab/stack.ts';
import { labClock, setLabClock } from '../../../../lab/util/time/lab-clock.ts';
import { silent } from '../../../../lab/util/progress.ts';
import { pause } from '../../../../lab/util/time/wait.ts';
import { drbd, event, healthy } from '../../../fakes/cluster-events.ts';
import { fakeLab } from '../../../fakes/lab.ts';
import { fakeSpec, fakeStack, fakeWriters } from '../../../fakes/stack.ts';
import { inFolder } from '../../cli/run-lab.ts';

const waits = {
  quietMs: 20_000,
  faultyMs: 0,
  startMs: 0,
  retryMs: { resource: [], fencing: [] },
  governedBy: {},
};

/** Runs a scenario of 10 s on a clock that jumps. Reading back takes 2 s. Times are in seconds. */
async function run(events: readonly TimelineEvent[], writers?: Parameters<typeof fakeWriters>[0]) {
  let nowMs = 0;
  const timers = new Set<{ atMs: number; act: () => void }>();
  const restore = setLabClock({
    nowMs: () => nowMs,
    after: (ms, act) => {
      const timer = { atMs: nowMs + ms, act };
      timers.add(timer);
      return () => timers.delete(timer);
    },
  });
  const fake = fakeLab();
  const times = { stopped: NaN, read: [] as number[] };
  const stack = fakeStack({
    waits: () => waits,
    timeouts: () => ({ takeoverMs: 60_000, redundancyMs: 60_000, failbackMs: 300_000 }),
    monitors: () =>
      ['nfs01', 'nfs02'].map((node) => ({
        node,
        command: 'events',
        parse: (line) => JSON.parse(line) as MonitorEvent,
      })),
    readBack: async (...given) => {
      times.read.push(nowMs / 1000);
      await pause(2000);
      return await fakeStack().readBack(...given);
    },
  });
  const { spec, remove } = fakeSpec(fake.lab, stack);
  const { startWriter } = fakeWriters(writers);
  let ticking: NodeJS.Timeout | undefined;
  const play = async (stage: Stage): Promise<void> => {
    for (const { atMs, node = '', source, kind, subject, text } of [...healthy, ...events])
      labClock.after(atMs, () => {
        fake.machine(node).say('events', JSON.stringify({ source, kind, subject, text }), nowMs);
      });
    const tick = (): void => {
      const next = [...timers].sort((a, b) => a.atMs - b.atMs)[0];
      if (next !== undefined) {
        timers.delete(next);
        nowMs = next.atMs;
        next.act();
      }
    };
    ticking = setInterval(tick, 0);
    if (writers)
      await stage.window({ name: 'w', title: 'w', from: 'nfs01', cause: 'none' }, () => pause(2000));
    await pause(10_000 - nowMs);
  };
  try {
    const scenario = { name: 'a', title: 'a', question: '', needs: [], checks: [], run: play };
    const { record } = await inFolder((outDirectory) =>
      runOnce(spec, scenario, {
        outDirectory,
        progress: silent,
        signal: new AbortController().signal,
        clients: {
          startWriter: async (...given) => {
            const writer = await startWriter(...given);
            const stop = writer.stop.bind(writer);
            return Object.assign(writer, { stop: () => ((times.stopped = nowMs / 1000), stop()) });
          },
        },
      }),
    );
    const verdict = record.checks.find(({ name }) => name === 'came-to-rest')?.verdict;
    for (const checks of [undefined, []])
      expect(judgeRun(record, checks).checks).to.have.deep.members(record.checks);
    return {
      ...times,
      ...(record.broken !== null && { broken: record.broken }),
      verdict,
      isJudged: record.final !== null,
      steps: record.events.filter(({ kind }) => kind === 'step').length,
    };
  } finally {
    clearInterval(ticking);
    restore();
    remove();
  }
}

function move(seconds: number, from: string, to: string): TimelineEvent[] {
  return [
    event(seconds, from, 'resource-stopping', 'files'),
    event(seconds + 3, from, 'resource-stopped', 'files'),
    drbd(seconds + 3, from, 'role:Secondary'),
    drbd(seconds + 4, to, 'role:Primary'),
    event(seconds + 5, to, 'serving'),
  ];
}

describe('the end of a run', () => {
  const clean = { stopped: 10, read: [10], verdict: undefined, isJudged: true, steps: 0 };

  it('comes at once if the service stays where it is', async () => {
    expect(await run([])).to.deep.equal(clean);
    expect(await run([event(9, 'nfs02', 'resource-starting', 'disk')])).to.deep.equal(clean);
    expect(await run([event(5, 'nfs01', 'takeover-begun')])).to.deep.equal(clean);
  });

  it('waits for a move that has begun, while the writers run', async () => {
    const { stopped, read, verdict, isJudged } = await run(move(9, 'nfs01', 'nfs02'));
    expect(stopped).to.be.within(29, 35);
    expect({ read, verdict, isJudged }).to.deep.equal({
      read: [stopped],
      verdict: undefined,
      isJudged: true,
    });
  });

  it('reads the data again, and is no pass, if the move begins after the writers have stopped', async () => {
    expect(await run(move(10.5, 'nfs01', 'nfs02'))).to.deep.include({
      read: [10, 30.5],
      verdict: 'unknown',
      isJudged: true,
    });
  });

  it('is no pass if the server gives up its role for a moment after the writers have stopped', async () => {
    const events = [
      drbd(10.5, 'nfs01', 'role:Secondary'),
      drbd(11, 'nfs01', 'role:Primary'),
      event(11.5, 'nfs01', 'serving'),
    ];
    expect(await run(events)).to.deep.equal({ ...clean, verdict: 'unknown' });
  });

  it('waits for the end of a stall that began after the last window, but not of one that a window saw', async () => {
    const blockedSince = (lastAcknowledgedMs: number) => ({
      lastAcknowledgedMs,
      get acknowledged() {
        return labClock.nowMs() < 40_000 ? 0 : 100;
      },
    });
    expect((await run([], blockedSince(7000))).stopped).to.equal(40);
    expect((await run([], blockedSince(500))).stopped).to.equal(10);
    expect((await run([], blockedSince(9900))).stopped).to.equal(10);
  });

  it('does not judge a run in which a writer has died', async () => {
    expect((await run([], { ended: true })).broken).to.equal('the writer on sv01 ended unexpectedly');
  });

  it('does not judge a cluster that keeps moving its service', async () => {
    const moves = Array.from({ length: 20 }, (_, n) => [
      ...move(20 * n + 9, 'nfs01', 'nfs02'),
      ...move(20 * n + 19, 'nfs02', 'nfs01'),
    ]);
    expect(await run(moves.flat())).to.include({ stopped: 310, verdict: 'fail', isJudged: false });
  });
});
