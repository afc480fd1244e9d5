import { basename } from 'node:path';
import { twinOf } from '../../../provisioners/twin/stack.ts';
import { withDefault } from '../../../provisioners/twin/tunables.ts';
import type { Stack } from '../../stack.ts';
import { applicationSettings } from '../../stack/application-settings.ts';
import { rememberFile } from '../../stack/settings-command.ts';
import { checkedSettings } from '../../stack/settings.ts';
import { UsageError } from '../../util/errors.ts';
import type { CliContext } from '../context.ts';
import { stacks } from '../registry.ts';
import { openCluster, type OpenedCluster } from './open-cluster.ts';
import { ownPackages } from './own-packages.ts';
import { collect } from '../../own-cluster/input/collect.ts';

/** Returns the twin of the cluster in a folder or an archive. */
export async function loadTwin(path: string, context: CliContext): Promise<Stack> {
  return await twinFrom(await openCluster(await collect(path), context), path, context.cwd);
}

/** The lab.yaml among the files gives the defaults; that of the working folder comes before it. */
export async function twinFrom(
  { cluster, own, config, tools }: OpenedCluster,
  path: string,
  cwd: string,
): Promise<Stack> {
  const foreign = (['debs', 'apt'] as const).find((key) => own?.twin?.[key] !== undefined);
  if (own !== undefined && foreign !== undefined && path !== cwd)
    throw new UsageError(
      `${own.lineOf(['twin', foreign])} of ${path} names packages, whose scripts would run on this host`,
      'if you trust them, name them in the lab.yaml of the working folder instead',
    );
  const name = nameOf(path);
  rememberFile(name, path);
  const twin = twinOf(cluster, {
    name,
    path,
    options: { ...own?.twin, ...config.twin },
    tools,
    packages: await ownPackages(config, cwd),
  });
  const given = own === undefined ? {} : checkedSettings(twin, own.settings ?? {}, own.lineOf, ['settings']);
  const ofClient = applicationSettings.find((each) => each.name in given);
  if (own !== undefined && ofClient !== undefined && path !== cwd)
    throw new UsageError(
      `${own.lineOf(['settings'])} of ${path} sets ${ofClient.name}, which is no part of a cluster`,
      'move it to the lab.yaml of the working folder',
    );
  return {
    ...twin,
    settings: twin.settings.map((each) =>
      each.name in given ? withDefault(each, each.schema.parse(given[each.name])) : each,
    ),
    ...(own?.maxStall === undefined ? {} : { maxStallSeconds: own.maxStall }),
  };
}

function nameOf(path: string): string {
  const words = basename(path)
    .toLowerCase()
    .replace(/\.(?:tar.*|t[gbx]z2?)$/, '')
    .match(/[a-z0-9]+/g) ?? ['twin'];
  const name = words.join('-').slice(0, 31);
  return stacks.some((stack) => stack.name === name) ? `${name}-twin` : name;
}
