import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readFile, readdir, rm } from 'node:fs/promises';
import { dirname, isAbsolute, join } from 'node:path';
import { stateFolder } from '../../machines/host/folders.ts';
import { labsHome } from '../../run/lab-folder.ts';
import { replaceFile } from '../../util/files.ts';
import { makeFolder } from '../../util/make-folder.ts';
import type { CliContext } from '../context.ts';

/** One file for each working folder in which a lab was started. */
function indexFolder(env: NodeJS.ProcessEnv): string {
  return join(stateFolder(env), 'folders');
}

/** Remembers a folder of labs for `lab prune`, which finds them from everywhere. */
export async function rememberHome({ env }: Pick<CliContext, 'env'>, home: string): Promise<void> {
  const name = createHash('sha256').update(home).digest('hex').slice(0, 16);
  const file = join(indexFolder(env), name);
  try {
    if (existsSync(file)) return;
    await makeFolder(dirname(file), { mode: 0o700 });
    await replaceFile(file, `${home}\n`, { flush: false });
  } catch {
    // It only helps to find the lab again.
  }
}

/** Returns all folders of labs that still exist: that of the working folder, and the remembered ones. Forgets the others. */
export async function knownHomes({ env, cwd }: Pick<CliContext, 'env' | 'cwd'>): Promise<string[]> {
  const index = indexFolder(env);
  const homes = new Set([labsHome(cwd)]);
  const names = (await readdir(index).catch(() => [])).filter((name) => /^[0-9a-f]{16}$/.test(name));
  for (const name of names) {
    const home = (await readFile(join(index, name), 'utf8').catch(() => '')).trimEnd();
    if (isAbsolute(home) && existsSync(home)) homes.add(home);
    else await rm(join(index, name), { force: true }).catch(() => undefined);
  }
  return [...homes].filter((home) => existsSync(home)).sort();
}
