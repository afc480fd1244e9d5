import { readdirSync } from 'node:fs';
import { expect } from 'chai';
import { judgedAgain } from '../../../../lab/cli/results/records.ts';
import { lockCauseOf } from '../../../../lab/explain/harms/lost-lock.ts';
import { lossCauseOf } from '../../../../lab/explain/harms/lost-writes.ts';
import { twoActiveOf } from '../../../../lab/explain/harms/two-active.ts';
import { outagesOf } from '../../../../lab/explain/outages.ts';
import { dividedStallOf, phaseNameOf, withPhases } from '../../../../lab/explain/phases.ts';
import { sum } from '../../../../lab/results/figures.ts';
import { phaseLabel } from '../../../../lab/results/phases.ts';
import type { RunRecord } from '../../../../lab/results/record.ts';
import { summaryOf } from '../../../../lab/results/summarise.ts';
import { renderExplanation } from '../../../../reports/run/explain/text.ts';
import { renderHtml } from '../../../../reports/run/html.ts';
import { renderTerminal } from '../../../../reports/run/terminal.ts';
import { verdictSentence } from '../../../../reports/run/verdict.ts';
import { csvOf, summaryColumns } from '../../../../reports/shared/csv.ts';
import { galleryRun } from '../../../fixtures/gallery.ts';
import { causes } from '../../../fixtures/gallery/causes.ts';
import { expectGolden } from '../../../golden.ts';
import { mainOutage } from '../../../../lab/explain/main-outage.ts';
import { brokenInvariants } from './invariants.ts';

const layout = { colour: false, width: 100 };

/**
 * The parts of each outage follow each other from its first moment to its last, and each lies within its
 * claim.
 */
function expectExactCover(record: RunRecord): void {
  for (const { divided, startMs, endMs } of outagesOf(record)) {
    const { parts } = divided;
    expect([...parts.map(({ fromMs }) => fromMs), endMs]).to.deep.equal([
      startMs,
      ...parts.map(({ toMs }) => toMs),
    ]);
    for (const { fromMs, toMs, claim } of parts) {
      expect(toMs).to.be.above(fromMs);
      // A part also gets the moment, of up to 0.3 s, between the previous claim and its own.
      if (claim !== undefined)
        expect([claim.fromMs < fromMs + 300, claim.toMs >= toMs]).to.deep.equal([true, true]);
    }
  }
}

/**
 * Each phase has the name that the list of causes gives to its time, and the page and the CSV file show those
 * phases.
 */
function expectSamePhases(record: RunRecord, html: string): void {
  for (const { phases, stalls, worst, stallSeconds } of record.windows) {
    expect(sum(phases.map(({ seconds }) => seconds ?? 0))).to.be.closeTo(stallSeconds ?? 0, 1e-6);
    const stall = stalls.find(({ client }) => client === worst);
    if (stall === undefined) continue;
    const divided = dividedStallOf(stall, record);
    for (const { name, startMs, endMs, cause } of phases.filter(({ seconds }) => (seconds ?? 0) > 0.01)) {
      const parts = divided.parts.filter(
        ({ fromMs, toMs }) => fromMs < (endMs ?? 0) - 1 && toMs > (startMs ?? 0) + 1,
      );
      expect([...new Set(parts.map((part) => phaseNameOf(part, divided)))]).to.deep.equal([name]);
      expect(parts.map(({ claim }) => claim?.id)).to.include(cause);
      expect(html).to.contain(`<i>${phaseLabel(name).replaceAll("'", '&#39;')}</i>`);
    }
  }
  const [, row = ''] = csvOf(summaryColumns, [summaryOf(record, null)]).split('\r\n');
  const inCsv = new Map(
    [...(row.split(',')[1] ?? '').matchAll(/([\w-]+)=([\d.]*)/g)].map(([, name, seconds]) => [
      name,
      Number(seconds),
    ]),
  );
  const byName = Map.groupBy(record.phases, ({ name }) => name);
  expect([...inCsv.keys()]).to.have.members([...byName.keys()]);
  for (const [name, same] of byName)
    expect(inCsv.get(name)).to.be.closeTo(sum(same.map(({ seconds }) => seconds ?? 0)), 0.002);
  expect(withPhases(record).windows, 'explained twice').to.deep.equal(record.windows);
}

/**
 * The summary and the story name the causes in the list, and admit its gaps. No phase calls the time of a
 * cause unexplained.
 */
function expectSameCauses(record: RunRecord): void {
  const main = mainOutage(record);
  if (main === undefined || main.isClean) return;
  const summary = verdictSentence(record);
  for (const { because = '' } of main.causes) expect(summary).to.contain(because);
  const isAdmitted = main.story.some(({ text }) => text.startsWith('lab cannot explain'));
  if (main.unexplainedSeconds > 0)
    expect([summary.includes('lab cannot explain'), isAdmitted]).to.deep.equal([true, true]);
  const unexplained = main.windows
    .flatMap(({ phases, worst }) => (worst === main.client ? phases : []))
    .filter(({ name }) => name === 'unexplained');
  for (const { startMs, endMs } of unexplained) {
    const overlapping = main.divided.parts.filter(
      ({ fromMs, toMs }) => fromMs < (endMs ?? 0) - 1 && toMs > (startMs ?? 0) + 1,
    );
    expect(overlapping.flatMap(({ claim }) => claim?.id ?? [])).to.deep.equal([]);
  }
}

const prefix = 'own-';

function withFaults(record: RunRecord, change: 'renamed' | 'without effects'): RunRecord {
  const nameOf = (name = ''): string => `${prefix}${name}`;
  const lost = change === 'without effects' ? { effects: undefined } : {};
  const faults = record.faults.map((fault) => ({ ...fault, ...lost, name: nameOf(fault.name) }));
  const events = record.events.map((event) =>
    event.kind.startsWith('fault-') && event.subject !== undefined
      ? { ...event, ...lost, subject: nameOf(event.subject) }
      : event,
  );
  return judgedAgain({ ...record, faults, events });
}

function conclusionsOf(record: RunRecord) {
  return {
    verdict: record.verdict,
    checks: record.checks.map(({ name, verdict }) => `${name}: ${verdict}`),
    phases: record.windows.map(({ phases }) => phases),
    loss: lossCauseOf(record)?.id,
    summary: verdictSentence(record).replaceAll(prefix, ''),
  };
}

describe('the gallery of real failures', () => {
  it('has the true cause of each record', () => {
    const files = readdirSync(new URL('../../../fixtures/gallery', import.meta.url));
    expect(files.flatMap((file) => /^(.*)\.json\.gz$/.exec(file)?.[1] ?? [])).to.have.members(
      Object.keys(causes),
    );
  });

  for (const [name, expected] of Object.entries(causes))
    it(`${name}: ${expected.truth}`, () => {
      const { opening = [], shown = [], never = /$^/, phases, lines = 30 } = expected;
      const record = galleryRun(name);
      expect(mainOutage(record)?.causes.map(({ id }) => id) ?? []).to.deep.equal(expected.causes);
      expect([
        lossCauseOf(record)?.id,
        twoActiveOf(record)?.cause?.id,
        lockCauseOf(record)?.id,
      ]).to.deep.equal([expected.lostWrites, expected.twoActive, expected.lostLock]);
      const long = record.phases.flatMap((each) =>
        (each.seconds ?? 0) >= 3 ? `${each.name} ${Math.round(each.seconds ?? 0)}` : [],
      );
      if (phases !== undefined) expect(long.join(', ')).to.equal(phases);

      const terminal = renderTerminal(record, layout);
      const firstLines = terminal.split('\n').slice(1, 6).join(' ').replace(/\s+/g, ' ');
      for (const words of opening) expect(firstLines).to.contain(words);
      for (const words of shown) expect(terminal.replace(/\s+/g, ' ')).to.contain(words);
      expect(terminal.trimEnd().split('\n')).to.have.length.at.most(lines);
      const explained = record.windows.length === 0 ? '' : renderExplanation(record, layout);
      for (const text of [terminal, explained])
        expect(text.replace(/\s+/g, ' '))
          .not.to.match(never)
          .and.not.to.match(/undefined|NaN|Infinity/);

      expect(brokenInvariants(terminal, record)).to.deep.equal([]);
      expectExactCover(record);
      expectSamePhases(record, renderHtml(record));
      expectSameCauses(record);
      expect(conclusionsOf(withFaults(record, 'renamed')), 'with other names of the faults').to.deep.equal(
        conclusionsOf(record),
      );
    });

  it('judges faults by their effects: a full disk that does not say so fails', () => {
    const record = galleryRun('full-disk');
    expect(record.verdict).to.equal('pass');
    expect(withFaults(record, 'without effects').verdict).to.equal('fail');
  });

  for (const name of Object.keys(causes).filter((each) => each.startsWith('inspected-')))
    it(`has the wording of its golden file: ${name}`, () => {
      expectGolden(`run/gallery/${name}.txt`, renderTerminal(galleryRun(name), layout));
    });
});
