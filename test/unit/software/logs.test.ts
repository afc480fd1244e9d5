import { expect } from 'chai';
import { digestOf } from '../../../lab/results/digest.ts';
import { reasonsIn } from '../../../lab/software/log-lines.ts';
import { isLog, logsOfRun, runLogsOf } from '../../../lab/software/run-logs.ts';
import { event } from '../../fakes/cluster-events.ts';
import { galleryRun } from '../../fixtures/gallery.ts';
import { parseLog } from '../../../lab/software/syslog.ts';

const logOf = (...lines: [seconds: number, text: string][]) =>
  lines.map(([seconds, text]) => `${new Date(2e12 + 1000 * seconds).toISOString()} a ${text}`).join('\n');

describe('the reasons in a log', () => {
  it('leave out the agent of another resource, even with a hyphen in its name', () => {
    const log = logOf([1, 'LVM-activate(vg)[7]: ERROR: vg0: failed to activate.']);
    const reasonsFor = (resource: string) =>
      reasonsIn(parseLog('a', log), 9, resource).map(({ text }) => text);
    expect([reasonsFor('fs'), reasonsFor('vg')]).to.deep.equal([[], ['vg0: failed to activate.']]);
  });

  it('are its distinct lines about trouble, those of the agent first, without secrets', () => {
    const log = logOf(
      [1, 'pacemaker-execd[1]:  warning: fs_stop_0 process (PID 12) timed out'],
      [2, 'kernel: [   12.5] drbd r0: State change failed: Device is held open by someone'],
      [3, 'Filesystem(fs)[2]: INFO: Trying to unmount /srv'],
      [4, 'Filesystem(fs)[2]: ERROR: try 1 failed for mysql://root:secret@db'],
      [5, 'Filesystem(fs)[2]: ERROR: try 2 failed for mysql://root:secret@db'],
      [6, 'pacemaker-schedulerd[3]:  warning: Calculated transition 5 (with warnings)'],
    );
    expect(reasonsIn(parseLog('a', log), 9, 'fs').map(({ text, times }) => `${times} ${text}`)).to.deep.equal(
      [
        '1 try 1 failed for mysql://root:replaced-by-lab@db',
        '1 drbd r0: State change failed: Device is held open by someone',
        '1 fs_stop_0 process (PID 12) timed out',
      ],
    );
  });

  it('include why systemd gives up a unit, and why nginx refuses a request', () => {
    const log = logOf(
      [1, 'systemd[1]: Found ordering cycle on a.service/start'],
      [2, 'systemd[1]: a.service: Scheduled restart job, restart counter is at 5.'],
      [3, 'systemd[1]: a.service: Start request repeated too quickly.'],
      [4, 'systemd[1]: Started b.service.'],
      [
        5,
        'nginx: 2035/01/01 00:00:05 [error] 7#7: *9 access forbidden by rule, client: 192.0.2.1, server: _',
      ],
    );
    expect(reasonsIn(parseLog('a', log), 9).map(({ text }) => text)).to.deep.equal([
      'Found ordering cycle on a.service/start',
      'a.service: Scheduled restart job, restart counter is at 5.',
      'a.service: Start request repeated too quickly.',
      'access forbidden by rule',
    ]);
  });
});

describe('the logs of a run', () => {
  const known = (seconds: number, text: string) => event(seconds, 'a', 'peer-active', 'b', text);

  it('get its times, also after the clock of a server has jumped, and each line once', () => {
    const events = [known(10, 'one'), known(11, 'two'), known(60, 'three'), known(61, 'four')];
    const log = logOf(
      [90, 'x: an error before the run'],
      [110, 'x: one'],
      [111, 'x: two'],
      [112, 'x: an error'],
      [130, 'x: three'],
      [131, 'x: four'],
      [132, 'x: a failure'],
    );
    const lines = runLogsOf({ events, durationMs: 99_000 }, [
      ['nodes/a/syslog', log],
      ['nodes/a/kern.log', log],
    ]);
    expect(lines.map(({ atMs, text }) => `${atMs} ${text}`)).to.deep.equal([
      '12000 x: an error',
      '62000 x: a failure',
    ]);
  });

  it('do not include what was logged before the run, although its only event was logged then too', () => {
    const log = logOf(
      [80, 'x: one'],
      [81, 'x: an error before the run'],
      [110, 'x: one'],
      [112, 'x: an error'],
      [140, 'x: one'],
    );
    const times = (...clock: [Parameters<typeof runLogsOf>[2]?]) =>
      runLogsOf({ events: [known(10, 'one')], durationMs: 30_000 }, [['nodes/a/syslog', log]], ...clock)
        .filter(({ text }) => text.includes('error'))
        .map(({ atMs, text }) => `${atMs} ${text}`);
    const runStartMs = 2e12 + 100_000;
    expect(times(({ atMs }) => (atMs < runStartMs ? atMs - runStartMs : undefined))).to.deep.equal([
      '12000 x: an error',
    ]);
    expect(times()).not.to.include('11000 x: an error before the run');
  });

  it('keep one line for each kind of problem from before the run, without secrets', () => {
    const log = logOf(
      [80, 'x: job 1 failed'],
      [81, 'x: job 2 failed'],
      [82, 'x: started'],
      [83, 'x: invalid password=hunter2'],
      [110, 'x: one'],
      [112, 'x: an error'],
    );
    const { healthyLogs } = logsOfRun({ events: [known(10, 'one')], durationMs: 30_000 }, [
      ['nodes/a/syslog', log],
    ]);
    expect(healthyLogs).to.deep.equal([
      { node: 'a', text: 'x: job 2 failed' },
      { node: 'a', text: 'x: invalid password=replaced-by-lab' },
    ]);
  });

  it('are left out if nothing shows their times', () => {
    expect(
      runLogsOf({ events: [], durationMs: 99_000 }, [['nodes/a/syslog', logOf([1, 'x: an error'])]]),
    ).to.deep.equal([]);
  });

  it('lose a secret before they are shortened', () => {
    const log = logOf(
      [10, 'x: one'],
      [11, `x: error ${'.'.repeat(370)} mysql://root:correct-horse-battery@db`],
    );
    const [line] = runLogsOf({ events: [known(10, 'one')], durationMs: 99_000 }, [['nodes/a/syslog', log]]);
    expect(line?.text).to.include('root:repl').and.not.include('correct');
  });

  it('keep only so much of a flood', () => {
    const flood = Array.from({ length: 20_000 }, (_, n): [number, string] => [
      11 + n / 1000,
      `x: error ${n}`,
    ]);
    const log = logOf([10, 'x: one'], ...flood);
    expect(
      runLogsOf({ events: [known(10, 'one')], durationMs: 99_000 }, [['nodes/a/syslog', log]]),
    ).to.have.length(200);
  });

  it('are only read from the folder of the run', () => {
    expect(
      ['nodes/a/syslog', 'nodes/../syslog', 'nodes/a/../../x.log', '/var/log/syslog'].filter(isLog),
    ).to.deep.equal(['nodes/a/syslog']);
  });
});

describe('the digest of a run', () => {
  const record = galleryRun('busy-mount');

  it('does not change with its explanation, or with the words of lab', () => {
    const events = record.events
      .filter(({ kind }) => kind !== 'client-tries')
      .map((each) => (each.source === 'lab' ? { ...each, text: 'other words' } : each));
    const windows = record.windows.map((window) => ({ ...window, phases: [] }));
    expect(digestOf({ ...record, events, windows, logs: [] })).to.equal(digestOf(record));
  });

  it('changes with a line of the cluster, a command, or a time', () => {
    for (const [kind, change] of [
      ['resource-failed', { text: 'ok' }],
      ['order', { command: 'true' }],
      ['step', { atMs: 1 }],
    ] as const) {
      const events = record.events.map((each) => (each.kind === kind ? { ...each, ...change } : each));
      expect(digestOf({ ...record, events })).not.to.equal(digestOf(record));
    }
  });
});
