import { expect } from 'chai';
import { Readable } from 'node:stream';
import { collector } from './run-lab.ts';

describe('the command line', () => {
  it('shows the first error with its hint, if clean-ups have failed after it', async () => {
    const { runCommandLine } = await import('../../../lab/cli/main.ts');
    const { HostError } = await import('../../../lab/util/errors.ts');
    const failThrice = (): never => {
      using cleanup = new DisposableStack();
      for (const what of ['folder', 'machine']) cleanup.defer(() => expect.fail(`the ${what} is left`));
      throw new HostError('no memory', 'close a program');
    };
    const run = async (...argv: string[]) => {
      const stdout = Object.assign(collector().stream, { write: failThrice });
      const { stream: stderr, text } = collector();
      const { signal } = new AbortController();
      const code = await runCommandLine(argv, {
        cwd: '.',
        env: {},
        stdin: Readable.from([]),
        stdout,
        stderr,
        signal,
      });
      return { code, text: text() };
    };
    expect(await run('--version')).to.deep.equal({
      code: 69,
      text: 'error: no memory\nhint: close a program\n',
    });
    expect((await run('--verbose', '--version')).text).to.match(
      /failed too: .*machine is left[^]*folder is left/,
    );
  });
});
