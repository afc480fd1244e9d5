import { safeHeadStartSeconds } from '../../../lab/own-cluster/fence-agents.ts';
import type { PhaseMarker, Settings, Takeover } from '../../../lab/stack.ts';
import { phase } from '../../../lab/stack/phase-marker.ts';
import { type TakeoverOptions, fenceDelaysOf } from '../../../lab/software/pacemaker/timers.ts';
import { forPhase } from '../../../lab/results/advice.ts';
import { shorterTokens } from '../../../lab/software/corosync/advice.ts';
import { shorterFenceDelay } from '../../../lab/software/pacemaker/advice.ts';
import { soonerTakeover } from '../../../lab/software/shorter-detection.ts';

/** The first phases of a takeover, until Pacemaker starts the first resource. */
export function firstPhases(takeover: Takeover, settings: Settings, options: TakeoverOptions): PhaseMarker[] {
  const { cause, from: about, to: on } = takeover;
  const ends = [['resource-starting', options.drbd]] as const;
  if (cause === 'planned') return [phase('release', { on, ends })];
  const delays = fenceDelaysOf(takeover, options);
  const [delay] = delays;
  const deviceSeconds = Number(settings['fence.actSeconds'] ?? 0);
  const delayDetails = delay && {
    setting: delay.setting,
    governedBy: `${delay.setting}=${String(settings[delay.setting] ?? delay.seconds)}`,
    shorten: shorterFenceDelay(delay, deviceSeconds > 0 ? safeHeadStartSeconds(deviceSeconds) : undefined),
  };
  const endsOnConfirmation =
    delays.some(({ ofDevice }) => ofDevice !== undefined) && ({ on, ends: [['fence-confirmed']] } as const);
  return [
    phase('detect', {
      on,
      about,
      settings,
      shorten: forPhase(shorterTokens(settings, options)[0]?.advice, soonerTakeover),
    }),
    // The fence phase is not tied to a node by default, because any server may run the fence device.
    ...(options.fences ? [phase('fence', { about, settings, ...delayDetails, ...endsOnConfirmation })] : []),
    phase('decide', { on, ends }),
  ];
}
