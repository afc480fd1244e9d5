import { constants } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { diesWithParent } from '../lab/util/programs/run-program.ts';
import { sweptFolder } from './swept-folder.ts';

const project = join(import.meta.dirname, '..');
const endings = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/**
 * Runs a script of the tests once more, as `script --inside <folder> args...`, in mount and process
 * namespaces of its own, with which all that it starts ends. The folder is made for it, and is removed at the
 * end, even after kill -9.
 * @returns the script's exit status
 */
export async function insideNamespaces(
  script: string,
  args: readonly string[],
  {
    folderPrefix,
    timeoutMs,
    network = 'own',
  }: { folderPrefix: string; timeoutMs: number; network?: 'own' | 'shared' },
): Promise<number> {
  const { folder, remove } = sweptFolder(folderPrefix);
  // Whoever ends this process waits until the folder is gone.
  const over = new AbortController();
  let signalled = 0;
  for (const name of endings)
    process.on(name, () => {
      signalled = constants.signals[name];
      over.abort();
    });
  const namespaces = [
    ...(network === 'own' ? ['--net'] : []),
    ...['--mount', '--pid', '--fork', '--kill-child', '--mount-proc'],
  ];
  // A shell is process 1, since it collects whatever others leave behind.
  const first = ['sh', '-c', '"$@"; exit "$?"', 'sh'];
  const inside = [process.execPath, script, '--inside', folder, ...args];
  // Killed with this process, whichever way that ends; --kill-child then ends everything inside.
  const room = [...diesWithParent('KILL'), 'unshare', ...namespaces, ...first, ...inside];
  try {
    const result = await execa(room[0] ?? 'unshare', room.slice(1), {
      cwd: project,
      stdio: ['ignore', 'inherit', 'inherit'],
      reject: false,
      timeout: timeoutMs,
      cancelSignal: over.signal,
      // unshare(1) passes over the others while it waits for its child, which --kill-child ends with it.
      killSignal: 'SIGKILL',
    });
    return signalled === 0 ? (result.exitCode ?? 1) : 128 + signalled;
  } finally {
    await remove();
  }
}
