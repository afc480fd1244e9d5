import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { waitFor } from '../../../lab/util/time/wait.ts';

/**
 * Puts an ssh into a folder's own PATH that runs the command on this machine, after a banner. Its host
 * `nowhere` does not exist, and no host answers while the network is cut.
 * @param filter a command through which the input of the remote program passes
 */
export function fakeNetwork(folder: string, filter?: string) {
  const writeScript = (file: string, script: string) => {
    writeFileSync(join(folder, file), `#!/bin/bash\n${script}\n`, { mode: 0o755 });
  };
  const install = (name: string, script: string) => {
    writeScript(`bin/${name}`, script);
  };
  for (const name of ['bin', 'tmp', 'share']) mkdirSync(join(folder, name));
  const cutFile = join(folder, 'cut');
  const pidsFile = join(folder, 'pids');
  writeScript(
    'bin/ssh',
    `if [ "\${*: -2:1}" = nowhere ] || [ -e '${cutFile}' ]; then echo 'ssh: connect: No route to host' >&2; exit 255; fi
     echo $$ >>'${pidsFile}'; printf 'Welcome'
     exec \${*: -1} ${filter === undefined ? '' : `< <(${filter})`}`,
  );
  const env = { PATH: `${folder}/bin:${process.env['PATH'] ?? ''}`, TMPDIR: join(folder, 'tmp') };
  return {
    env,
    access: { cwd: folder, env, sudo: false },
    share: join(folder, 'share'),
    install,
    cut: () => {
      writeFileSync(cutFile, '');
      const pids = existsSync(pidsFile) ? readFileSync(pidsFile, 'utf8').trim().split('\n') : [];
      rmSync(pidsFile, { force: true });
      for (const pid of pids.filter((each) => isRunning(Number(each)))) process.kill(Number(pid), 'SIGKILL');
    },
    mend: () => {
      rmSync(cutFile);
    },
  };
}

export function isRunning(pid: number): boolean {
  try {
    return !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'));
  } catch {
    return false;
  }
}

export async function until(what: string, isDone: () => boolean): Promise<void> {
  const poll = () =>
    isDone() ? ({ done: true, value: true } as const) : ({ done: false, state: 'not yet' } as const);
  await waitFor(what, poll, { timeoutMs: 50_000, everyMs: 20 });
}

export const noSignal: AbortSignal = new AbortController().signal;
