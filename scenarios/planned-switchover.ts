import { moveService } from './parts/recovery.ts';
import { checksWithoutFault, usualScenario } from './parts/usual-checks.ts';

export const plannedSwitchover = usualScenario({
  name: 'planned-switchover',
  title: 'An operator moves the service to the other server and back',
  question: 'How long do clients wait during planned maintenance, each way?',

  async run(stage, first, second) {
    const { standby, takeover, forget: removeConstraint } = stage.faultTargets().moves;

    await stage.window(
      { name: 'there', title: `${first} hands the service over`, from: first, cause: 'planned' },
      () => moveService(stage, standby(first), second),
    );
    await stage.window(
      { name: 'back', title: `${first} takes the service back`, from: second, cause: 'planned' },
      () => moveService(stage, takeover(first, second), first),
    );
    if (removeConstraint !== undefined) await stage.runCommand(removeConstraint(first));
    await stage.redundant();
  },

  checks: checksWithoutFault,
});
