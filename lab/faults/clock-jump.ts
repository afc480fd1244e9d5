import type { Fault, FaultContext, FaultTimeLimits } from '../fault.ts';
import { shellQuote } from '../util/programs/shell-quote.ts';
import { guestFault } from './parts/guest-fault.ts';
import { faultFolder } from './parts/reversible-command.ts';

/** The jump need not be exact, because date(1) takes some tens of milliseconds to set the clock. */
const toleranceSeconds = 2;

const perl = (program: string): string =>
  `perl -MTime::HiRes=clock_gettime,CLOCK_REALTIME,CLOCK_MONOTONIC -e ${shellQuote(program)}`;
/** Wall clock minus monotonic clock: changes only if the wall clock is set. */
const printOffset = perl('printf "%.6f", clock_gettime(CLOCK_REALTIME) - clock_gettime(CLOCK_MONOTONIC)');

/**
 * The wall clock of a node jumps forward, or back if `seconds` is negative. Its monotonic clock is not
 * affected.
 */
export function clockJump(seconds: number, limits?: FaultTimeLimits): Fault {
  const id = 'clock-jump';
  const offsetFile = `${faultFolder}/${id}.offset`;
  const setTo = (jump: string): string => {
    const time = perl('printf "%.6f", clock_gettime(CLOCK_MONOTONIC) + $ARGV[0] + $ARGV[1]');
    return `date -s "@$(${time} "$(cat ${offsetFile})" ${jump})" >/dev/null`;
  };
  let offsetBefore: number | undefined;
  const jumpSeconds = (output: string): number => Number(output) - (offsetBefore ?? NaN);
  /**
   * Measures the node's clock offset afresh, so that its log timestamps are converted correctly after the
   * jump.
   */
  const recalibrate = async ({ lab, node }: FaultContext): Promise<void> => {
    lab.machine(node).wallClock.reset();
    await lab.machine(node).calibrate(8);
  };

  const fault = guestFault(
    {
      name: 'clock-jump',
      title: `clock jump by ${seconds} s`,
      id,
      inject: `${printOffset} > ${offsetFile}\n${setTo(String(seconds))}`,
      heal: `[ ! -s ${offsetFile} ] || { ${setTo('0')} && rm -f ${offsetFile}; }`,
      proven: {
        until: `the clock to jump by ${seconds} s`,
        command: printOffset,
        accepts: (output) => Math.abs(jumpSeconds(output) - seconds) <= toleranceSeconds,
      },
      proof: (output) => `the wall clock jumped by ${jumpSeconds(output).toFixed(1)} s`,
      healed: {
        until: 'the clock to be right',
        command: printOffset,
        accepts: (output) => offsetBefore === undefined || Math.abs(jumpSeconds(output)) <= toleranceSeconds,
      },
    },
    limits,
  );
  return {
    ...fault,
    inject: async (context) => {
      const machine = context.lab.machine(context.node);
      offsetBefore = Number((await machine.exec(printOffset)).stdout);
      machine.wallClock.reset();
      await fault.inject(context);
      await recalibrate(context);
    },
    heal: async (context) => {
      context.lab.machine(context.node).wallClock.reset();
      await fault.heal(context);
      await recalibrate(context);
    },
  };
}
