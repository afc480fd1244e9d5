import { mkdtempSync, readFileSync, rmSync, statSync, utimesSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import type { RunRecord } from '../../../lab/results/record.ts';
import type { Store } from '../../../lab/results/store.ts';
import { openStore } from '../../../lab/store/open-store.ts';
import { samplesFile } from '../../../lab/store/record-files.ts';
import { summaryOf } from '../../../lab/results/summarise.ts';
import { exampleRecord } from '../../fixtures/record.ts';

describe('a run that is saved before it is judged', () => {
  const judged = exampleRecord({ id: 'run-1' });
  const facts: RunRecord = {
    ...judged,
    verdict: 'unknown',
    broken: 'it was not judged',
    checks: [],
    phases: [],
    windows: judged.windows.map((window) => ({ ...window, phases: [] })),
  };
  let folder: string;
  let store: Store;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'lab-store-test-'));
    store = openStore(folder);
  });
  afterEach(() => {
    rmSync(folder, { recursive: true });
  });

  it('keeps its facts and its files if it is never finished', async () => {
    const directory = await store.begin(facts, new Map([['nodes/nfs01/ha-log', 'a log']]));
    expect(readFileSync(join(directory, 'nodes/nfs01/ha-log'), 'utf8')).to.equal('a log');
    expect(await store.readRecord('run-1')).to.deep.equal(facts);
    expect(await store.summaries()).to.deep.equal([summaryOf(facts, null)]);
  });

  it('has its verdict and its night once it is finished', async () => {
    await store.begin(facts, new Map());
    expect(await store.finish(judged, 'night-1')).to.deep.equal({});
    expect(await store.readRecord('run-1')).to.deep.equal(judged);
    expect(await store.summaries()).to.deep.equal([summaryOf(judged, 'night-1')]);
  });

  for (const broken of [null, facts.broken])
    it(`is listed once, as it was judged, if it was listed meanwhile and ${broken ? 'stays' : 'is not'} broken`, async () => {
      const finished = { ...judged, broken };
      await store.begin(facts, new Map());
      await openStore(folder).summaries();
      await store.finish(finished, null);
      expect(await store.summaries()).to.deep.equal([summaryOf(finished, null)]);
    });

  it('does not write its samples again, so that a full disk cannot destroy them', async () => {
    const samples = join(await store.begin(facts, new Map()), samplesFile);
    utimesSync(samples, 1, 1);
    await store.finish(judged, null);
    expect(statSync(samples).mtimeMs).to.equal(1000);
  });
});
