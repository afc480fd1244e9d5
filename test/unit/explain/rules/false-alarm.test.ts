import { expect } from 'chai';
import { remediesOf } from '../../../../lab/advice/remedies.ts';
import { becauseOf, outagesOf } from '../../../../lab/explain/outages.ts';
import type { TimelineEvent } from '../../../../lab/results/events/timeline.ts';
import { event } from '../../../fakes/cluster-events.ts';
import { stalledRun } from '../../../fakes/stalled-run.ts';
import { exampleRecord } from '../../../fixtures/record.ts';

const paused = event(1, 'nfs01', 'fault-injected', 'freeze');
const declared = event(4, 'nfs02', 'peer-dead', 'nfs01');
const wakes = (['fault-lifted', 'fault-healed'] as const).map((kind) => event(4.5, 'nfs01', kind, 'freeze'));
const fenced = event(10, 'nfs02', 'fenced', 'nfs01');

/** The client waits during the pause, writes again, and waits from 10 to 50 s. */
function runWith(events: TimelineEvent[]) {
  const run = stalledRun([event(2.5, 'nfs02', 'token-lost'), ...events], { settings: { token: 1500 } });
  const endMs = [900, 4600, 5400, 6200, 7000, 7800, 8600, 9400, 9900, 50_000, 50_250];
  const samples = { intervalMs: 250, dueMs: endMs, startMs: endMs, endMs, error: endMs.map(() => null) };
  const stalls = exampleRecord().windows[0]?.stalls.map((each) => ({ ...each, startMs: 1150 })) ?? [];
  return {
    ...run,
    cluster: { ...run.cluster, detectionMs: 3300 },
    clients: run.clients.map((client) => ({ ...client, samples })),
    windows: run.windows.map((window) => ({ ...window, startMs: 0, stalls })),
  };
}

const because = (events: TimelineEvent[]) => becauseOf(outagesOf(runWith(events)).at(-1)?.causes ?? []);

describe('the fencing of a server that has woken from a pause', () => {
  const falseAlarm = [paused, declared, ...wakes, fenced];

  it('is traced to the false alarm and its timer, although those belong to an earlier stall', () => {
    const outages = outagesOf(runWith(falseAlarm));
    expect(outages).to.have.length(2);
    expect(because(falseAlarm)).to.contain(
      'nfs02 fences nfs01, which it declared dead during a pause of 3.5 s',
    );
    const line = outages[1]?.story.find(({ event }) => event?.kind === 'peer-dead');
    expect(line).to.include({
      text: 'nfs02 declares nfs01 dead, although nfs01 is only paused',
      setting: 'token=1500 (crm.txt:1)',
    });
    expect(remediesOf(runWith(falseAlarm))[0]?.change).to.contain('lab tune with --ride-out 4 ');
  });

  it('is traced to the pause if the timer expired before the woken server was heard', () => {
    const lateAlarm = [paused, ...wakes.map((each) => ({ ...each, atMs: 3100 })), declared];
    expect(because([...lateAlarm, fenced])).to.contain('which it declared dead after a pause of 2.1 s');
    expect(remediesOf(runWith(lateAlarm))[0]?.change).to.contain('lab tune with --ride-out 2 ');
  });

  const otherReasons = {
    'its timer began only after the pause': [paused, ...wakes, { ...declared, atMs: 8000 }, fenced],
    'it is still paused': [paused, declared, fenced],
    'another fault came in between': [...falseAlarm, event(7, 'nfs02', 'fault-injected', 'partition')],
    'the alarm had its own fencing': [...falseAlarm, event(6, 'nfs02', 'fence-confirmed', 'nfs01')],
  };
  for (const [reason, events] of Object.entries(otherReasons))
    it(`is not blamed on the pause if ${reason}`, () => {
      expect(because(events)).not.to.contain(' a pause of');
    });
});
