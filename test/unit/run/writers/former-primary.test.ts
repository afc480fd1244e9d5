import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { execa } from 'execa';
import { clientProgram } from '../../../../lab/run/writers/client-program.ts';
import { inFolder } from '../../cli/run-lab.ts';

/** A server: its name, the fields of its state, and its newest row. Without a row, it has no table. */
type Server = [name: string, fields: string, newestRow?: number];

/** Its client program appends each change to the file "changes", and ends after so many commits. */
function loginTo([name, fields, newestRow]: Server, commits = 1): string {
  const rows = newestRow === undefined ? 'echo ERROR 1146; exit' : `echo lab-newest ${newestRow}`;
  return `test ! -e ${name}.down || exit; commits=0; while read -r sql; do case $sql in
    state) echo lab-server data=${name} address=${name}:1 started=2 ${fields};;
    rows) test ! -e ${name}.dropped || { echo ERROR 1146; exit; }; ${rows};;
    drop) echo drop ${name} >>changes; touch ${name}.dropped;;
    commit) echo commit ${name} >>changes; echo ok; test $((commits += 1)) != ${commits} || { touch ${name}.down; exit; };;
    *lab-done*) echo lab-done;; esac; done`;
}

const atStart = 'role=primary process=a//1 data=a sources=';

/** Runs a program until it ends, or has printed a line. Returns its changes. */
async function changesBy(
  folder: string,
  program: string,
  args: string[],
  lastLine: RegExp,
): Promise<string[]> {
  writeFileSync(join(folder, 'changes'), '');
  const running = execa('perl', ['-e', program, '--', ...args], {
    cwd: folder,
    timeout: 30_000,
    reject: false,
  });
  for await (const line of running) if (lastLine.test(line)) running.kill();
  const { stderr, timedOut } = await running;
  expect([stderr, timedOut]).to.deep.equal(['', false]);
  return readFileSync(join(folder, 'changes'), 'utf8').split('\n').filter(Boolean);
}

describe('the cleanup of a database', function () {
  this.timeout(40_000);

  const onB = 'role=primary process=b//2 data=b sources= first_row=50';
  const cases: [string, writerFile: string | undefined, Server[], changes: string[]][] = [
    [
      'drops on the successor alone',
      onB,
      [
        ['a', '', 40],
        ['b', '', 90],
      ],
      ['drop b'],
    ],
    ['spares a former primary that answers alone', onB, [['a', '', 40]], []],
    ['drops on a former primary that has caught up', onB, [['a', '', 90]], ['drop a']],
    ['drops on a successor that the writer never reached', undefined, [['b', '', 40]], ['drop b']],
    [
      'drops on neither of two that may be the primary',
      undefined,
      [
        ['a', '', 40],
        ['b', '', 40],
      ],
      [],
    ],
    ['spares a member of Galera that runs alone', onB, [['a', 'cluster=g view=1/1', 40]], []],
    ['spares an older timeline', `${onB} timeline=02`, [['a', 'data=b timeline=01', 40]], []],
  ];
  for (const [title, writerFile, servers, changes] of cases)
    it(title, () =>
      inFolder(async (folder) => {
        if (writerFile !== undefined) writeFileSync(join(folder, 'primary'), `${writerFile}\n`);
        const logins = servers.map((server) => loginTo(server));
        const args = [atStart, 'state', 'primary', 'rows', '^ERROR 1146', 'drop\nlab-done', '', ...logins];
        // The program pauses only after a look at which it has dropped nothing.
        const program = `BEGIN { *CORE::GLOBAL::sleep = sub { exit } }\n${clientProgram('drop-table')}`;
        expect(await changesBy(folder, program, args, /^$/)).to.deep.equal(changes);
      }),
    );
});

describe('the writer of a database', function () {
  this.timeout(40_000);

  const cases: [string, Server[], changes: string[], lastLine: RegExp][] = [
    [
      'does not go back to a former primary',
      [
        ['b', '', 0],
        ['a', '', -1],
      ],
      ['commit b'],
      /EUNPROVEN$/,
    ],
    [
      'goes back to one that has caught up',
      [
        ['b', '', 0],
        ['a', '', 0],
      ],
      ['commit b', 'commit a'],
      /^P [1-9]/,
    ],
    ['avoids a stranger without the table', [['c', '']], [], /EUNPROVEN$/],
  ];
  for (const [title, servers, changes, lastLine] of cases)
    it(title, () =>
      inFolder(async (folder) => {
        const sql = ['state', 'rows', 'create', 'state', 'commit', '^ok$'];
        const logins = servers.map((server) => loginTo(server));
        const args = ['local', 'table', '50', '30', '0', atStart, 'primary', ...sql, ...logins];
        const program = clientProgram('commit-writer', { skipsMissed: true });
        expect(await changesBy(folder, program, args, lastLine)).to.deep.equal(changes);
      }),
    );
});
