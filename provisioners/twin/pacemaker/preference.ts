import { membersOf, locationsOf, metaOf } from '../../../lab/own-cluster/resources.ts';
import { attribute, childrenOf } from '../../../lab/util/xml/element.ts';
import { sum } from '../../../lab/results/figures.ts';
import type { Layout } from '../layout/layout.ts';
import { serverNamed } from '../layout/servers.ts';

const infinity = 1_000_000;
const scoreOf = (text: string): number => Number(text.replace(/inf(?:inity)?/i, String(infinity))) || 0;

/** Returns the server that location constraints prefer for the service, and by how much. */
export function preferenceOf({ configuration, servers, storage, group }: Layout) {
  const scores = locationsOf(configuration)
    .filter((each) =>
      membersOf(configuration, attribute(each, 'rsc')).some((member) => group.includes(member)),
    )
    .flatMap((each) => [each, ...childrenOf(each, 'rule')])
    .map((each) => {
      const test = childrenOf(each, 'expression').find(
        (one) => attribute(one, 'attribute') === '#uname' && attribute(one, 'operation') === 'eq',
      );
      return {
        server: serverNamed(servers, attribute(each, 'node') || attribute(test, 'value')),
        score: scoreOf(attribute(each, 'score')),
      };
    });
  const [best, next] = storage.dataServers
    .map((server) => ({
      server,
      total: scores.reduce((sum, each) => sum + (each.server === server ? each.score : 0), 0),
    }))
    .sort((a, b) => b.total - a.total);
  return {
    server: best?.server ?? servers[0],
    score: Math.min((best?.total ?? 0) - (next?.total ?? 0), infinity),
  };
}

/** Returns the sum of resource-stickiness over the service's resources. */
export function stickinessOf({ configuration, group }: Layout): number {
  return sum(group.map((each) => scoreOf(metaOf(configuration, each, 'resource-stickiness')?.value ?? '0')));
}
