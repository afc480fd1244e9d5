import { powerOff } from '../lab/faults/power-off.ts';
import { serverFails, serverReturns } from './parts/recovery.ts';
import { portableScenario } from './parts/usual-checks.ts';

export const secondFailure = portableScenario({
  name: 'second-failure',
  title: 'A server loses power and returns; then the one that took over loses power',
  question: 'Did redundancy really return, so that the cluster survives the next failure with every write?',
  needs: ['power'],
  unsuited: () => 'it is for Vagrant projects; here lab compares the replicas after every scenario',
  withoutModel: { breaks: 'active', needsPeer: true },

  async run(stage, first) {
    const firstCut = powerOff();
    await serverFails(stage, [firstCut], first, `${first} has no power`);
    const second = await stage.active();
    await serverReturns(stage, firstCut, first, `${first} has power again`);
    await stage.redundant({ isReliedOn: true });
    // It stays off while the writes are read back, because it could supply those that the others lack.
    await stage.window(
      { name: 'second failover', title: `${second} has no power`, from: second, cause: 'node-lost' },
      async () => {
        await stage.inject(powerOff(), second);
        await stage.clientsWrite();
      },
    );
  },
});
