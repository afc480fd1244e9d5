import { readdirSync } from 'node:fs';
import { basename } from 'node:path';
import { expect } from 'chai';
import { servedWhenOwed, stepsTaken } from '../../lab/campaigns/hunt/checks.ts';
import { checkCatalogue, type CheckDescription } from '../../lab/checks/parts/catalogue.ts';
import { scenarios } from '../../lab/cli/registry/scenarios.ts';
import { expectGeneratedPage } from './generated-page.ts';

const introduction = `A check asks one question about a run. The run fails if any check fails; otherwise it is \`unknown\` if any check is.
If \`lab\` itself broke, the run is always \`unknown\`. So is a run that a failed command has ended, such as a repair, unless it
has shown harm, an unwanted takeover or too long a stall. \`lab report\` applies the current checks to stored runs of built-in
scenarios. [Troubleshooting](../guides/troubleshooting.md) says what to do about each verdict.`;

/** Returns which built-in scenarios list the check, in as few names as possible. */
function scenariosWith(check: string): string {
  const listing = scenarios.filter(({ checks }) => checks.some(({ name }) => name === check));
  const others = scenarios.filter((each) => !listing.includes(each));
  const namesOf = (some: typeof listing): string => some.map(({ name }) => `\`${name}\``).join(', ');
  if (others.length === 0) return 'every built-in scenario';
  if (others.length < listing.length) return `every built-in scenario except ${namesOf(others)}`;
  return namesOf(listing);
}

function sectionOf(name: string, { failsIf, unknownIf, judges, note }: CheckDescription): string[] {
  const facts = [
    failsIf === undefined ? '- **Never fails.**' : `- **Fails** if ${failsIf}.`,
    `- **Unknown** if ${unknownIf}.`,
    `- **Judges** ${judges ?? scenariosWith(name)}.`,
  ];
  return [`## ${name}`, facts.join('\n'), ...(note === undefined ? [] : [note])];
}

describe('docs/reference/checks.md', () => {
  const entries = Object.entries(checkCatalogue);

  it('describes every check (add a new one to lab/checks/parts/catalogue.ts)', () => {
    // Each file has one check, which is named like the file.
    const withOwnFile = readdirSync(new URL('../../lab/checks', import.meta.url))
      .filter((file) => file.endsWith('.ts'))
      .map((file) => basename(file, '.ts'));
    const addedByRuns = ['ran-to-end', 'events-kept'];
    const names = [...withOwnFile, servedWhenOwed.name, stepsTaken.name, ...addedByRuns];
    expect(Object.keys(checkCatalogue)).to.have.members(names);
  });

  it('is generated from the catalogue and the scenarios (LAB_UPDATE_GOLDEN=1 writes it)', async () => {
    const rows = entries.map(([name, { question }]) => `| [\`${name}\`](#${name}) | ${question} |`);
    const text = await expectGeneratedPage('reference/checks.md', 'Checks', import.meta.filename, [
      introduction,
      ['| check | question |', '| - | - |', ...rows].join('\n'),
      ...entries.flatMap(([name, description]) => sectionOf(name, description)),
    ]);
    expect(text).to.contain('**Judges** `split-brain`').and.not.contain('**Judges** .');
  });
});
