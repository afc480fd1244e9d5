import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import { expect } from 'chai';
import { z } from 'zod';
import { Baseline } from '../../../lab/results/nights/baseline.ts';
import { ClientResult, RunRecord, Samples } from '../../../lab/results/record.ts';
import { RunSummary } from '../../../lab/results/run-summary.ts';
import { Tuning } from '../../../lab/results/tuning.ts';
import { recordOf } from '../../../lab/store/read-record.ts';
import { recordFile, samplesFile, writeRecord } from '../../../lab/store/record-files.ts';
import { NightDocument } from '../../../reports/night/json.ts';
import { formatted } from '../../formatted.ts';
import { describedSchema, objectsIn, type Schema } from './described-schema.ts';

const docs = fileURLToPath(new URL('../../../docs/', import.meta.url));
const results = fileURLToPath(new URL('../../../lab/results/', import.meta.url));
const nightJson = fileURLToPath(new URL('../../../reports/night/json.ts', import.meta.url));
const realRun = new URL('../../fixtures/gallery/weight-nopreempt.json.gz', import.meta.url);

/** `--json` prints the samples, and record.json has the name of their file. */
const AnyRecord = RunRecord.extend({
  clients: z.array(ClientResult.extend({ samples: z.union([Samples, z.literal(samplesFile)]) })),
});

const schemas = {
  record: () => describedSchema(AnyRecord, 'RunRecord', join(results, 'record.ts')),
  summary: () => describedSchema(RunSummary, 'RunSummary', join(results, 'run-summary.ts')),
  night: () => describedSchema(NightDocument, 'NightDocument', nightJson),
  baseline: () => describedSchema(Baseline, 'Baseline', join(results, 'nights/baseline.ts')),
  tuning: () => describedSchema(Tuning, 'Tuning', join(results, 'tuning.ts')),
};

/** How many fields have no comment. Lower a figure when you add comments, and never raise it. */
const undescribed: Record<string, number> = { record: 145, summary: 21, night: 72, baseline: 3, tuning: 117 };

const fileOf = (name: string): string => join(docs, 'schemas', `${name}.schema.json`);
const published = (name: string): object => JSON.parse(readFileSync(fileOf(name), 'utf8')) as object;

async function expectCurrent(file: string, content: string): Promise<void> {
  const text = await formatted(file, content);
  if (process.env['LAB_UPDATE_GOLDEN'] === '1') writeFileSync(file, text);
  expect(readFileSync(file, 'utf8')).to.equal(text);
}

/** Returns the paths of the fields that have no description, neither of their own nor of their type. */
function undescribedIn(schema: Schema, path = ''): string[] {
  const fields = objectsIn(schema).flatMap(({ properties = {} }) => Object.entries(properties));
  return fields.flatMap(([name, field]) => {
    const isDescribed = [field, ...objectsIn(field)].some(({ description }) => description !== undefined);
    return [...(isDescribed ? [] : [`${path}.${name}`]), ...undescribedIn(field, `${path}.${name}`)];
  });
}

describe('the schemas in docs/schemas', () => {
  for (const [name, schema] of Object.entries(schemas)) {
    it(`have the fields and comments of today's ${name} (LAB_UPDATE_GOLDEN=1 writes them)`, () =>
      expectCurrent(fileOf(name), JSON.stringify(schema())));

    it(`lose no description of the ${name}, and gain no field without one`, () => {
      const paths = undescribedIn(published(name));
      expect(paths.length, paths.join(' ')).to.be.at.most(undescribed[name] ?? 0);
    });
  }

  it('accept a real record, as it is printed and as it is stored, and refuse a wrong one', async () => {
    const json = JSON.parse(gunzipSync(readFileSync(realRun)).toString()) as { record: unknown };
    const record = recordOf(json.record, 'the gallery');
    const folder = mkdtempSync(join(tmpdir(), 'record-'));
    await writeRecord(folder, record);
    const schema = z.fromJSONSchema(published('record') as z.core.JSONSchema.JSONSchema);
    schema.parse(record);
    schema.parse(JSON.parse(readFileSync(join(folder, recordFile), 'utf8')));
    expect(schema.safeParse({ ...record, verdict: 'fine' }).success).to.equal(false);
    expect(schema.safeParse({ ...record, unheardOf: 1 }).success).to.equal(false);
  });
});

describe('the descriptions of a schema', () => {
  let file: string;
  before(() => {
    const folder = mkdtempSync(join(tmpdir(), 'schema-'));
    file = join(folder, 'run.ts');
    writeFileSync(join(folder, 'times.ts'), 'export const times = {\n/** Its start. */\nfromMs: z.int() };');
    writeFileSync(
      file,
      `import { times } from './times.ts';
      const Run = z.object({ stalls: z.array(z.object({ ...times, toMs: z.int() })) });`,
    );
  });

  it('follow imports and spreads, and show which fields have none', () => {
    const Run = z.object({ stalls: z.array(z.object({ fromMs: z.int(), toMs: z.int() })) });
    const schema = describedSchema(Run, 'Run', file);
    expect(schema).to.have.nested.property(
      'properties.stalls.items.properties.fromMs.description',
      'Its start.',
    );
    expect(undescribedIn(schema)).to.deep.equal(['.stalls', '.stalls.toMs']);
  });

  it('are refused if the source lacks a field', () => {
    expect(() => describedSchema(z.object({ gone: z.int() }), 'Run', file)).to.throw('the field gone');
  });
});

describe('docs/reference/record.md', () => {
  it('ends with the kinds of event (LAB_UPDATE_GOLDEN=1 writes them)', async () => {
    const groups = readFileSync(join(results, 'events/event-kinds.ts'), 'utf8')
      .split(/^ {2}\/\/ /m)
      .slice(1)
      .map((group) => {
        const kinds = [...group.matchAll(/\| '([a-z-]+)';?(?: \/\/ (.*))?/g)].map(
          ([, kind, note]) => `\`${kind}\`${note ? ` (${note})` : ''}`,
        );
        return `- **${group.split('\n')[0]}:** ${kinds.join(', ')}`;
      });
    expect(groups.join()).to.contain('`vm-stopped`');
    const page = join(docs, 'reference', 'record.md');
    const note = '<!-- The list below is generated from lab/results/events/event-kinds.ts. -->';
    const [introduction = ''] = readFileSync(page, 'utf8').split(note);
    await expectCurrent(page, `${introduction}${note}\n\n${groups.join('\n')}`);
  });
});
