import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { waitFor } from '../../../lab/util/time/wait.ts';
import { folderWith } from '../../own-clusters/files.ts';
import { runUnlessPassed } from '../../runner/passed-suites.ts';
import { openTally } from '../../runner/tally.ts';

function quietTally() {
  const printed: string[] = [];
  return {
    printed,
    tally: openTally({ env: process.env, print: (text) => printed.push(text), progressMs: 20 }),
  };
}

const shell = (script: string) => ['sh', '-c', script];

describe('the runner of the suites', () => {
  it('counts what Mocha prints, and a suite that cannot start as failed', async () => {
    const { tally } = quietTally();
    await tally.run('good', shell("echo '  3 passing'"));
    await tally.run('bad', shell("echo '  1 passing'; echo '  2 failing'; exit 2"));
    await tally.run('missing', ['/no/such/program']);
    expect(tally.close()).to.include({ passed: 4, failed: 3 });
  });

  it('shows what is running, and counts it as failed if it is stopped', async () => {
    const { tally, printed } = quietTally();
    const ended = tally.run('slow', ['sleep', '600']);
    const poll = () => ({
      done: printed.some((text) => text.startsWith('running: slow')),
      value: true,
      state: '',
    });
    await waitFor('a line of progress', poll, { timeoutMs: 60_000 });
    const { lines, failed } = tally.close();
    expect([failed, (await ended).isOk]).to.deep.equal([1, false]);
    expect(lines.at(-1)).to.match(/^== slow: unfinished/);
  });

  it('repeats a suite unless it has passed on the same source, and lists it as such', async () => {
    const folder = folderWith({});
    const project = new Map([['a.ts', Buffer.from('one')]]);
    const suite = { title: 'suite', command: shell(`echo '  5 passing'; test -e ${folder}/works`) };
    const attempt = async () => {
      const { tally } = quietTally();
      await runUnlessPassed(tally, suite, { folder: join(folder, 'passed'), readProject: () => project });
      const { passed, lines } = tally.close();
      return `${passed} ${lines.at(-1)?.replace(/, \d+ s$/, '')}`;
    };
    expect(await attempt()).to.equal('5 == suite: failed');
    writeFileSync(join(folder, 'works'), '');
    expect(await attempt()).to.equal('5 == suite: ok');
    expect(await attempt()).to.equal('5 == suite: passed earlier on this source');
    project.set('a.ts', Buffer.from('two'));
    expect(await attempt()).to.equal('5 == suite: ok');
  });
});
