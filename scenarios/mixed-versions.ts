import { powerOff } from '../lab/faults/power-off.ts';
import type { Stage } from '../lab/scenario.ts';
import type { OperatorCommand } from '../lab/stack/fault-targets.ts';
import { UsageError } from '../lab/util/errors.ts';
import { loseReplica, moveService, resyncReplica, serverFails, serverReturns } from './parts/recovery.ts';
import { skippedWhere } from './parts/skip-reasons.ts';
import { usualScenario } from './parts/usual-checks.ts';

const sameSystem = 'all servers that can take the service run the same system';

export const mixedVersions = usualScenario({
  name: 'mixed-versions',
  title: 'Halfway through an upgrade, the service is moved both ways, then each server loses power',
  question: 'Does failover work while one server runs an older release than the other?',
  needs: ['power'],
  unsuited: skippedWhere(({ midUpgrade }) => (midUpgrade === undefined ? sameSystem : undefined)),

  async run(stage, first) {
    const { midUpgrade, moves } = stage.faultTargets();
    if (midUpgrade === undefined) throw new UsageError(sameSystem, 'set twin.system in lab.yaml');
    const { older, newer } = midUpgrade;
    const second = first === older ? newer : older;
    const move = (name: string, from: string, to: string, command: OperatorCommand): Promise<void> => {
      const title = `the service moves to the ${to === older ? 'older' : 'newer'} ${to}`;
      return stage.window({ name, title, from, cause: 'planned' }, () => moveService(stage, command, to));
    };

    // Among more than two servers, `standby` would leave the choice to the cluster.
    const leave = stage.servers.length > 2 ? moves.takeover(second, first) : moves.standby(first);
    await move('there', first, second, leave);
    await move('back', second, first, moves.takeover(first, second));
    // A service that fails back does not stay on the other server, which then loses power as the standby.
    if (first === older && !stage.failsBack) await move('again', older, newer, moves.takeover(newer, older));
    if (moves.forget !== undefined) await stage.runCommand(moves.forget(first));
    await stage.redundant();

    // The older server comes last, because the cluster may not let it return.
    await cutPower(stage, newer, 'newer');
    await cutPower(stage, older, 'older');
  },
});

async function cutPower(whole: Stage, server: string, age: 'older' | 'newer'): Promise<void> {
  const window: Stage['window'] = (request, during) =>
    whole.window({ ...request, name: `${age} ${request.name}` }, during);
  const stage = { ...whole, window };
  const powerLoss = powerOff();
  const lost = `the ${age} ${server} has no power`;
  const back = `the ${age} ${server} has power again`;
  if ((await stage.active()) === server) {
    await serverFails(stage, [powerLoss], server, lost);
    // If the server cannot return, the checks must expect the service where it is now.
    await stage.serviceOn(stage.peerOf(server));
    await serverReturns(stage, powerLoss, server, back);
  } else {
    await loseReplica(stage, powerLoss, server, { name: 'loss', title: lost });
    await resyncReplica(stage, powerLoss, server, { name: 'rejoin', title: back });
  }
}
