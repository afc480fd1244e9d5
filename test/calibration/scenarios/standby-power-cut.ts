import { powerOff, replicasIdentical, type Scenario } from '../../../index.ts';

export const scenario: Scenario = {
  name: 'standby-power-cut',
  title: 'The standby loses its power, and returns',
  question: 'Does it still have the writes that it confirmed?',
  needs: ['power'],
  async run(stage) {
    const server = await stage.active();
    const [standby, plug] = [stage.peerOf(server), powerOff()];
    await stage.baseline(2000);
    await stage.window(
      {
        name: 'outage',
        title: `${standby} is off`,
        from: server,
        cause: 'none',
        outageMs: 60_000,
        minOutageMs: 0,
      },
      async () => {
        await stage.inject(plug, standby);
        await stage.heal(plug, standby);
        await stage.redundant();
        await stage.clientsWrite();
      },
    );
  },
  checks: [replicasIdentical],
};
