import { expect } from 'chai';
import { HostError, InterruptedError } from '../../../../lab/util/errors.ts';
import { runProgram } from '../../../../lab/util/programs/run-program.ts';
import { failureOf } from '../../../fakes/failure.ts';

const shell = (script: string, options: Partial<Parameters<typeof runProgram>[2]> = {}) =>
  runProgram('sh', ['-c', script], { timeoutMs: 10_000, ...options });

describe('a program of this host', () => {
  it('is reported with its output and how it ended', async () => {
    expect(await shell('echo out; echo err >&2')).to.include({
      succeeded: true,
      stdout: 'out',
      stderr: 'err',
    });
    expect(await shell('exit 3')).to.include({ succeeded: false, status: 3, how: 'ended with status 3' });
    expect(await shell('kill -9 $$')).to.include({ status: undefined, how: 'was ended by SIGKILL' });
    const late = await shell('exec sleep 30', { timeoutMs: 100 });
    expect(late).to.include({ succeeded: false, timedOut: true, how: 'did not end within 0.1 s' });
  });

  it('keeps its time limit although a child of it lives on', async () => {
    const late = await shell('sleep 600 & echo $!; wait', {
      timeoutMs: 2000,
      graceMs: 10,
      onLine: () => undefined,
    });
    process.kill(Number(/^\d+/.exec(late.stdout)?.[0]));
    expect(late).to.include({ succeeded: false, timedOut: true });
  });

  it('gets its input, and passes on each line of both streams', async () => {
    const lines: string[] = [];
    const end = await shell('cat; echo err >&2', { input: 'a\nb\n', onLine: (line) => lines.push(line) });
    expect(lines).to.have.members(['a', 'b', 'err']);
    expect(end.output.split('\n')).to.have.members(lines);
  });

  for (const endWith of [undefined, 'TERM'] as const)
    it(`is named when it is not installed${endWith === undefined ? '' : ', also when it ends with its parent'}`, async () => {
      const options = { timeoutMs: 1000, ...(endWith === undefined ? {} : { endWith }) };
      const error = await failureOf(runProgram('no-such-program', [], options));
      expect(error).to.be.instanceOf(HostError).with.property('message', 'no-such-program is not installed');
    });

  it('is not blamed when setpriv is missing', async () => {
    const options = { timeoutMs: 1000, endWith: 'TERM', env: { PATH: '/no/such/folder' } } as const;
    expect((await failureOf(runProgram('/bin/true', [], options))).message).to.equal(
      'setpriv is not installed',
    );
  });

  it('cannot run in a folder that is gone', async () => {
    const error = await failureOf(shell('true', { cwd: '/no/such/folder' }));
    expect(error).to.be.instanceOf(HostError);
    expect(error.message).to.match(/^cannot run sh: .*folder/);
  });

  for (const trap of ['', 'trap "" TERM;'])
    it(`is stopped when onLine throws${trap && ', even if it ignores the signal'}`, async () => {
      const beganMs = performance.now();
      const onLine = (line: string): void => {
        throw new Error(line);
      };
      const error = await failureOf(shell(`${trap} echo $$; exec sleep 30`, { onLine, graceMs: 50 }));
      expect(performance.now() - beganMs).to.be.below(9000);
      expect(() => process.kill(Number(error.message), 0)).to.throw('ESRCH');
    });

  it('ends when it is interrupted, and does not start afterwards', async () => {
    const controller = new AbortController();
    const running = failureOf(
      shell('echo up; exec sleep 30', {
        signal: controller.signal,
        onLine: () => {
          controller.abort();
        },
      }),
    );
    expect(await running).to.be.instanceOf(InterruptedError);
    expect(await failureOf(shell('true', { signal: controller.signal }))).to.be.instanceOf(InterruptedError);
  });
});
