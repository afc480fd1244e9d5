import { expect } from 'chai';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { scenarios } from '../../../lab/cli/registry/scenarios.ts';
import { recordSchema } from '../../../lab/results/record.ts';
import { judgeRun } from '../../../lab/run/record/judge-run.ts';
import { openStore } from '../../../lab/store/open-store.ts';
import { renderHtml } from '../../../reports/run/html.ts';
import { renderTerminal } from '../../../reports/run/terminal.ts';
import { keptRecord, keptRecords, parseRecord } from '../../fixtures/kept-records.ts';
import { keepAsBefore } from '../../fixtures/runs.ts';

type Kept = (typeof keptRecords)[number];

/** What these runs measured, written down when they were kept. */
const known: Record<
  Kept,
  {
    schema: number;
    verdict: string;
    /** Since then, errors and lost locks fail a run, and locks that were not tested leave it unknown. */
    judgedNow: string;
    stalls: (number | null)[];
    loss: number | null;
  }
> = {
  'schema-1-hard-halt': { schema: 1, verdict: 'pass', judgedNow: 'fail', stalls: [31.233, 1.136], loss: 0 },
  'schema-1-link-flap': { schema: 1, verdict: 'pass', judgedNow: 'unknown', stalls: [6.841], loss: 0 },
  'schema-1-broken': { schema: 1, verdict: 'unknown', judgedNow: 'unknown', stalls: [], loss: null },
  'schema-2-hard-halt': {
    schema: 2,
    verdict: 'pass',
    judgedNow: 'unknown',
    stalls: [60.103, 18.731],
    loss: 0,
  },
  'schema-2-fail': { schema: 2, verdict: 'fail', judgedNow: 'fail', stalls: [36.625, 54.645], loss: 0 },
  'schema-3-hard-halt': { schema: 3, verdict: 'pass', judgedNow: 'fail', stalls: [47.1, 3.785], loss: 0 },
  'schema-3-fail': { schema: 3, verdict: 'fail', judgedNow: 'fail', stalls: [81.036, 17.889], loss: 0 },
  'schema-4-hard-halt': { schema: 4, verdict: 'pass', judgedNow: 'fail', stalls: [58.169, 2.722], loss: 0 },
  'schema-4-split-brain': { schema: 4, verdict: 'pass', judgedNow: 'fail', stalls: [18.156], loss: 70 },
  'schema-5-virtual-time': {
    schema: 5,
    verdict: 'pass',
    judgedNow: 'pass',
    stalls: [6.095, 3.128],
    loss: 0,
  },
  'schema-6-virtualbox-hard-halt': {
    schema: 6,
    verdict: 'pass',
    judgedNow: 'pass',
    stalls: [13.742, 6.202],
    loss: 0,
  },
  'schema-6-virtualbox-link-flap': { schema: 6, verdict: 'pass', judgedNow: 'pass', stalls: [7.01], loss: 0 },
  'schema-7-hard-halt': { schema: 7, verdict: 'pass', judgedNow: 'pass', stalls: [13.4, 3.205], loss: 0 },
  'schema-8-hard-halt': { schema: 8, verdict: 'pass', judgedNow: 'pass', stalls: [13.507, 3.25], loss: 0 },
  'schema-9-hard-halt': { schema: 9, verdict: 'pass', judgedNow: 'pass', stalls: [13.441, 3.21], loss: 0 },
  'schema-10-fresh-heartbeat': {
    schema: 10,
    verdict: 'pass',
    judgedNow: 'pass',
    stalls: [53.766, 3.229],
    loss: 0,
  },
  'schema-11-libvirt-hard-halt': {
    schema: 11,
    verdict: 'pass',
    judgedNow: 'pass',
    stalls: [21.046, 15.92],
    loss: 0,
  },
  'schema-12-twin-no-fence-handler': {
    schema: 12,
    verdict: 'fail',
    judgedNow: 'fail',
    stalls: [37.365],
    loss: null,
  },
  'schema-13-inspected-dead-bmc': {
    schema: 13,
    verdict: 'fail',
    judgedNow: 'fail',
    stalls: [147.149, 160.02],
    loss: 0,
  },
  'schema-14-measured-halt': { schema: 14, verdict: 'pass', judgedNow: 'pass', stalls: [15.051], loss: 0 },
  'schema-15-moved-back': {
    schema: 15,
    verdict: 'fail',
    judgedNow: 'fail',
    stalls: [155.607, 0.002],
    loss: 0,
  },
  'schema-16-mutual-fencing': {
    schema: 16,
    verdict: 'pass',
    judgedNow: 'fail',
    stalls: [131.2, 0.001],
    loss: 0,
  },
  'schema-17-lost-lock': { schema: 17, verdict: 'fail', judgedNow: 'fail', stalls: [26.857, 0.016], loss: 0 },
  'schema-18-cold-client': { schema: 18, verdict: 'fail', judgedNow: 'fail', stalls: [4.516], loss: null },
  'schema-19-hard-halt': { schema: 19, verdict: 'pass', judgedNow: 'pass', stalls: [13.407, 3.182], loss: 0 },
  'schema-20-hard-halt': { schema: 20, verdict: 'pass', judgedNow: 'pass', stalls: [15.151, 0.003], loss: 0 },
};

describe('records of older releases', () => {
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'lab-store-test-'));
  });
  afterEach(() => {
    rmSync(folder, { recursive: true });
  });

  it('are kept of every schema before the one that is written', () => {
    const kept = new Set(Object.values(known).map(({ schema }) => schema));
    const readable = Array.from({ length: recordSchema - 1 }, (_, i) => i + 1);
    expect([...kept]).to.include.members(readable);
  });

  for (const name of keptRecords)
    describe(name, () => {
      const text = keptRecord(name);
      const { schema, verdict, judgedNow, stalls, loss } = known[name];

      it('is of its schema, and is read as one of this release with the figures it had', () => {
        expect(JSON.parse(text)).to.include({ schema });
        const record = parseRecord(text, name);
        expect(record).to.include({ schema: recordSchema, verdict, stallSeconds: stalls[0] ?? null });
        expect(record.windows.map(({ stallSeconds }) => stallSeconds)).to.deep.equal(stalls);
        for (const window of record.windows) {
          const phasesMs = window.phases.reduce(
            (sum, { seconds }) => sum + Math.round((seconds ?? 0) * 1000),
            0,
          );
          expect(phasesMs).to.equal(Math.round((window.stallSeconds ?? 0) * 1000));
        }
      });

      it('is judged and drawn', () => {
        const record = parseRecord(text, name);
        const { checks } = scenarios.find((each) => each.name === record.scenario) ?? {};
        expect(judgeRun(record, checks).verdict).to.equal(judgedNow);
        expect(renderHtml(record)).to.contain(record.id);
        expect(renderTerminal(record, { colour: false, width: 100 })).to.contain(
          record.verdict.toUpperCase(),
        );
      });

      it('is taken into the index, once, and stays as it was', async () => {
        const { id } = parseRecord(text, name);
        await keepAsBefore(folder, id, text);
        const store = openStore(folder);
        const [summary] = await store.summaries();
        expect(summary).to.include({ id, night: null, verdict, lost: loss });
        expect(await store.readRecord(id)).to.deep.equal(parseRecord(text, name));
        expect((await store.read()).notes).to.deep.equal([]);
      });

      it('is refused when it is damaged', () => {
        const damaged = { ...(JSON.parse(text) as object), durationMs: 'long' };
        expect(() => parseRecord(JSON.stringify(damaged), name)).to.throw(/not a valid record[^]*durationMs/);
      });
    });
});
