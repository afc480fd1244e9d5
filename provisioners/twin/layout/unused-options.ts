import type { Configuration } from '../../../lab/own-cluster/cluster.ts';
import { exportsOf, resourcesOf } from '../../../lab/own-cluster/resources.ts';
import type { Layout } from './layout.ts';

/**
 * Lists the options of the section `twin` in lab.yaml that have no effect on this cluster.
 * @param given the user's configuration, before the twin has added an export
 */
export function reportUnusedOptions(layout: Layout, given: Configuration): void {
  const { options, serviceType, mainFile, addCaveat } = layout;
  const report = (option: string, reason: string): void => {
    addCaveat(mainFile, `The twin does not use ${option} from lab.yaml, because ${reason}.`);
  };
  if (options.export !== undefined && exportsOf(given).length > 0)
    report('twin.export', 'your files have exports');
  else if (options.export !== undefined && resourcesOf(given, 'filesystem', 'lun').length === 0)
    report('twin.export', 'the cluster has no file system');
  if (options.port !== undefined && !['http', 'connect'].includes(serviceType.protocol))
    report('twin.port', 'only the clients http and connect take a port');
  const ids = resourcesOf(given).map(({ id }) => id);
  for (const id of options.keep ?? [])
    if (!ids.includes(id)) report(`${id} in twin.keep`, 'no resource has this name');
}
