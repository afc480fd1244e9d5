import type { Advice } from '../../../lab/results/record.ts';
import type { PhaseMarker, Settings, Takeover } from '../../../lab/stack.ts';
import { phase } from '../../../lab/stack/phase-marker.ts';
import { fasterDetection } from '../cluster/advice.ts';
import {
  type FenceDelay,
  type TakeoverOptions,
  fenceDelaysOf,
} from '../../../lab/software/pacemaker/timers.ts';

/** The first phases of a takeover, until Pacemaker starts the first resource. */
export function firstPhases(takeover: Takeover, settings: Settings, options: TakeoverOptions): PhaseMarker[] {
  const { cause, from: about, to: on } = takeover;
  const ends = [['resource-starting', options.drbd]] as const;
  if (cause === 'planned') return [phase('release', { on, ends })];
  const delays = fenceDelaysOf(takeover, options);
  const [delay] = delays;
  const delayDetails = delay && {
    setting: delay.setting,
    governedBy: `${delay.setting}=${String(settings[delay.setting] ?? delay.seconds)}`,
    shorten: adviceToShorten(delay),
  };
  const endsOnConfirmation =
    delays.some(({ ofDevice }) => ofDevice !== undefined) && ({ on, ends: [['fence-confirmed']] } as const);
  return [
    phase('detect', { on, about, settings, shorten: fasterDetection(settings) }),
    // The fence phase is not tied to a node by default, because any server may run the fence device.
    ...(options.fences ? [phase('fence', { about, settings, ...delayDetails, ...endsOnConfirmation })] : []),
    phase('decide', { on, ends }),
  ];
}

function adviceToShorten({ setting, ofDevice }: FenceDelay): Advice[] {
  const change = `a smaller ${setting}: the standby takes over sooner`;
  if (ofDevice !== undefined)
    return ofDevice.risk === undefined ? [] : [{ change, risk: ofDevice.risk, source: 'sbd(8)' }];
  const risk = 'in a partition, the standby may win the fence race and cause a needless failover';
  return [{ change, risk, source: 'pacemaker-fenced(7); pacemaker-schedulerd(7), priority-fencing-delay' }];
}
