// Takes one random configuration through the same steps in the simulation and with the real keepalived.
import {
  disturbedAmong,
  settle,
  settleAfterRecovery,
  type Masters,
  type Part,
} from '../../lab/own-cluster/audit/vrrp/election.ts';
import { routersOf } from '../../lab/own-cluster/audit/vrrp/routers.ts';
import { readKeepalived } from '../../lab/own-cluster/formats/keepalived/read.ts';
import { Dice, checks, interfaces, randomCluster } from './random-cluster.ts';
import { holdingText, RealCluster } from './real-cluster.ts';

export interface Comparison {
  steps: number;
  /** The steps for which the simulation named more than one result, because timing decides. */
  openSteps: number;
  /** The steps after which a server held an address, but no client could connect to it. */
  blockedSteps: number;
  /** The first disagreement, with the files and the log. */
  disagreement?: string;
}

interface Step {
  action: 'fail' | 'recover';
  part: Part;
}

/** How long keepalived may take to reach a predicted state, on a busy host. */
const stepLimitMs = 45_000;
const silenceMarginMs = 750;
const loggedLines = 60;

const serverPart = (server: string): Part => ({ server, kind: 'server', name: server });

/** The servers start one after the other. Then each server, check and interface fails and recovers. */
function stepsOf(servers: readonly string[], seed: number): Step[] {
  const dice = new Dice(`steps ${seed}`);
  const parts = servers.flatMap((server): Part[] => [
    serverPart(server),
    ...checks.map((name): Part => ({ server, kind: 'check', name })),
    ...interfaces.map((name): Part => ({ server, kind: 'interface', name })),
  ]);
  return [
    ...dice.shuffled(servers).map((server): Step => ({ action: 'recover', part: serverPart(server) })),
    ...dice.shuffled(parts).flatMap((part): Step[] => [
      { action: 'fail', part },
      { action: 'recover', part },
    ]),
  ];
}

function holdingsIn(masters: Masters): string {
  const holdings = masters.flatMap(({ server, addresses, dropsTraffic }) =>
    addresses.map((each) => holdingText(each, server, dropsTraffic === undefined)),
  );
  return holdings.sort().join(', ');
}

/**
 * Returns the holdings once they are at rest and as predicted, or else the last ones within the time limit.
 * @param mayNeverRest true if the simulation expects a backup to rise for a moment, again and again
 */
async function observe(
  real: RealCluster,
  predicted: ReadonlySet<string>,
  silenceMs: number,
  mayNeverRest: boolean,
): Promise<string> {
  const deadlineMs = performance.now() + stepLimitMs;
  let observed = 'no state of rest';
  while (!predicted.has(observed) && performance.now() < deadlineMs) {
    const isSilent = await real.awaitSilence(
      silenceMs,
      mayNeverRest ? performance.now() + silenceMs : deadlineMs,
    );
    if (isSilent || mayNeverRest) observed = (await real.holdings()).join(', ');
  }
  return observed;
}

export async function compare(seed: number): Promise<Comparison> {
  const { files, longestTimerMs } = randomCluster(seed);
  const servers = [...files.keys()];
  const routers = [...files].flatMap(([server, text]) =>
    routersOf(server, readKeepalived({ file: server, kind: 'keepalived', text }, [])),
  );
  const comparison: Comparison = { steps: 0, openSteps: 0, blockedSteps: 0 };
  const real = new RealCluster(files);
  let failed = servers.map(serverPart);
  let states: Masters[] = [[]];
  try {
    await real.build();
    for (const { action, part } of stepsOf(servers, seed)) {
      const title = `${action} ${part.kind} ${part.name} of ${part.server}`;
      failed = action === 'fail' ? [part] : failed.filter(({ server }) => server !== part.server);
      const election = { routers, failed };
      states = action === 'fail' ? settle(election, states) : settleAfterRecovery(election, states, part);
      const predicted = new Set(states.map(holdingsIn));
      real.log.push(`== ${title}`);
      await real[action](part);
      const mayNeverRest = states.some((masters) => disturbedAmong(masters, failed).length > 0);
      const observed = await observe(real, predicted, longestTimerMs + silenceMarginMs, mayNeverRest);
      comparison.steps += 1;
      if (predicted.size > 1) comparison.openSteps += 1;
      if (observed.includes('no client')) comparison.blockedSteps += 1;
      // A disturbed master can still lose its addresses before the next step.
      states = settle(
        election,
        states.filter((masters) => holdingsIn(masters) === observed),
      );
      if (states.length === 0)
        throw new Error(
          `${title}\nkeepalived: ${observed}\nsimulation: ${[...predicted].join('\n        or: ')}`,
        );
    }
    return comparison;
  } catch (error) {
    const log = real.log
      .filter((line) => !/^(?:done|holds |connects )|discarding$|unexpected ip/.test(line))
      .slice(-loggedLines);
    const texts = [...files].map(([server, text]) => `# ${server}\n${text}`);
    return { ...comparison, disagreement: [String(error), ...texts, ...log].join('\n') };
  } finally {
    await real.end();
  }
}
