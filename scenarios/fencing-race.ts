import { partition } from '../lab/faults/partition.ts';
import { activeServerSurvives } from '../lab/checks/active-server-survives.ts';
import { serverCount, skippedWhere } from './parts/skip-reasons.ts';
import { networkReturns, outlastDetection, standbyLossOutage } from './parts/recovery.ts';
import { usualChecks, usualScenario } from './parts/usual-checks.ts';

export const fencingRace = usualScenario({
  name: 'fencing-race',
  title: 'The servers lose each other, and each tries to fence the other',
  question: 'Does the healthy active server win, so that the service stays where it is?',
  needs: ['network-rules'],
  unsuited: skippedWhere(({ fences }, cluster) => {
    if (!fences) return 'this cluster has no fencing';
    return serverCount(cluster) > 2
      ? 'with more than two servers, the majority decides; see minority-cut'
      : undefined;
  }),

  async run(stage, server, standby) {
    const { networks } = stage.faultTargets();
    const cut = partition({
      networks: [...new Set([...networks.heartbeat, networks.replication])],
      peer: standby,
    });
    const title = `${server} and ${standby} cannot hear each other`;
    await stage.window({ name: 'cut', title, from: server, ...standbyLossOutage(stage, standby) }, () =>
      outlastDetection(stage, cut, server),
    );
    await networkReturns(stage, cut, server);
  },

  checks: [activeServerSurvives, ...usualChecks],
});
