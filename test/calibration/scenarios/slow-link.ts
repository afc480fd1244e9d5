import { throttled } from '../../../index.ts';
import { powerCutAfter } from './power-cut.ts';

export const scenario = powerCutAfter('slow-link-then-power-cut', async (stage, server) => {
  const between = { networks: [stage.faultTargets().networks.replication], peer: stage.peerOf(server) };
  await stage.inject(throttled({ ...between, direction: 'out' }, 100_000), server);
  await stage.observe(4000);
});
