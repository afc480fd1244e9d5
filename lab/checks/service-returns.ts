import type { Check } from '../check.ts';
import { stallsUntilRepair } from '../results/clients/final-repair.ts';
import { isCurrent, runningServers, serversInWords } from '../results/state/cluster-state.ts';
import { historyOf, periodsOf } from '../explain/history/history.ts';
import { loopUntilRepair } from '../explain/loops/loop-at-repair.ts';
import { takenDownByCluster } from '../explain/history/owed-service.ts';
import { hitsFencing } from '../results/events/fault-effects.ts';

/**
 * Fails if the service was still down, or kept restarting, when lab began its final repair, although a server
 * had current data and no fault. A fault of its fence device does not count, because a second fencing level
 * would have helped.
 */
export const serviceReturns: Check = {
  name: 'service-returns',
  harm: 'no-service',
  judge(record) {
    const outage = stallsUntilRepair(record)[0] ?? loopUntilRepair(record);
    if (outage === undefined) return { verdict: 'pass', message: "no client was waiting for lab's repair" };
    const { startMs, endMs } = outage;
    // lab cannot see whether a server of the user's has current data.
    if (record.kind === 'project')
      return { verdict: 'fail', message: 'the cluster had not restored the service when lab stepped in' };
    const history = historyOf(record);
    const atRepair = periodsOf(history, startMs, endMs).at(-1);
    if (atRepair === undefined) {
      const message = "the outage lasted until lab's repair, and the states of the servers were not recorded";
      return { verdict: 'unknown', message };
    }
    const { state } = atRepair;
    const withCurrentData = [
      ...runningServers(state, (server) => isCurrent(server, startMs)),
      ...takenDownByCluster(history, atRepair, startMs),
    ];
    const able = withCurrentData.find((name) => state.servers[name]?.effects.every(hitsFencing));
    const servers = serversInWords(state);
    if (able === undefined) {
      const message = `the outage lasted until lab's repair, but no server had current data and no fault (${servers})`;
      return { verdict: 'pass', message };
    }
    const message = `the cluster had not restored the service when lab stepped in, although ${able} had current data (${servers})`;
    return { verdict: 'fail', message };
  },
};
