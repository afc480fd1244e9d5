import { clockJump } from '../lab/faults/clock-jump.ts';
import { duringFault } from './parts/recovery.ts';
import { checksWithoutTakeover, portableScenario } from './parts/usual-checks.ts';

const jumpSeconds = 3600;

export const clockJumpScenario = portableScenario({
  name: 'clock-jump',
  title: 'The clock of the active server jumps an hour ahead, then back',
  question: 'Does a clock jump make the cluster declare a healthy server dead?',
  checks: checksWithoutTakeover,
  withoutModel: { breaks: 'active' },

  run: duringFault((server, stage) => ({
    fault: clockJump(jumpSeconds),
    forMs: 2 * stage.detectionMs,
    window: { name: 'jump', title: `the clock of ${server} is an hour ahead` },
  })),
});
