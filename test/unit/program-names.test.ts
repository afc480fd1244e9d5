// The core asks a program for its facts (lab/software/manager-program.ts), and never for its name.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { sourceFiles } from '../import-graph.ts';

const root = join(import.meta.dirname, '..', '..');
const core = [
  'lab/{advice,campaigns,checks,cli,explain,faults,real-cluster,results,run,stack,state}/**/*.ts',
  '{provisioners/model,reports,scenarios}/**/*.ts',
];

const name = '(?:pacemaker|heartbeat|keepalived)';
const quoted = `['"\`]${name}['"\`]`;

const waysToAskForName = {
  'compares a name': new RegExp(
    String.raw`[!=]==?\s*${quoted}|${quoted}\s*[!=]==?|case ${quoted}|manager(?:\.name)? [!=]==? 'other'`,
    'i',
  ),
  'looks for a name': new RegExp(String.raw`(?:includes|startsWith|has|managerNamed)\(${quoted}\)`, 'i'),
  // The schema of a record must list them.
  'lists names': new RegExp(String.raw`(?<!z\.enum\()\[[^\]\n]*${quoted}[^\]\n]*${quoted}`),
  'has a table by name': new RegExp(String.raw`[{,]\s*(${name}): [^;]*,\s*(?!\1)${name}: `),
  'has a flag for one manager': new RegExp(String.raw`\b(?:is|has|uses)${name}\b`, 'i'),
  'imports the facts of one manager': new RegExp(String.raw`software/${name}/facts\.ts`),
};

/** The lists through which the core reaches the rules and stories of single programs. */
const programLists = ['lab/explain/rules.ts', 'lab/explain/story/happenings.ts'];

function problemsIn(file: string, source: string): string[] {
  if (file.startsWith('lab/explain/programs/')) return [];
  const problems = Object.entries(waysToAskForName).flatMap(([way, pattern]) =>
    pattern.test(source) ? way : [],
  );
  const importsRules =
    /(?:from '\.\.?|explain)\/programs\/\w+\//.test(source) && !programLists.includes(file);
  return [...problems, ...(importsRules ? ['imports the rules of one program'] : [])].map(
    (problem) => `${file} ${problem}`,
  );
}

describe('the core', () => {
  it('asks no program for its name', () => {
    const files = sourceFiles(core);
    expect(files).to.include.members([...programLists, 'scenarios/maintenance.ts', 'lab/cli/main.ts']);
    const problems = files.flatMap((file) => problemsIn(file, readFileSync(join(root, file), 'utf8')));
    expect(problems).to.deep.equal([]);
  });

  const violations: [source: string, says: string][] = [
    ["if (cluster.manager !== 'heartbeat') return;", 'compares a name'],
    ["if (manager.title === 'Pacemaker') return;", 'compares a name'],
    ["if (cluster.manager === 'other') return;", 'compares a name'],
    ["switch (unit) {\n  case 'keepalived':\n}", 'compares a name'],
    ["if (unit.startsWith('pacemaker')) return;", 'looks for a name'],
    ["if (manager === managerNamed('pacemaker')) return;", 'looks for a name'],
    ["const senders = ['heartbeat', 'corosync', 'keepalived'];", 'lists names'],
    ["const timers = {\n  heartbeat: 'deadtime',\n  pacemaker: 'token',\n};", 'has a table by name'],
    ['if (cluster.hasPacemaker) return;', 'has a flag for one manager'],
    ["import { x } from '../software/pacemaker/facts.ts';", 'imports the facts of one manager'],
    ["import { x } from '../programs/drbd/rules.ts';", 'imports the rules of one program'],
  ];
  for (const [source, says] of violations)
    it(`may not have ${JSON.stringify(source)}`, () => {
      expect(problemsIn('lab/explain/x.ts', source)).to.deep.equal([`lab/explain/x.ts ${says}`]);
      expect(problemsIn('lab/explain/programs/x/rules.ts', source)).to.deep.equal([]);
    });

  it('may use the words for other things, such as a process or a network', () => {
    const source =
      "const daemon = { process: 'heartbeat' };\nconst networks = { service, heartbeat: ['a'] };";
    expect(problemsIn('scenarios/x.ts', source)).to.deep.equal([]);
  });
});
