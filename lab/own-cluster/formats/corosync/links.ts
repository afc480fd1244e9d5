import type { Configuration } from '../../cluster.ts';
import { sectionsOf } from '../../model/corosync.ts';
import { corosyncOf } from '../../nodes.ts';
import { valueOf } from '../../source.ts';
import type { LinkOptions } from '../../../software/corosync/timers.ts';

/** Returns what each link sets for knet's pings. A link without a section `interface` sets nothing. */
export function linkOptionsOf(configuration: Configuration): LinkOptions[] {
  const corosync = corosyncOf(configuration);
  const sections = sectionsOf(corosync, 'totem.interface');
  const numbers = (corosync?.options ?? []).flatMap(({ name }) => /\.ring(\d)_addr$/.exec(name)?.[1] ?? []);
  return [...new Set(numbers.length === 0 ? ['0'] : numbers)].map((link) => {
    const section = sections.find(
      ({ options }) => (valueOf(options, 'linknumber', 'ringnumber') ?? '0') === link,
    );
    // Corosync treats 0 as not set.
    const numberOf = (name: string): number | undefined =>
      Number(valueOf(section?.options, name)) || undefined;
    return {
      intervalMs: numberOf('knet_ping_interval'),
      timeoutMs: numberOf('knet_ping_timeout'),
      pongCount: numberOf('knet_pong_count'),
    };
  });
}
