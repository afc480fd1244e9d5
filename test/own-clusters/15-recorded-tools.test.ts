import { readFileSync, writeFileSync } from 'node:fs';
import { expect } from 'chai';
import { collect } from '../../lab/own-cluster/input/collect.ts';
import { readCluster } from '../../lab/own-cluster/read/read-cluster.ts';
import { toolsIn } from '../../lab/own-cluster/tools/sandbox.ts';
import { ensureTools } from '../../lab/own-cluster/tools/build.ts';
import { silent } from '../../lab/util/progress.ts';
import { answersOf, examples, folderOf } from '../fakes/recorded-tools.ts';

describe('the answers that unit tests use instead of the tools', () => {
  for (const name of examples)
    it(`are those of the real tools for ${name}`, async () => {
      const signal = new AbortController().signal;
      const tools = toolsIn(await ensureTools(silent, signal), signal);
      const answers: Record<string, unknown> = {};
      await readCluster(
        await collect(folderOf(name)),
        async (program, request) => (answers[program] = await tools(program, request)),
      );
      if (process.env['LAB_UPDATE_GOLDEN'] === '1')
        writeFileSync(answersOf(name), `${JSON.stringify(answers)}\n`);
      expect(answers).to.deep.equal(JSON.parse(readFileSync(answersOf(name), 'utf8')));
    });
});
