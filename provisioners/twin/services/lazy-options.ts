import {
  isLazy,
  serviceSettingsOf,
  unsafeSettingsOf,
} from '../../../lab/own-cluster/audit/data/service-settings.ts';
import type { ReadService } from '../../../lab/own-cluster/model/service-file.ts';
import type { Layout } from '../layout/layout.ts';

/**
 * Returns the options with which the user's service flushes less than by default, as lines of its
 * configuration. If only one of the user's servers has such an option, all servers of the twin get it.
 */
export function lazyOptionsOf({ servers }: Layout, service: ReadService): string[] {
  const lazy = servers
    .flatMap(({ configuration }) => serviceSettingsOf(configuration))
    .filter(({ format }) => format.service === service)
    .flatMap(unsafeSettingsOf)
    .filter(isLazy);
  return [...new Set(lazy.map(({ name, value }) => `${name}=${value}`))];
}
