import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ensureHostPackages } from '../../../machines/host/install.ts';
import { missingRequirements, thisHost } from '../../../machines/host/programs.ts';
import { compilerRequirements } from '../../../machines/host/requirements.ts';
import { cachedBuild } from '../../../util/files/cached-build.ts';
import { HostError } from '../../../util/errors.ts';
import { hostWork } from '../../../util/time/lab-clock.ts';
import { silent, type Progress } from '../../../util/progress.ts';
import { lastLines, runProgram } from '../../../util/programs/run-program.ts';
import { cacheDirectory, makePrivateFolder } from '../paths.ts';

/**
 * The "gate": a QEMU plugin that lets the fabric control a guest's clock. It is also loaded with LD_PRELOAD,
 * which splits paths at spaces and colons. So the path is relative, and QEMU is started in the plugin's
 * folder.
 */
export const gatePlugin = './gate.so';

/** The folder with the plugin's sources. In the npm package, it also contains the compiled plugin. */
export const pluginSources = fileURLToPath(new URL('.', import.meta.url));
const sourceFiles = 'build.sh main-loop.c main-loop.h flush.c flush.h gate.c qemu.h room.c room.h'.split(' ');
const buildTimeoutMs = 120_000;

/**
 * Returns the environment variables for a QEMU that loads the plugin. Without a version of the plugin API, it
 * loads none.
 */
export function gateEnvironment(version: number | undefined): Record<string, string> {
  if (version === undefined) return {};
  return { LD_PRELOAD: gatePlugin, LD_BIND_NOW: '1', LAB_GATE_PLUGIN_VERSION: String(version) };
}

/**
 * Returns the folder that has the plugin. It is built in the cache the first time, unless it came with lab.
 * @throws HostError if it cannot be built
 */
export async function pluginFolder(): Promise<string> {
  const hash = await sourcesHash(pluginSources);
  const built = await findBuiltPlugin(hash);
  if (built !== undefined) return built;
  const folder = join(cacheDirectory(), 'plugins');
  await makePrivateFolder(folder);
  // Pause virtual time during the build. Otherwise the first machine would start running while the others
  // still wait for the build lock.
  return await hostWork(
    cachedBuild(
      {
        folder,
        id: hash,
        target: hash,
        activity: 'building',
        waitMs: buildTimeoutMs,
        what: 'the plugin for virtual time',
        title: 'build the plugin for virtual time',
        find: () => findBuiltPlugin(hash),
        build: ({ out }) => buildPlugin(pluginSources, out),
      },
      silent,
      new AbortController().signal,
    ),
  );
}

/** Whether the plugin has yet to be built, on a host that has no compiler. */
export async function lacksCompiler(): Promise<boolean> {
  if (process.platform !== 'linux' || process.arch !== 'x64') return false;
  if (missingRequirements(thisHost(process.env), compilerRequirements).length === 0) return false;
  return (await findBuiltPlugin(await sourcesHash(pluginSources))) === undefined;
}

/**
 * Installs the compiler if it is needed.
 * @throws HostError with the command to run if lab may not install packages
 */
export async function ensureCompiler(progress: Progress, signal: AbortSignal): Promise<void> {
  if (!(await lacksCompiler())) return;
  const { env } = process;
  const folder = cacheDirectory();
  const host = thisHost(env);
  await ensureHostPackages({ host, env, folder, progress, signal, wanted: compilerRequirements });
}

/** @throws HostError with a message that is meant to follow "virtual time is not possible here: " */
export async function buildPlugin(sources: string, folder: string, ...flags: string[]): Promise<void> {
  const missing = missingRequirements(thisHost(process.env), compilerRequirements);
  if (missing.length > 0)
    throw new HostError(
      `its plugin cannot be built without ${missing.map(({ name }) => name).join(' and ')}`,
      'run lab doctor --fix',
    );
  const args = [join(sources, 'build.sh'), join(folder, gatePlugin), await sourcesHash(sources), ...flags];
  const result = await runProgram('sh', args, { timeoutMs: buildTimeoutMs, endWith: 'TERM' });
  if (!result.succeeded)
    throw new HostError(
      `its plugin cannot be built: ${/^.*error.*$/m.exec(result.stderr)?.[0] ?? lastLines(result.stderr, 1)}`,
      'check that gcc can compile a C program',
    );
}

async function findBuiltPlugin(hash: string): Promise<string | undefined> {
  for (const folder of [pluginSources, join(cacheDirectory(), 'plugins', hash)]) {
    const plugin = await readFile(join(folder, gatePlugin)).catch(() => undefined);
    if (plugin?.includes(hash) === true) return folder;
  }
  return undefined;
}

async function sourcesHash(sources: string): Promise<string> {
  const hash = createHash('sha256');
  for (const name of sourceFiles) hash.update(await readFile(join(sources, name)));
  return hash.digest('hex').slice(0, 16);
}
