import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect } from 'chai';
import { dividedStallOf, phaseNameOf } from '../../../../lab/explain/phases.ts';
import { judgedAgain } from '../../../../lab/cli/results/records.ts';
import type { TimelineEvent } from '../../../../lab/results/events/timeline.ts';
import type { RunRecord } from '../../../../lab/results/record.ts';
import { summaryOf } from '../../../../lab/results/summarise.ts';
import { compareRuns } from '../../../../reports/compare/runs.ts';
import { renderComparison } from '../../../../reports/compare/text.ts';
import { explain } from '../../../../reports/run/explain.ts';
import { renderExplanation } from '../../../../reports/run/explain/text.ts';
import { renderHtml } from '../../../../reports/run/html.ts';
import { renderTerminal } from '../../../../reports/run/terminal.ts';
import { verdictSentence } from '../../../../reports/run/verdict.ts';
import { keptRecord, parseRecord } from '../../../fixtures/kept-records.ts';
import { exampleMeasurement } from '../../../fixtures/measurement.ts';
import { expectGolden, pageWords } from '../../../golden.ts';

/** Records of test/real-cluster. Only the options of ssh were removed from their commands. */
function measured(name: string): RunRecord {
  const file = new URL(`../../../fixtures/measurements/${name}.json.gz`, import.meta.url);
  return judgedAgain(parseRecord(gunzipSync(readFileSync(file)).toString(), name));
}

const layout = { width: 100, colour: false };
const compared = (record: RunRecord) => ({ record, summary: summaryOf(record, null) });

/** The same outage, as lab would have seen it without --server. */
const withoutServers = (record: RunRecord): RunRecord =>
  judgedAgain({
    ...record,
    measurement: exampleMeasurement(),
    cluster: { ...record.cluster, manager: 'other', takeovers: [] },
    windows: record.windows.map((window) => ({ ...window, name: 'stall' })),
    events: record.events.filter(({ source }) => source === 'probe'),
    logs: [],
    tenures: [],
  });

describe('the report of a measurement of a real cluster', () => {
  for (const name of ['heartbeat-halt', 'heartbeat-slow-halt', 'pacemaker-halt', 'pacemaker-firewall'])
    it(`has the wording of its golden file: ${name}`, () => {
      const record = measured(name);
      expectGolden(`run/measurement/${name}.txt`, renderTerminal(record, layout));
      const explained = renderExplanation(record, { ...layout, evidence: true });
      expect(explained).to.not.match(/undefined|NaN|--set|were never active/);
    });

  it('is a record of the drill', () => {
    const words = pageWords(renderHtml(measured('pacemaker-halt')));
    for (const fact of [
      'Name Drill',
      'Date 2027-01-04',
      'Fault ssh nfs01 halt -f -f',
      'Recovery time objective (RTO) 180 s, met',
      'Recovery point 0 s',
    ])
      expect(words).to.contain(fact);
    expect(pageWords(renderHtml(measured('pacemaker-firewall')))).to.not.match(/budget|% of the limit|14400/);
  });

  it('names no phase and no cause without the servers', () => {
    const record = withoutServers(measured('pacemaker-halt'));
    expect(record.verdict).to.equal('pass');
    expect(record.phases.map(({ name }) => name)).to.deep.equal(['unexplained']);
    expect(renderTerminal(record, layout)).to.not.match(/Where the|took over from|because/);
  });

  it('does not deny a short failover that it could not see', () => {
    const record = withoutServers(measured('heartbeat-halt'));
    const [window] = record.windows;
    const windows = record.windows.map((each) => ({
      ...each,
      phases: each.phases.map((phase) => ({ ...phase, name: 'write' })),
    }));
    expect(window?.phases).to.have.length(1);
    expect(JSON.stringify(explain({ ...record, windows }))).to.not.contain('did not have to move');
  });

  it('does not call a short stall a slow write if operations failed in it', () => {
    const record = withoutServers(measured('pacemaker-halt'));
    const [client] = record.clients;
    if (client === undefined) throw new Error('the record has no client');
    const nameWith = (error: string | null): string | undefined => {
      const samples = { ...client.samples, startMs: [1000], endMs: [1100], error: [error] };
      const stall = { client: client.name, seconds: 2, startMs: 1000, endMs: 3000, open: false };
      const divided = dividedStallOf(stall, { ...record, clients: [{ ...client, samples }] });
      return divided.parts.map((part) => phaseNameOf(part, divided)).join();
    };
    expect([nameWith(null), nameWith('ECONNREFUSED')]).to.deep.equal(['write', 'unexplained']);
  });

  it('does not blame the client for a wait that its timers cannot account for', () => {
    const record = measured('heartbeat-slow-halt');
    expect(record.phases.at(-1)?.name).to.equal('reconnect');
    // The service is back after 12 s, and the mount's timeo is 5 s, but the client waits for a minute.
    const startMs = record.phases[0]?.startMs ?? 0;
    const sooner = (event: TimelineEvent): TimelineEvent =>
      event.atMs > startMs ? { ...event, atMs: startMs + (event.atMs - startMs) / 4 } : event;
    const settings = { ...record.settings, 'nfs.mountOptions': 'hard,timeo=50' };
    const changed = judgedAgain({ ...record, settings, events: record.events.map(sooner), logs: [] });
    expect(changed.phases.at(-1)?.name).to.equal('unexplained');
    expect(verdictSentence(changed)).to.contain('lab cannot explain');
  });

  it('fails if two servers are seen active, but not for one that has only fallen silent', () => {
    const record = measured('heartbeat-halt');
    expect(record.checks.map(({ name }) => name)).to.not.include('never-two-active');
    const tenures = record.tenures.map((tenure) => ({ ...tenure, toMs: record.durationMs }));
    const { checks } = judgedAgain({ ...record, tenures });
    expect(checks.find(({ name }) => name === 'never-two-active')?.verdict).to.equal('fail');
  });
});

describe('a real cluster beside a run in a lab', () => {
  const inLab = judgedAgain(parseRecord(keptRecord('schema-9-hard-halt'), 'lab'));
  const real = measured('heartbeat-halt');

  it('has the wording of its golden file', () => {
    const settings = { ...real.settings, keepalive: 1 };
    const comparison = compareRuns(compared({ ...real, settings }), compared(inLab));
    expectGolden('run/measurement/compare.txt', renderComparison(comparison, layout));
  });

  it('has the same reasons in either order', () => {
    const reasons = compareRuns(compared(inLab), compared(real)).reasons;
    expect(reasons?.[0]).to.equal("The real cluster's stall lasted 1.6 s longer than the test cluster's.");
    expect(compareRuns(compared(real), compared(inLab)).reasons).to.deep.equal(reasons);
  });

  it('compares only the stalls if lab did not follow the servers', () => {
    const { windows, reasons } = compareRuns(compared(withoutServers(real)), compared(inLab));
    expect(windows[0]?.stall).to.include({ a: 15.051, b: 13.441 });
    expect(reasons?.[1]).to.contain('lab cannot say where that time went');
  });
});
