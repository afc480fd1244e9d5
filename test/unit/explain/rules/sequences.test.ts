import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect } from 'chai';
import { runOf } from '../../../../lab/explain/evidence/run.ts';
import { withPhases } from '../../../../lab/explain/phases.ts';
import { happeningsOf } from '../../../../lab/explain/story/happenings.ts';
import { isTrouble } from '../../../../lab/explain/story/story-line.ts';
import { serviceOnExpectedNode } from '../../../../lab/checks/service-on-expected-node.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import { judgedAgain } from '../../../../lab/cli/results/records.ts';
import { resultOf } from '../../../../lab/campaigns/nightly/run-prepared.ts';
import { longestLockWait } from '../../../../lab/results/clients/lock-wait.ts';
import { type Phase, type RunRecord } from '../../../../lab/results/record.ts';
import { parseRecord } from '../../../fixtures/kept-records.ts';
import { unavoidableStallSentence, verdictSentence } from '../../../../reports/run/verdict.ts';
import { savingsOf } from '../../../../lab/advice/savings.ts';
import { explain, lateHeartbeats } from '../../../../reports/run/explain.ts';
import { renderExplanation } from '../../../../reports/run/explain/text.ts';
import { renderHtml } from '../../../../reports/run/html.ts';
import { renderTerminal } from '../../../../reports/run/terminal.ts';
import { splitBrainAdvice } from '../../../../lab/advice/split-brain.ts';

/** Records of real runs in virtual time. */
const recordOf = (name: string): RunRecord =>
  parseRecord(
    gunzipSync(
      readFileSync(new URL(`../../../fixtures/sequences/${name}.json.gz`, import.meta.url)),
    ).toString(),
    name,
  );

describe('a stored run that dropped events', () => {
  it('stays unknown when it is judged again', () => {
    const record = exampleRecord();
    const dropped = { name: 'events-kept', verdict: 'unknown', message: '3 events were dropped' } as const;
    expect(judgedAgain(record).verdict).to.equal('pass');
    expect(judgedAgain({ ...record, checks: [...record.checks, dropped] }).verdict).to.equal('unknown');
  });
});

/** Returns the phases of a record's first window, as this version explains them. */
const cutAgain = (record: RunRecord): Phase[] => withPhases(record).phases;

const longOnes = (phases: readonly Phase[]): string =>
  phases
    .flatMap(({ name, seconds }) => ((seconds ?? 0) >= 3 ? [`${name} ${Math.round(seconds ?? 0)}`] : []))
    .join(', ');

const stories: Record<string, { phases: string; blameless: string; incidents: string[] }> = {
  'crash-in-takeover': {
    phases: 'detect 7, fence 4, server-boot 4, wait-for-peer 6, form 18',
    blameless: '10.0',
    incidents: [],
  },
  'reattach-after-crash': {
    phases: 'detect 6, fence 4, failed-start 15, no-data 22, promote 6',
    blameless: '49.7',
    incidents: ['DRBD on nfs02 loses its disk', 'the promotion of drbd on nfs02 fails'],
  },
  'diskless-primary-reboots': {
    phases: 'server-boot 4, wait-for-peer 91, reconnect 9',
    blameless: '106',
    incidents: ['DRBD on nfs01 loses its disk', 'DRBD on nfs01 becomes primary with old data'],
  },
  'moved-then-lost': { phases: 'detect 6, fence 4, unexplained 49', blameless: '', incidents: [] },
  'partition-without-fencing': {
    phases: 'outage 10',
    blameless: '',
    incidents: [
      'DRBD on nfs02 becomes primary while nfs01 is still primary',
      'the replicas refuse each other after a split brain',
      'heartbeat on nfs01 restarts itself',
      'heartbeat on nfs02 restarts itself',
      'DRBD on nfs01 becomes primary with old data',
    ],
  },
  'cut-then-stopped': { phases: 'no-data 131', blameless: '131', incidents: [] },
  'diskless-then-cut': {
    phases: 'outage 10',
    blameless: '',
    incidents: ['DRBD on nfs01 loses its disk', 'the file system on drbd0 of nfs01 has errors'],
  },
  'fence-delay-eats-timeout': {
    phases: 'detect 6, fence-failed 52, no-data 6, promote 4, reconnect 6',
    blameless: '', // The cluster itself fenced the only server with current data.
    incidents: ['fencing of ash times out', 'fencing of ash times out', 'elm fences ash, which has no fault'],
  },
};

describe('a stall with several faults', () => {
  for (const [name, { phases, blameless, incidents }] of Object.entries(stories))
    it(`has its true story: ${name}`, () => {
      const record = recordOf(name);
      const cut = cutAgain(record);
      expect(longOnes(cut)).to.equal(phases);
      expect(cut.reduce((sum, { seconds }) => sum + (seconds ?? 0), 0)).to.be.closeTo(
        record.stallSeconds ?? 0,
        1e-6,
      );
      expect(unavoidableStallSentence(record.windows[0] ?? expect.fail('no window'), record)).to.equal(
        blameless && `For ${blameless} s of it, no server could have served safely.`,
      );
      expect(
        happeningsOf(runOf(record))
          .filter(isTrouble)
          .map(({ text }) => text),
      ).to.deep.equal(incidents);
    });

  it('is cut again in a record that booked the boots of both servers to the mount', () => {
    const old = recordOf('crash-in-takeover-older');
    expect(longOnes(old.phases)).to.equal('detect 6, fence 5, mount 32');
    expect(longOnes(withPhases(old).phases)).to.equal(
      'detect 6, fence 5, server-boot 4, wait-for-peer 6, form 18',
    );
  });

  it('has the faults in its story, and a lane for each server', () => {
    const record = recordOf('crash-in-takeover');
    expect(renderTerminal(record, { colour: false, width: 100 })).to.match(
      /0\.0 s {2}nfs01 loses power\n[^]*11\.9 s {2}nfs02 is reset\n[^]*15\.9 s {2}nfs02 has booted/,
    );
    const states = [
      ...renderHtml(record).matchAll(/<div class="label">nfs0\d<\/div><div class="track">(.*?)<\/div>/g),
    ].map(([, lane = '']) => [...lane.matchAll(/<i>(\w+)<\/i>/g)].map(([, word]) => word).join(' '));
    expect(states[1]).to.match(/^standby primary booting joining .*active$/);
  });

  it('names a takeover with old data as the cause of a loss', () => {
    const record = recordOf('stale-standby');
    expect(verdictSentence(record)).to.contain('nfs01 took over with old data');
    expect(splitBrainAdvice(record)?.change).to.match(/^A fencing policy/);
    expect(splitBrainAdvice({ ...recordOf('crash-in-takeover'), clients: record.clients })).to.equal(
      undefined,
    );
  });

  it('has a verdict that names the cause', () => {
    const record = { ...recordOf('fence-delay-eats-timeout'), broken: null };
    expect(verdictSentence(record)).to.match(
      /Writes stall for 81\.6 s when ash is halted, because fencing of ash times out\. elm fences ash, which has no fault\. /,
    );
  });
});

describe('a stall after a monitor of Pacemaker failed', () => {
  const namesOf = (record: RunRecord) =>
    cutAgain(record).flatMap(({ name, seconds }) => ((seconds ?? 0) > 1 ? [name] : []));

  it('has a restart if the service stays', () => {
    expect(namesOf(recordOf('restart-in-place'))).to.deep.equal(['monitor', 'restart', 'reconnect']);
  });

  it('looks for no cause of a write of 4 ms afterwards', () => {
    expect(renderExplanation(recordOf('restart-in-place'), { colour: false, width: 100 })).not.to.contain(
      '4 ms',
    );
  });

  it('has no advice on the page or in JSON for that write', () => {
    const record = recordOf('restart-in-place');
    const windows = record.windows.slice(1).map((window) => ({
      ...window,
      phases: window.phases.map((each) => ({ ...each, name: 'mount' })),
    }));
    expect(renderHtml({ ...record, windows })).not.to.contain('No setting is known');
    expect(explain({ ...record, windows }).windows[0]?.advice).to.deep.equal([]);
  });

  it('has no restart if the resources start on the other server', () => {
    const record = recordOf('restart-in-place');
    const events = record.events.map((event) =>
      event.kind === 'resource-starting' || event.kind === 'resource-started'
        ? { ...event, node: 'nfs02', text: event.text.replaceAll('nfs01', 'nfs02') }
        : event,
    );
    expect(namesOf({ ...record, events }))
      .to.contain('monitor')
      .and.not.to.contain('restart');
  });

  it('does not blame the token for two timeouts of 90 s', () => {
    expect(longOnes(cutAgain(recordOf('stop-times-out')))).to.equal('monitor 93, failed-stop 90, fence 7');
  });

  it('has the failed stop also if only Pacemaker reports the fencing, as with SBD', () => {
    const record = recordOf('stop-times-out');
    const events = record.events.filter(({ kind }) => kind !== 'fenced' && kind !== 'fence-asked');
    expect(longOnes(cutAgain({ ...record, events }))).to.equal('monitor 93, failed-stop 90, fence 7');
  });

  it('does not blame the monitor if a server was lost before', () => {
    const record = recordOf('restart-in-place');
    const events = record.events.map((event) =>
      event.text.startsWith('ping(') ? { ...event, kind: 'token-lost' as const } : event,
    );
    expect(namesOf({ ...record, events })).not.to.contain('monitor');
  });
});

describe('a stall after two servers had the address', () => {
  const split = recordOf('restart-after-split');

  it('has no start of the service if one of them never stopped it', () => {
    const record = recordOf('one-of-two-gives-up');
    expect(longOnes(cutAgain({ ...record, windows: record.windows.slice(1) }))).to.equal(
      'arp 68, reconnect 66',
    );
  });

  it('does not blame the back-off of TCP for the time in which the client got no answer', () => {
    expect(longOnes(split.windows[1]?.phases ?? [])).to.match(/form 12, reconnect 41$/);
    expect(longOnes(withPhases(split).windows[1]?.phases ?? [])).to.match(
      /form 12, unexplained 7, reconnect 34$/,
    );
  });

  it('is no failback if heartbeat restarts itself', () => {
    expect(savingsOf(split)).to.deep.equal([]);
  });

  it('has no late heartbeat but for those that the partition held up', () => {
    expect(lateHeartbeats(split)).to.deep.equal([]);
    expect(lateHeartbeats({ ...split, faults: [] })).to.have.length(1);
  });

  it('has no grace period if no NFS server started', () => {
    expect(longOnes(longestLockWait(recordOf('stale-arp'))?.phases ?? [])).to.equal('away 143');
  });

  it('matters less to a night than the lost writes', () => {
    expect(resultOf(split).why).to.contain('146 missing');
  });
});

describe('a halted server that is fenced, and has the service in the end', () => {
  const record = recordOf('banned-standby');
  const verdictOf = (changes: Partial<RunRecord>) =>
    serviceOnExpectedNode.judge({ ...record, ...changes }).verdict;

  it('does not pass if no other server had it meanwhile', () => {
    expect(verdictOf({})).to.equal('unknown');
  });

  it('passes after a takeover, or if a second fault kept the other one from it', () => {
    const takeover = {
      of: 'address',
      node: 'app2',
      subject: '192.0.2.100',
      fromMs: 25_000,
      toMs: 32_000,
    } as const;
    expect(verdictOf({ tenures: [...record.tenures, takeover] })).to.equal('pass');
    const faults = record.faults.flatMap((each) => [{ ...each, name: 'port-cut', node: 'app2' }, each]);
    expect(verdictOf({ faults })).to.equal('pass');
  });
});
