// A runner that injects one fault and then waits to be killed: inject.ts HOME CASES INDEX TTL injected|proven
import type { FaultCase } from './fault-case.ts';
import { attach } from '../../lab/run/cluster/life-cycle.ts';
import { hostClock, hostWork } from '../../lab/util/time/lab-clock.ts';
import { pause } from '../../lab/util/time/wait.ts';
import { specIn } from './spec.ts';

const [home = '', file = '', index = '0', ttlMs = '0', until = ''] = process.argv.slice(2);
const never = new AbortController().signal;
const { cases } = (await import(`./faults/${file}`)) as { cases: FaultCase[] };
const chosen = cases[Number(index)];
if (chosen === undefined) throw new Error(`${file} has no case ${index}`);
const lab = await attach(specIn(home), never);
const { node } = chosen;
const fault = chosen.make({ ttlMs: Number(ttlMs), provenWithinMs: 60_000 });
const context = {
  lab,
  node,
  consoleFromByte: await lab.consoleBytes(node),
  signal: never,
  tell: () => undefined,
};
await fault.inject(context);
if (until === 'proven') await fault.proven(context);
process.stdout.write('done\n');
// The clock of the lab stays paused. Otherwise the fault could end before the test has seen it.
await hostWork(pause(600_000, undefined, hostClock));
