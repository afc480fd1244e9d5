import type { Configuration } from '../../../lab/own-cluster/cluster.ts';
import { sectionsOf } from '../../../lab/own-cluster/model/corosync.ts';
import type { Settings } from '../../../lab/stack.ts';

/**
 * Returns the quorum section that the user's pcs commands write, with the settings applied; undefined if
 * those commands are unknown.
 */
export function quorumByPcs({ cib }: Configuration, settings: Settings): string | undefined {
  const corosync = cib?.impliedCorosync;
  if (corosync === undefined) return undefined;
  /** @param prefix that of the settings for the options of this section; undefined if it has none */
  const linesOf = (path: string, prefix: string | undefined, inner: string[] = []): string[] =>
    sectionsOf(corosync, path).flatMap(({ options }) => {
      const own = options.map(({ name, value }) => {
        const set = prefix === undefined ? undefined : settings[prefix + name];
        return `${name}: ${String(set ?? value)}`;
      });
      return [`${path.replace(/.*\./, '')} {`, ...[...own, ...inner].map((line) => `    ${line}`), '}'];
    });
  const device = linesOf('quorum.device', 'qdevice.', [
    ...linesOf('quorum.device.net', 'qdevice.'),
    ...linesOf('quorum.device.heuristics', undefined),
  ]);
  return linesOf('quorum', '', ['provider: corosync_votequorum', ...device]).join('\n');
}
