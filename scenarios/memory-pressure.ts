import { memoryPressure } from '../lab/faults/memory-pressure.ts';
import { duringFault } from './parts/recovery.ts';
import { checksWithoutTakeover, usualScenario } from './parts/usual-checks.ts';

const leftMib = 32;

export const memoryPressureScenario = usualScenario({
  name: 'memory-pressure',
  title: `The active server is left with ${leftMib} MiB of available memory, for twice as long as it takes to detect a dead server`,
  question: 'Does a server that is short of memory keep serving, or is it declared dead?',
  checks: checksWithoutTakeover,

  run: duringFault((server, stage) => ({
    fault: memoryPressure(leftMib),
    forMs: 2 * stage.detectionMs,
    window: { name: 'pressure', title: `${server} has only ${leftMib} MiB of memory` },
  })),
});
