// Real runs, as lab would have recorded them if it knew neither their cluster manager nor their replication.
// With LAB_WHOLE_GALLERY=1, this takes every run of the gallery.
import { readdirSync } from 'node:fs';
import { expect } from 'chai';
import { offersAfter } from '../../lab/campaigns/tune/candidates.ts';
import { judge, type Check } from '../../lab/check.ts';
import { lossCauseOf } from '../../lab/explain/harms/lost-writes.ts';
import { twoActiveOf } from '../../lab/explain/harms/two-active.ts';
import { outagesOf } from '../../lab/explain/outages.ts';
import { rules } from '../../lab/explain/rules.ts';
import type { RunRecord } from '../../lab/results/record.ts';
import { judgeRun } from '../../lab/run/record/judge-run.ts';
import { explain } from '../../reports/run/explain.ts';
import { renderHtml } from '../../reports/run/html.ts';
import { renderTerminal } from '../../reports/run/terminal.ts';
import { galleryRun } from '../fixtures/gallery.ts';
import { programNames, roleMonitors, withUnknownPrograms } from '../fixtures/unknown-programs.ts';

const filesIn = (folder: URL, ending: string): string[] =>
  readdirSync(folder).flatMap((file) => (file.endsWith(ending) ? file.slice(0, -ending.length) : []));

/** Most of these have once led to a wrong name, cause or pass. */
const someRuns = [
  ...['attempt-reset', 'brief-write', 'dead-bmc', 'flap-moves-service', 'fs-errors', 'handler-hangs'],
  ...['no-notify-fault', 'other-service-moves', 'protocol-a', 'split-without-writes'],
];
const runs =
  process.env['LAB_WHOLE_GALLERY'] === '1'
    ? filesIn(new URL('../fixtures/gallery/', import.meta.url), '.json.gz')
    : someRuns;

const modules = await Promise.all(
  filesIn(new URL('../../lab/checks/', import.meta.url), '.ts').map(
    async (name) => (await import(`../../lab/checks/${name}.ts`)) as Record<string, Check | number>,
  ),
);
const checks = modules.flatMap((each) => Object.values(each).filter((value) => typeof value === 'object'));

/** Returns all that lab says about a run. */
function textsOf(record: RunRecord): string[] {
  const texts = [renderTerminal(record, { colour: false, width: 1000 }), renderHtml(record)];
  JSON.stringify([explain(record), offersAfter([record]), record.checks], (_key, value: unknown) => {
    if (typeof value === 'string') texts.push(value);
    return value;
  });
  // Advice on NFS names the stack on which it was measured.
  return texts.flatMap((text) => text.replace(/Tested on \S+:/g, '').split('\n'));
}

const harmCausesOf = (record: RunRecord): string[] =>
  [lossCauseOf(record), twoActiveOf(record)?.cause].flatMap((cause) => cause?.id ?? []);

/** Returns the causes that are named for a run. A symptom or a failback only tells what lab has seen. */
function causesOf(record: RunRecord): string[] {
  const ofStalls = outagesOf(record)
    .flatMap(({ causes }) => causes)
    .filter(({ strength, id }) => strength !== 'symptom' && id !== 'failback');
  return [...ofStalls.map(({ id }) => id), ...harmCausesOf(record)];
}

/** Returns the causes that have any evidence, even if others are stronger. */
function possibleCausesOf(record: RunRecord): string[] {
  const stalls = outagesOf(record).map(({ divided }) => divided.stall);
  const claiming = Object.entries(rules).filter(([, rule]) => stalls.some((stall) => rule(stall).length > 0));
  return [...claiming.map(([id]) => id), ...harmCausesOf(record)];
}

const figuresOf = (record: RunRecord) => ({
  outages: outagesOf(record).map(({ client, startMs, seconds }) => [client, startMs, seconds]),
  stalls: record.windows.map(({ phases }) =>
    Math.round(1000 * phases.reduce((all, each) => all + (each.seconds ?? 0), 0)),
  ),
  loss: judge(record, checks).find(({ name }) => name === 'expected-loss-stated'),
});

const namesWith = (verdict: string, results: RunRecord['checks']): string[] =>
  results.filter((each) => each.verdict === verdict).map(({ name }) => name);

describe('the search for what lab must not say', () => {
  it('finds names, causes and passes in a run of known programs', () => {
    const known = galleryRun('handler-hangs');
    expect(textsOf(known).filter((text) => programNames.test(text))).to.not.deep.equal([]);
    expect(causesOf(known)).to.not.deep.equal([]);
    expect(checks.map(({ name }) => name)).to.include.members(['no-false-alarm', 'replicas-identical']);
  });
});

for (const name of runs)
  describe(`the run ${name} with an unknown manager and replication`, () => {
    let known: RunRecord;
    before(() => (known = galleryRun(name)));

    for (const [seen, rolesIn] of Object.entries(roleMonitors))
      describe(`and ${seen}`, () => {
        let record: RunRecord;
        before(() => (record = judgeRun(withUnknownPrograms(known, rolesIn), checks)));

        it('names no program', () => {
          expect(textsOf(record).filter((text) => programNames.test(text))).to.deep.equal([]);
        });

        it('invents no cause', () => {
          expect(possibleCausesOf(known)).to.include.members(causesOf(record));
        });

        it('keeps its stalls and lost writes', () => {
          expect(figuresOf(record)).to.deep.equal(figuresOf(known));
        });

        it('passes no check that lab cannot make, or that should fail', () => {
          const unseen = ['no-false-alarm', 'redundancy-restored', 'replicas-identical'];
          // Reports never list a pass of service-returns, which needs the manager's log to see a restart loop.
          const failed = namesWith('fail', judge(known, checks)).filter((each) => each !== 'service-returns');
          const passed = namesWith('pass', record.checks);
          expect(passed.filter((each) => [...unseen, ...failed].includes(each))).to.deep.equal([]);
        });
      });
  });
