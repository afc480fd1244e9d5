import { constants } from 'node:fs';
import { copyFile, rename, rm, stat } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { UsageError, inQuotes, hostFailure } from '../../util/errors.ts';
import { cacheFolder } from '../../machines/host/folders.ts';
import { ensureHostPackages } from '../../machines/host/install.ts';
import { thisHost } from '../../machines/host/programs.ts';
import { boxRequirements } from '../../machines/host/requirements.ts';
import { named } from '../../util/input/did-you-mean.ts';
import type { Platform } from '../../machines/platforms/platform.ts';
import { currentSystems } from '../../machines/platforms/current-systems.ts';
import { debian12 } from '../../machines/platforms/debian-12.ts';
import { debianSarge } from '../../machines/platforms/debian-sarge.ts';
import { centos7 } from '../../machines/platforms/centos-7.ts';
import { boxProviders, isBox, type BoxProvider } from '../../providers/vagrant/box/formats.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { readConfig } from '../labs/config.ts';
import type { CliContext, Examples, GlobalOptions, Subcommand } from '../program.ts';
import { overwriteError } from '../write-out.ts';
import { printResult } from '../output.ts';
import { withProgress } from '../terminal/progress.ts';
import { makeFolder } from '../../util/files/make-folder.ts';
import { choiceOf } from '../options.ts';

export const products = ['box', 'system'] as const;
const platforms: readonly Platform[] = [...currentSystems, debianSarge, centos7];
export const platformNames: readonly string[] = platforms.map((platform) => platform.name);

export const examples: Examples = [
  ['lab image box --provider libvirt', 'build a box for libvirt and show its path'],
  ['lab image box --provider virtualbox --out lab.box', 'a copy for another host'],
  ['lab image system', 'only the image, e.g. for the cache of a CI system'],
];

export function define(subcommand: Subcommand, context: CliContext): void {
  subcommand
    .description('Build the system image that the provider qemu uses, or a Vagrant box from it.')
    .argument('<product>', 'what to build: box or system')
    .option('--platform <name>', 'guest system', debian12.name)
    .option('--out <file>', 'also copy the box to this file')
    .option('--force', 'with --out: overwrite a file even if it is not a box that lab built')
    .action(async (product, _options, command) => {
      const options = command.optsWithGlobals();
      const build = choiceOf(products, product, 'lab cannot build') === 'box' ? buildBox : buildSystem;
      await build(context, options);
    });
}

type ImageOptions = GlobalOptions & { platform: string; out?: string; force?: true };

async function buildBox(context: CliContext, options: ImageOptions): Promise<void> {
  const { env, signal } = context;
  const config = await readConfig(context.cwd);
  const provider = checkedProvider(options.provider ?? config.provider);
  const platform = checkedPlatform(options.platform);
  const out = options.out === undefined ? undefined : resolve(context.cwd, options.out);
  if (out !== undefined) await ensureReplaceable(out, options.force === true);
  const box = await withProgress(context, options, async (progress) => {
    const folder = cacheFolder(env);
    await ensureHostPackages({ host: thisHost(env), env, folder, progress, signal, wanted: boxRequirements });
    const { ensureBox } = await import('../../providers/vagrant/box/ensure-box.ts');
    return await ensureBox(platform, provider, progress, signal, config.image);
  });
  if (out !== undefined) await copyTo(box.file, out);
  const file = out ?? box.file;
  const next = `vagrant box add --name ${box.name} --provider ${provider} ${shellQuote(file)}`;
  const text = `${file}\n${Math.round(box.bytes / 1e6)} MB, sha256 ${box.sha256}\nnext: ${next}`;
  printResult(context, options, { ...box, file, provider, platform: platform.name, next }, text);
}

async function buildSystem(context: CliContext, options: ImageOptions): Promise<void> {
  if (options.out !== undefined)
    throw new UsageError('--out copies only a box', 'to store system images elsewhere, set XDG_CACHE_HOME');
  const { env, signal } = context;
  const platform = checkedPlatform(options.platform);
  const config = await readConfig(context.cwd);
  const folder = await withProgress(context, options, async (progress) => {
    await ensureHostPackages({ host: thisHost(env), env, folder: cacheFolder(env), progress, signal });
    const { ensureImage } = await import('../../providers/qemu/image.ts');
    return dirname((await ensureImage(platform, progress, signal, config.image)).disk);
  });
  printResult(context, options, { folder, platform: platform.name }, folder);
}

function checkedProvider(name: string | undefined): BoxProvider {
  const provider = boxProviders.find((each) => each === name);
  if (provider !== undefined) return provider;
  const hint = `use --provider ${boxProviders.join(' or ')}`;
  if (name === undefined) throw new UsageError('no provider given for the box', hint);
  if (name === 'qemu')
    throw new UsageError('provider qemu needs no box: it uses the system image itself', hint);
  throw new UsageError(`lab cannot build boxes for provider ${inQuotes(name)}`, hint);
}

function checkedPlatform(name: string): Platform {
  const platform = named('platform', name, platforms);
  if (platform.image === undefined)
    throw new UsageError(
      `there is no system image of ${platform.title}`,
      'use a box of your own: set boxes in lab.yaml',
    );
  return platform;
}

async function ensureReplaceable(file: string, force: boolean): Promise<void> {
  const found = await stat(file).catch(() => undefined);
  if (found?.isDirectory() === true)
    throw new UsageError(`${file} is a folder`, 'give a file name, e.g. --out lab.box');
  if (found?.isFile() === true && found.size > 0 && !force && !(await isBox(file)))
    throw overwriteError(file);
}

/** Copies to a temporary name first, so that an interrupted copy is not mistaken for a box. */
async function copyTo(box: string, file: string): Promise<void> {
  const temporary = `${file}.new`;
  try {
    await makeFolder(dirname(file));
    await copyFile(box, temporary, constants.COPYFILE_FICLONE);
    await rename(temporary, file);
  } catch (error) {
    await rm(temporary, { force: true }).catch(() => undefined);
    throw hostFailure(`cannot write ${file}`, error, 'choose another --out');
  }
}
