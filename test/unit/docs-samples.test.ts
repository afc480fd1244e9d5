import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect } from 'chai';
import { storedTools } from './audit/stored-tools.ts';
import { sampleNames, unmarkedReports, withSamples } from './sample-blocks.ts';
import { samples, storedRun, unpacked } from './stored-samples.ts';

const root = join(import.meta.dirname, '..', '..');
const pages = globSync(['*.md', 'docs/**/*.md'], { cwd: root });
const read = (page: string): string => readFileSync(join(root, page), 'utf8');

describe('the samples of output in the manual', function () {
  const tools = storedTools(this, 'docs-samples');
  const outputs = new Map<string, string>();

  before(async function () {
    // It loads most of lab.
    this.timeout(120_000);
    for (const [name, render] of Object.entries(samples)) outputs.set(name, await render(tools));
  });

  for (const page of pages.filter((each) => sampleNames(read(each)).length > 0))
    it(`are what lab prints, in ${page} (LAB_UPDATE_GOLDEN=1 writes them)`, () => {
      const text = withSamples(read(page), outputs);
      if (process.env['LAB_UPDATE_GOLDEN'] === '1') writeFileSync(join(root, page), text);
      expect(read(page)).to.equal(text);
    });

  it('all have a marker', () => {
    const unmarked = pages.flatMap((page) => unmarkedReports(read(page)).map((line) => `${page}: ${line}`));
    expect(unmarked).to.deep.equal([]);
  });

  it('are all shown', () => {
    expect(pages.flatMap((page) => sampleNames(read(page)))).to.include.members(Object.keys(samples));
  });

  it('come from the command that the README and the tutorial begin with', () => {
    const { rerun } = storedRun('manual/hard-halt');
    expect(rerun).to.deep.equal({ scenario: 'hard-halt', stack: 'heartbeat-sarge', set: [] });
    for (const page of ['README.md', 'docs/tutorial.md']) {
      const [, firstCommand] = /^```sh\n\S+ ([^#\n]*)/m.exec(read(page)) ?? [];
      expect(firstCommand?.trim(), page).to.equal('scenario hard-halt --stack heartbeat-sarge');
    }
  });

  it('come from records without folders of the host', () => {
    const files = globSync('test/fixtures/manual/*.json.gz', { cwd: root });
    expect(files).to.have.length.greaterThan(0);
    for (const file of files) {
      const text = unpacked(`manual/${basename(file, '.json.gz')}`);
      expect(text.match(/\/(?:tmp|home|root|work)\/[\w./-]+/g), file).to.equal(null);
    }
  });
});

describe('the reader of samples', () => {
  const block = (text: string): string => `\`\`\`text\n${text}\n\`\`\``;
  const outputs = new Map([['run', 'one\n\ntwo $&\n\nthree\n\nfour\n']]);
  const filled = (marker: string): string => withSamples(`${marker}\n\n${block('old')}`, outputs);

  it('replaces a marked block, and no other', () => {
    const page = (text: string): string => `<!-- sample: run -->\n\n${block(text)}\n\n${block('other')}\n`;
    expect(withSamples(page('old'), outputs)).to.equal(page('one\n\ntwo $&\n\nthree\n\nfour'));
  });

  it('shows where paragraphs are left out', () => {
    expect(filled('<!-- sample: run; paragraphs: 1, 3, 4 -->')).to.include(
      block('one\n\n...\n\nthree\n\nfour'),
    );
  });

  it('refuses a sample or a paragraph that does not exist', () => {
    expect(() => filled('<!-- sample: walk -->')).to.throw('no sample walk');
    expect(() => filled('<!-- sample: run; paragraphs: 5 -->')).to.throw('no paragraph 5');
  });

  it('finds each part of a report that has no marker', () => {
    const parts = [
      'PASS  hard-halt on heartbeat-sarge',
      'client  failover  writes  errors  lost',
      '  mount             0.3 s  █',
      '    6.0 s  ash declares birch dead',
      'crm.txt:7: warning: state-stays-behind',
    ];
    expect(unmarkedReports(parts.map(block).join('\n\n'))).to.deep.equal(parts);
  });

  it('accepts a marked report and a diagram, but not a misspelt marker', () => {
    const report = block('FAIL  hard-halt');
    expect(unmarkedReports(`<!-- sample: run -->\n\n${report}\n\n${block('a -> b')}`)).to.deep.equal([]);
    expect(unmarkedReports(`<!-- sample without a record -->\n\n${report}`)).to.deep.equal([]);
    expect(unmarkedReports(`<!-- smaple: run -->\n\n${report}`)).to.deep.equal(['FAIL  hard-halt']);
  });
});
