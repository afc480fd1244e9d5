import { basename, join, resolve } from 'node:path';
import { createHash } from 'node:crypto';
import { readFile, readdir } from 'node:fs/promises';
import { twinOf } from '../../../provisioners/twin/stack.ts';
import type { Stack } from '../../stack.ts';
import { applicationSettings } from '../../stack/application-settings.ts';
import { rememberStackFile, checkedSettings } from '../../stack/settings.ts';
import { UsageError } from '../../util/errors.ts';
import type { CliContext } from '../program.ts';
import { stacks } from '../registry/stacks.ts';
import { askAboutConfigurations, openCluster, type OpenedCluster } from './open-cluster.ts';
import { collect } from '../../own-cluster/input/collect.ts';
import type { OwnPackages } from '../../machines/platforms/platform.ts';
import { readConfigFile } from '../../util/input/config-file.ts';
import { configFile, type LabConfig } from '../labs/config.ts';
import { ensureTrusted } from './trusted-file.ts';
import { withDefault } from '../../own-cluster/formats/tunable.ts';
import { NoTwinError } from '../../../provisioners/twin/basics/input.ts';
import { ownVagrantHint } from '../../own-cluster/input/no-configuration.ts';

/** Returns the twin of the cluster in a folder or an archive. */
export async function loadTwin(path: string, context: CliContext): Promise<Stack> {
  const opened = await openCluster(await collect(path, context.signal), context);
  try {
    return await twinFrom(opened, path, context.cwd);
  } catch (error) {
    if (!(error instanceof NoTwinError)) throw error;
    throw new UsageError(error.message, `${error.hint ?? ''}. Or, ${ownVagrantHint}`);
  }
}

/**
 * Builds a twin. The lab.yaml among the cluster's files sets its defaults; the one in the working folder
 * overrides them.
 */
export async function twinFrom(
  { cluster, own: clusterYaml, config, tools, inOneMachine = (work) => work(tools) }: OpenedCluster,
  path: string,
  cwd: string,
): Promise<Stack> {
  const packageKey = (['debs', 'apt'] as const).find((key) => clusterYaml?.twin?.[key] !== undefined);
  if (clusterYaml !== undefined && packageKey !== undefined && path !== cwd)
    throw new UsageError(
      `${clusterYaml.lineOf(['twin', packageKey])} of ${path} lists packages, whose install scripts would run on this host`,
      'if you trust them, name them in the lab.yaml of the working folder instead',
    );
  const name = nameOf(path);
  rememberStackFile(name, path);
  const twin = twinOf(cluster, {
    name,
    path,
    options: { ...clusterYaml?.twin, ...config.twin },
    askTools: (edited) => inOneMachine((ask) => askAboutConfigurations(edited, ask)),
    packages: await ownPackages(config, cwd),
  });
  if (clusterYaml === undefined) return twin;
  const overrides = checkedSettings(twin, clusterYaml.settings ?? {}, clusterYaml.lineOf, ['settings']);
  const clientSetting = applicationSettings.find((each) => each.name in overrides);
  if (clientSetting !== undefined && path !== cwd)
    throw new UsageError(
      `${clusterYaml.lineOf(['settings'])} of ${path} sets ${clientSetting.name}, which is not a cluster setting`,
      'move it to the lab.yaml of the working folder',
    );
  return {
    ...twin,
    settings: twin.settings.map((each) =>
      each.name in overrides ? withDefault(each, each.schema.parse(overrides[each.name])) : each,
    ),
    ...(clusterYaml.maxStall === undefined ? {} : { maxStallSeconds: clusterYaml.maxStall }),
  };
}

function nameOf(path: string): string {
  const words = basename(path)
    .toLowerCase()
    .replace(/\.(?:tar(?:\.\w+)?|t[gbx]z2?)$/, '')
    .match(/[a-z0-9]+/g) ?? ['twin'];
  const name = words.join('-').slice(0, 31);
  return stacks.some((stack) => stack.name === name) ? `${name}-twin` : name;
}

/** Returns the packages that the lab.yaml of the working folder adds to the image of twins. */
async function ownPackages({ twin, lineOf }: LabConfig, cwd: string): Promise<OwnPackages | undefined> {
  const { debs, apt } = twin ?? {};
  if (debs === undefined && apt === undefined) return undefined;
  ensureTrusted(
    join(cwd, configFile),
    debs ?? apt?.source ?? '',
    'if you trust these packages, take ownership of the file and run chmod o-w on it',
  );
  const files = debs === undefined ? [] : await debsIn(resolve(cwd, debs), lineOf(['twin', 'debs']));
  if (apt === undefined) return { debs: files };
  const key = await readConfigFile(resolve(cwd, apt.key), apt.key);
  if (key?.includes('BEGIN PGP PUBLIC KEY BLOCK') !== true)
    throw new UsageError(
      `${lineOf(['twin', 'apt', 'key'])}: there is no public key in ${apt.key}`,
      'save it with gpg --export --armor',
    );
  return { debs: files, apt: { ...apt, key } };
}

async function debsIn(folder: string, line: string): Promise<OwnPackages['debs']> {
  const names = (await readdir(folder).catch(() => [])).filter((name) => name.endsWith('.deb')).sort();
  if (names.length === 0)
    throw new UsageError(`${line}: there is no .deb file in ${folder}`, 'check the path');
  return await Promise.all(
    names.map(async (name) => {
      const file = join(folder, name);
      const content = await readFile(file);
      if (content.toString('latin1', 0, 21) !== '!<arch>\ndebian-binary')
        throw new UsageError(`${file} is not a Debian package`, 'download it again');
      return { file, sha256: createHash('sha256').update(content).digest('hex') };
    }),
  );
}
