import { writeFile } from 'node:fs/promises';
import { release } from 'node:os';
import { join } from 'node:path';
import { readIfExists } from '../../util/files/files.ts';
import { makeFolder } from '../../util/files/make-folder.ts';
import { stateFolder } from '../../util/files/state-folder.ts';

/** Records that this provider has started a machine, which proves that it works on this host. */
export async function rememberStart(provider: string, env: NodeJS.ProcessEnv): Promise<void> {
  await makeFolder(stateFolder(env));
  await writeFile(fileOf(provider, env), `${release()}\n`);
}

/** Returns the host's kernel release at the time when a machine last started; undefined if none ever did. */
export async function kernelOfLastStart(
  provider: string,
  env: NodeJS.ProcessEnv,
): Promise<string | undefined> {
  return (await readIfExists(fileOf(provider, env)).catch(() => undefined))?.trim();
}

function fileOf(provider: string, env: NodeJS.ProcessEnv): string {
  return join(stateFolder(env), `${provider}-started`);
}
