import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect } from 'chai';
import type { Topic } from '../../../../lab/results/cluster/inspection.ts';
import { ask } from '../../../../lab/run/inspection/inspect-machines.ts';
import type { InspectedMachine } from '../../../../lab/run/inspection/replies.ts';
import { serverQuestions } from '../../../../lab/run/inspection/questions.ts';
import { guestProgram } from '../../../../lab/util/programs/guest-program.ts';
import { readOrEmpty } from '../../../../lab/util/files/files.ts';
import { hostClock } from '../../../../lab/util/time/lab-clock.ts';
import { shellQuote } from '../../../../lab/util/programs/shell-quote.ts';
import { waitFor } from '../../../../lab/util/time/wait.ts';

const { signal } = new AbortController();

const thisHost: InspectedMachine = {
  name: 'host',
  exec: async (command) => {
    const child = spawn('/bin/sh', ['-c', command], { stdio: ['ignore', 'pipe', 'inherit'] });
    const [stdout] = await Promise.all([text(child.stdout), once(child, 'close')]);
    return { stdout, stderr: '', status: child.exitCode };
  },
};

async function repliesTo(commands: Partial<Record<Topic, string>>, seconds = 25) {
  const questions = Object.entries(commands).map(
    ([topic, command]) => [topic, { command, read: (lines: readonly string[]) => [...lines] }] as const,
  );
  const { answers, reasons } = await ask(thisHost, Object.fromEntries(questions), signal, seconds);
  return { ...answers, ...reasons };
}

const until = (what: string, test: () => boolean): Promise<unknown> =>
  waitFor(what, () => (test() ? { done: true, value: true } : { done: false, state: 'not yet' }), {
    timeoutMs: 20_000,
    everyMs: 20,
    clock: hostClock,
  });

/** Returns a command that leaves a process running, and a function that waits for its id. */
function sleeper(): { start: string; pid: () => Promise<string> } {
  const file = join(mkdtempSync(join(tmpdir(), 'ask-')), 'pid');
  const pid = async (): Promise<string> => {
    await until('the command to start', () => readOrEmpty(file).endsWith('\n'));
    return readFileSync(file, 'utf8').trim();
  };
  return { start: `sleep 100 >/dev/null & echo $! >${shellQuote(file)}`, pid };
}

/** A zombie has ended too. In a container, nothing may collect it. */
const hasEnded = (pid: string): boolean => !/\) [^Z]/.test(readOrEmpty(`/proc/${pid}/stat`));

if (existsSync('/proc/self/stat'))
  describe('the program that asks a machine', function () {
    this.timeout(60_000);

    it('keeps the lines of each command apart, whatever they contain', async () => {
      const commands = {
        hosts: String.raw`printf '== route\n  it'\''s\nlast'`,
        route: 'echo "$LC_ALL"; echo noise >&2; cat',
        link: 'true',
      };
      expect(await repliesTo(commands)).to.deep.equal({
        hosts: ['== route', "  it's", 'last'],
        route: ['C'],
        link: [],
      });
    });

    it('gives the reason for a missing program, or for a command that fails halfway', async () => {
      const commands = { export: 'no-such-program -s', unit: 'echo ssh.service; exit 1', link: 'echo up' };
      const { export: missing, ...others } = await repliesTo(commands);
      expect(missing).to.match(/^no-such-program: .*not found$/);
      expect(others).to.deep.equal({ unit: 'the command ended with status 1', link: ['up'] });
    });

    it('is not blocked by a flood of complaints, and keeps no password of them', async () => {
      const commands = { link: 'seq 100000 >&2; echo up', mount: 'echo bad password=hunter2 >&2; exit 1' };
      expect(await repliesTo(commands)).to.deep.equal({
        link: ['up'],
        mount: 'bad password=replaced-by-lab',
      });
    });

    it('passes on a large answer, and gives none that would be cut off', async () => {
      const commands = {
        hosts: 'yes 127.0.0.1 localhost | head -n 10000; echo last',
        route: 'yes',
        firewall: 'seq 1001',
      };
      expect(await repliesTo(commands)).to.deep.equal({
        hosts: ['127.0.0.1 localhost', 'last'],
        route: 'the answer is longer than 256 KiB',
        firewall: 'the answer has more than 1000 lines',
      });
    });

    it('answers although other commands hang, and leaves nothing running', async () => {
      const [hanging, silent, finished] = [sleeper(), sleeper(), sleeper()];
      const commands = {
        address: `echo half; ${hanging.start}; wait`,
        full: `exec >&-; ${silent.start}; wait`,
        link: `${finished.start}; echo up`,
      };
      expect(await repliesTo(commands, 8)).to.deep.equal({
        link: ['up'],
        address: 'no answer within 8 s',
        full: 'no answer within 8 s',
      });
      const pids = await Promise.all([hanging, silent, finished].map(({ pid }) => pid()));
      await until('the commands to end', () => pids.every(hasEnded));
    });

    it('ends its commands when it is terminated', async () => {
      const { start, pid } = sleeper();
      const program = guestProgram(new URL('../../../../lab/run/inspection/ask-at-once.pl', import.meta.url));
      const child = spawn('perl', ['-e', program, '--', '15', 'full', `${start}; wait`], { stdio: 'ignore' });
      const [sleeping, closed] = [await pid(), once(child, 'close')];
      child.kill('SIGTERM');
      expect(await closed).to.deep.equal([0, null]);
      await until('the command to end', () => hasEnded(sleeping));
    });

    it('gets an answer about the mounts, even if there is no disk among them', async () => {
      const { mount } = serverQuestions;
      const devices = readFileSync('/proc/mounts', 'utf8').match(/^\/dev\/\S+/gm) ?? [];
      const { answers } = await ask(thisHost, { ...(mount && { mount }) }, signal, 25);
      expect([...new Set(answers.mount?.map((line) => line.split(' ')[0]) ?? ['no answer'])]).to.deep.equal([
        ...new Set(devices),
      ]);
    });
  });
