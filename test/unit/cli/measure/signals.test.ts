import { join } from 'node:path';
import { expect } from 'chai';
import { execa } from 'execa';
import { readRecordFile } from '../../../../lab/store/record-files.ts';
import { waitFor } from '../../../../lab/util/time/wait.ts';
import { fakeNetwork } from '../../real-cluster/rig.ts';
import { inFolder } from '../run-lab.ts';
import { bin } from './measuring.ts';

describe('a signal during a drill', function () {
  this.timeout(120_000);

  const cases = [
    ['SIGTERM', [], true],
    ['SIGHUP', ['--for', '10m'], true],
    ['SIGINT', ['--for', '10m'], true],
    ['SIGINT', [], false],
  ] as const;
  for (const [signal, args, isCutShort] of cases)
    it(`${isCutShort ? 'cuts it short' : 'is its regular end'}: ${[signal, ...args].join(' ')}`, () =>
      inFolder(async (folder) => {
        const { env } = fakeNetwork(folder);
        const running = execa(bin, ['measure', '--client', 'true', ...args], {
          cwd: folder,
          env,
          reject: false,
        });
        let progress = '';
        running.stderr.on('data', (chunk: Buffer) => (progress += chunk.toString()));
        const poll = () =>
          progress.includes('Cause the failover now')
            ? ({ done: true, value: true } as const)
            : ({ done: false, state: progress } as const);
        await waitFor('the prompt', poll, { timeoutMs: 90_000, everyMs: 50 }).finally(() =>
          running.kill(signal),
        );
        const { stdout } = await running;
        const { checks } = await readRecordFile(join(folder, 'lab-results', 'latest', 'record.json'));
        const check = checks.find(({ name }) => name === 'not-cut-short');
        expect(check?.verdict, stdout).to.equal(isCutShort ? 'unknown' : undefined);
      }));
});
