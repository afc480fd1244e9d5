import { stallWithinBudget, type Scenario } from 'failover-lab';

export const scenario: Scenario = {
  name: 'move',
  title: 'An operator moves the service to the other server',
  question: 'How long do clients wait, and do they get errors?',
  needs: [],

  async run(stage) {
    const server = await stage.active();
    await stage.baseline(1000);
    await stage.window(
      { name: 'there', title: `${server} hands the service over`, from: server, cause: 'planned' },
      async () => {
        await stage.runCommand(stage.faultTargets().moves.standby(server));
        await stage.serviceOn(stage.peerOf(server));
        await stage.clientsWrite();
      },
    );
  },

  checks: [stallWithinBudget],
};
