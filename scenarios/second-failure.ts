import { powerOff } from '../lab/faults/power-off.ts';
import type { Scenario } from '../lab/scenario.ts';
import { UsageError } from '../lab/util/errors.ts';
import { failOver, rejoin } from './parts/on-project.ts';
import { usualChecks } from './parts/usual-checks.ts';
import { serversOf } from '../lab/machines/topology.ts';

const onlyForProjects = 'it is for Vagrant projects; here lab compares the replicas after every scenario';

export const secondFailure: Scenario = {
  name: 'second-failure',
  title: 'A server loses power and returns; then the one that took over loses power',
  question: 'Did redundancy really return, so that the cluster survives the next failure with every write?',
  needs: ['power'],
  unsuited: () => onlyForProjects,
  run: () => Promise.reject(new UsageError(onlyForProjects)),
  checks: usualChecks,

  onProject: {
    hasVictim: true,
    faults: (topology) => {
      if (serversOf(topology).length > 1) return [powerOff()];
      throw new UsageError('second-failure needs two servers', 'list them as servers in lab.yaml');
    },
    async run(stage, first) {
      const firstCut = [{ fault: powerOff(), node: first }];
      await failOver(stage, firstCut, `${first} has no power`);
      const { servers } = stage;
      const second = (await stage.active()) ?? servers[(servers.indexOf(first) + 1) % servers.length] ?? '';
      await rejoin(stage, firstCut, `${first} has power again`);
      await stage.resynced();
      // It stays off while the writes are read back, because it could supply those that the others lack.
      stage.window('second failover', `${second} has no power`);
      await stage.inject(powerOff(), second);
      await stage.rest();
    },
  },
};
