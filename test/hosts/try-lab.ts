import { readFile, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { stacks } from '../../lab/cli/registry/stacks.ts';
import { hostClock } from '../../lab/util/time/lab-clock.ts';
import { RunSummary } from '../../lab/results/run-summary.ts';
import { problemOf } from './judge.ts';
import { install, places } from './systems.ts';

const readme = join(import.meta.dirname, '..', '..', 'README.md');
const lab = join(places.checkout, 'bin', 'lab.js');
const commandTimeoutMs = 45 * 60_000;

/** Installs a system in a folder and uses lab there. @throws Error when something does not work */
export async function tryLab(folder: string, name: string, { quick }: { quick: boolean }): Promise<void> {
  const root = join(folder, 'root');
  const say = (text: string): void => {
    process.stdout.write(`\n== ${name}: ${text}\n`);
  };

  say('install the system');
  await install(name, root);
  const command = firstCommand(await readFile(readme, 'utf8'));
  say(command.join(' '));
  const started = hostClock.nowMs();
  // Status 2: the verdict is unknown, for which a busy host is reason enough.
  await runIn(root, [lab, ...command.slice(1)], [0, 2]);
  const seconds = Math.round((hostClock.nowMs() - started) / 1000);
  const problem = problemOf(await onlySummary(join(root, places.work, 'lab-results')));
  if (problem !== undefined) throw new Error(problem);

  const start = async (stack: string, ...options: string[]): Promise<void> => {
    say(`lab up ${stack} ${options.join(' ')}`);
    await runIn(root, [lab, 'up', stack, ...options]);
    await runIn(root, [lab, 'down', stack, '--purge']);
  };
  if (!quick) {
    for (const { name: stack } of stacks) await start(stack);
    await watchQemu(root);
    await start('pacemaker-centos7', '--time', 'real');
    const warnings = await readFile(join(root, 'qemu.log'), 'utf8');
    if (/deprecated/i.test(warnings)) throw new Error(`QEMU warns:\n${warnings}`);
  }
  await runIn(root, ['qemu-system-x86_64', '--version']);
  await runIn(root, ['node', '--version']);
  say(`passed; the first command took ${seconds} s`);
}

/** Returns the first command that README.md shows, without its comment. */
function firstCommand(text: string): string[] {
  const command = /^\.\/bin\/lab\.js [^#\n]*/m.exec(text)?.[0].trim();
  if (command === undefined) throw new Error('README.md has no command');
  return command.split(/ +/);
}

async function onlySummary(results: string): Promise<RunSummary> {
  const [run = ''] = (await readdir(results)).filter((name) => /^\d/.test(name));
  const { summary } = JSON.parse(await readFile(join(results, run, 'summary.json'), 'utf8')) as {
    summary: unknown;
  };
  return RunSummary.parse(summary);
}

/**
 * Keeps what QEMU prints, which lab shows only if QEMU does not start, and makes it refuse deprecated
 * commands at its monitor. In virtual time, QEMU cannot be a script.
 */
async function watchQemu(root: string): Promise<void> {
  await writeFile(join(root, 'qemu.log'), '');
  await writeFile(
    join(root, 'usr', 'local', 'bin', 'qemu-system-x86_64'),
    '#!/bin/sh\nexec /usr/bin/qemu-system-x86_64 "$@" -compat deprecated-input=reject,deprecated-output=hide 2>> /qemu.log\n',
    { mode: 0o755 },
  );
}

/** Runs a program in the system. @throws Error when it ends with another status */
async function runIn(
  root: string,
  command: readonly string[],
  accepted: readonly number[] = [0],
): Promise<void> {
  const end = await execa('chroot', [root, 'env', `--chdir=${places.work}`, ...command], {
    env: {
      HOME: '/root',
      XDG_CACHE_HOME: places.cache,
      PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
      LC_ALL: 'C.UTF-8',
    },
    extendEnv: false,
    stdio: ['ignore', 'inherit', 'inherit'],
    reject: false,
    timeout: commandTimeoutMs,
  });
  if (!accepted.includes(end.exitCode ?? -1))
    throw new Error(end.shortMessage ?? `${command.join(' ')} ended with ${end.exitCode}`);
}
