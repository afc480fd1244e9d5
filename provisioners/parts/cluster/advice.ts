import type { Advice } from '../../../lab/results/record.ts';
import { noFailback, shorterDetections, type Tuning } from '../../../lab/results/advice/tuning.ts';
import type { Settings } from '../../../lab/stack.ts';

/** Returns advice on detecting a failure sooner, unless the detection time is already short. */
export function fasterDetection(settings: Settings): Advice[] {
  return adviceOn(shorterDetections(settings)[0], 'the other server takes over sooner');
}

/** Returns advice to disable failback, unless it is already disabled. */
export function avoidFailback(settings: Settings): Advice[] {
  return adviceOn(noFailback(settings), 'the service stays where it is, which avoids this stall');
}

function adviceOn(tuning: Tuning | undefined, effect: string): Advice[] {
  if (tuning === undefined) return [];
  return [{ change: `${tuning.set.join(' ')}: ${effect}`, risk: tuning.risk, source: tuning.source }];
}
