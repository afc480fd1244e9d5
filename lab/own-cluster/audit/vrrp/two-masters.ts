// Finds states in which two servers hold one address, although both are connected.
import { listed } from '../../../util/text/counted.ts';
import { finding, seriousIf, type AuditFinding } from '../finding.ts';
import { obstacleBetween } from './adverts.ts';
import { hasLink, priorityOf, type Masters, type Part } from './election.ts';
import { sharingAddressWith, type Router } from './routers.ts';
import { failureOf, type Simulation } from './simulate.ts';

interface Moment {
  states: readonly Masters[];
  failed: readonly Part[];
  /** How a sentence about this moment begins. */
  opening: string;
}

/** Reports each pair of routers once, for the first moment at which both are master. */
export function twoMasters({ starts, trials }: Simulation): AuditFinding[] {
  const moments: Moment[] = [
    ...starts.map(({ states }) => ({ states, failed: [], opening: 'Even without a failure' })),
    ...trials.flatMap(({ part, failed, after, recovered }) => [
      { states: after, failed: [failed], opening: `When ${failureOf(part)}` },
      { states: recovered, failed: [], opening: `After ${failureOf(part)} and recovers` },
    ]),
  ];
  const found = new Map<string, AuditFinding>();
  for (const moment of moments)
    for (const [winner, loser] of moment.states.flatMap((masters) => clashesIn(masters, moment.failed))) {
      const key = [winner, loser]
        .map(({ server, instance }) => `${server} ${instance.name}`)
        .sort()
        .join();
      const clash = found.has(key) ? undefined : clashFinding(winner, loser, moment);
      if (clash !== undefined) found.set(key, clash);
    }
  return [...found.values()];
}

/** Returns pairs of a router and one that ought to yield to it. At equal priorities, both orders count. */
function clashesIn(masters: Masters, failed: readonly Part[]): [Router, Router][] {
  const connected = masters.filter((each) => hasLink(each, failed));
  return connected.flatMap((winner) =>
    sharingAddressWith(winner, connected)
      .filter((loser) => loser.server !== winner.server)
      .filter((loser) => priorityOf(loser, failed) <= priorityOf(winner, failed))
      .map((loser): [Router, Router] => [winner, loser]),
  );
}

function clashFinding(winner: Router, loser: Router, { states, opening }: Moment): AuditFinding | undefined {
  const obstacle = obstacleBetween(winner, loser);
  if (obstacle === undefined) return undefined;
  const shared = listed(winner.addresses.filter((each) => loser.addresses.includes(each)));
  const isCertain = states.every((masters) => masters.includes(winner) && masters.includes(loser));
  const { acceptedSince } = obstacle;
  const exception = acceptedSince === undefined ? '' : `, unless keepalived is ${acceptedSince} or later`;
  return finding('servers-differ', seriousIf(acceptedSince === undefined), obstacle.at, {
    message: obstacle.message,
    consequence: `${opening}, ${winner.server} and ${loser.server} ${isCertain ? 'both hold' : 'can both hold'} ${shared}${exception}.`,
    remedy: obstacle.remedy,
  });
}
