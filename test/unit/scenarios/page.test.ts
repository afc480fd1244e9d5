import { readFileSync, readdirSync } from 'node:fs';
import { expect } from 'chai';
import { scenarios } from '../../../lab/cli/registry.ts';

const page = readFileSync(new URL('../../../docs/scenarios.md', import.meta.url), 'utf8');

/** First cells of the table under a heading. */
function rows(heading: string): string[] {
  const [, part = ''] = page.split(`\n${heading}\n`);
  const [section = ''] = part.split(/\n##+ /);
  return [...section.matchAll(/^\| `([\w-]+)`/gm)].map(([, name = '']) => name);
}

describe('the page of scenarios', () => {
  it('has the number of scenarios', () => {
    expect(page).to.contain(`[${scenarios.length} scenarios]`);
  });

  it('has every fault, and no other', () => {
    const files = readdirSync(new URL('../../../lab/faults/', import.meta.url));
    const faults = files.filter((file) => file.endsWith('.ts')).map((file) => file.replace(/\.ts$/, ''));
    expect(rows('## Faults').sort(), 'the table of faults in docs/scenarios.md').to.deep.equal(faults.sort());
  });
});
