import type { Configuration } from '../../../lab/own-cluster/cluster.ts';
import { sectionsOf } from '../../../lab/own-cluster/model/corosync.ts';

/** Returns the quorum section that the user's pcs commands write; undefined if those commands are unknown. */
export function quorumByPcs({ cib }: Configuration): string | undefined {
  const corosync = cib?.impliedCorosync;
  if (corosync === undefined) return undefined;
  const linesOf = (path: string, inner: string[] = []): string[] =>
    sectionsOf(corosync, path).flatMap(({ options }) => {
      const own = options.map(({ name, value }) => `${name}: ${value}`);
      return [`${path.replace(/.*\./, '')} {`, ...[...own, ...inner].map((line) => `    ${line}`), '}'];
    });
  const device = linesOf('quorum.device', [
    ...linesOf('quorum.device.net'),
    ...linesOf('quorum.device.heuristics'),
  ]);
  return linesOf('quorum', ['provider: corosync_votequorum', ...device]).join('\n');
}
