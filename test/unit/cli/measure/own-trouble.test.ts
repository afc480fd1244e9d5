import { readFileSync } from 'node:fs';
import { expect } from 'chai';
import { execa } from 'execa';
import { inFolder } from '../run-lab.ts';
import { bin, listening, recordIn, startMeasuring, verdictOf } from './measuring.ts';
import { webServer } from './web-server.ts';

function descendantsOf(pid: number): number[] {
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g) ?? [];
  return children.map(Number).flatMap((child) => [child, ...descendantsOf(child)]);
}

const isWriter = (pid: number): boolean =>
  readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes('sub start_request');

describe('trouble of lab itself in a drill', function () {
  this.timeout(90_000);

  for (const [what, isPaused] of [
    ['all its programs', () => true],
    ['only its writer', isWriter],
  ] as const)
    it(`is no outage if ${what} stood still during a request`, () =>
      inFolder(async (folder) => {
        const server = await webServer(() => 200);
        const { running, untilSaid } = startMeasuring(folder, process.env, server.url);
        try {
          await untilSaid('Cause the failover now');
          await new Promise<void>((resolve) => {
            // The request is not answered yet, so no process begins or ends meanwhile.
            server.change(() => {
              const pids = descendantsOf(Number(running.pid)).filter(isPaused);
              for (const pid of pids) process.kill(pid, 'SIGSTOP');
              setTimeout(() => {
                for (const pid of pids.toReversed()) process.kill(pid, 'SIGCONT');
                resolve();
              }, 1800);
              server.change(() => 200);
              return 200;
            });
          });
          running.stdin.write('\n');
          const { exitCode, stdout } = await running;
          const record = recordIn(folder);
          const verdicts = ['failover-seen', 'clients-followed'].map((name) => verdictOf(record, name));
          expect([exitCode, ...verdicts], stdout).to.deep.equal([2, 'unknown', 'unknown']);
        } finally {
          running.kill('SIGKILL');
          server.close();
        }
      }));

  it('loses no record if its output is on a full disk', () =>
    inFolder(async (folder) => {
      const { server, port } = await listening();
      const words = [
        '-c',
        '"$@" >/dev/full 2>&1',
        'sh',
        bin,
        'measure',
        `tcp://127.0.0.1:${port}`,
        '--for',
        '1s',
      ];
      const { exitCode } = await execa('sh', words, { cwd: folder, reject: false, timeout: 80_000 });
      server.close();
      expect([exitCode, recordIn(folder).measurement?.endedBy]).to.deep.equal([69, 'time']);
    }));
});
