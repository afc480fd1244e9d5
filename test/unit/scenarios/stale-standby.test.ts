import { expect } from 'chai';
import { NotRecoveredError } from '../../../lab/util/errors.ts';
import { staleStandby } from '../../../scenarios/stale-standby.ts';
import { fakeStage } from '../../fakes/stage.ts';

async function ordersWhen(service: 'returns' | 'stays down') {
  const orders: string[] = [];
  const { stage, calls } = fakeStage({
    failsBack: false,
    runCommand: ({ command, node }) => {
      orders.push(`${command} ${node}`);
      return Promise.resolve();
    },
    clientsWrite: () =>
      service === 'stays down' && calls.includes('heal power-off nfs02') && orders.length === 0
        ? Promise.reject(new NotRecoveredError('no service'))
        : Promise.resolve(),
  });
  await staleStandby.run(stage);
  return orders;
}

describe('stale-standby on heartbeat without a failback', () => {
  it('calls an operator only if the service stays down', async () => {
    expect(await ordersWhen('stays down')).to.deep.equal(['takeover nfs02']);
    expect(await ordersWhen('returns')).to.deep.equal([]);
  });
});
