import { cpuLimit } from '../lab/faults/cpu-limit.ts';
import { duringFault } from './parts/recovery.ts';
import { checksWithoutTakeover, usualScenario } from './parts/usual-checks.ts';

const percent = 5;
const forMs = 60_000;

export const cpuLimitScenario = usualScenario({
  name: 'cpu-limit',
  title: `For a minute, the services of the active server get ${percent} % of a processor`,
  question: 'Does a server that is short of CPU time keep serving, or do its monitors time out?',
  checks: checksWithoutTakeover,

  run: duringFault((server) => ({
    fault: cpuLimit(percent),
    forMs,
    window: { name: 'limit', title: `${server} gets too little CPU time` },
  })),
});
