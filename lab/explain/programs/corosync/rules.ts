import { runningServers } from '../../../results/state/cluster-state.ts';
import type { Claim } from '../../claim.ts';
import { longWaitMs, nextMs, promotion } from '../../evidence/events.ts';
import { settingOf } from '../../evidence/settings.ts';
import { during, type Stall } from '../../evidence/stall.ts';
import { stateAt } from '../../evidence/states.ts';

/**
 * With wait_for_all, which two_node implies, a server has no quorum after its start until it has seen all
 * others (votequorum(5)).
 */
export function waitsForAll(stall: Stall): Claim[] {
  return during(stall, { shows: 'waits-for-all' }).flatMap((event) => {
    const { node: server = '', atMs } = event;
    const toMs = nextMs(
      stall,
      atMs,
      { kind: 'quorum-acquired', node: server },
      (each) => each.kind === 'peer-active' && each.subject !== each.node,
      promotion,
    );
    const isAlone = runningServers(stateAt(stall, atMs + longWaitMs)).join() === server;
    if (!isAlone || toMs - atMs < longWaitMs) return [];
    const implied = settingOf(stall, ['two_node']);
    const setting = settingOf(stall, ['wait_for_all']) ?? (implied && `${implied} implies wait_for_all`);
    const because = `${server} has no quorum until it has seen every other server`;
    return {
      fromMs: atMs,
      toMs,
      strength: 'stated',
      phase: 'wait-for-peer',
      because,
      server,
      event,
      setting,
    };
  });
}
