import type { PhaseMarker, Settings, Takeover } from '../../../lab/stack.ts';
import { phase } from '../../../lab/stack/phase-marker.ts';
import { numberSetting } from '../../../lab/stack/settings.ts';
import { forPhase } from '../../../lab/results/advice.ts';
import { noFailback, shorterDeadtimes } from '../../../lab/software/heartbeat/advice.ts';
import { soonerTakeover } from '../../../lab/software/shorter-detection.ts';

/** Returns the first phases of a takeover: the other server is declared dead, or releases its resources. */
export function firstPhases({ cause, from, to, restarts }: Takeover, settings: Settings): PhaseMarker[] {
  if (restarts === true) return restartPhases(to, numberSetting(settings, 'deadtime'));
  return cause === 'node-lost'
    ? [
        phase('detect', {
          on: to,
          about: from,
          settings,
          shorten: forPhase(shorterDeadtimes(settings)[0]?.advice, soonerTakeover),
        }),
      ]
    : [
        phase('held-up', { on: from }),
        phase('release', {
          on: to,
          settings,
          shorten: forPhase(noFailback(settings), 'the service stays where it is, which avoids this stall'),
        }),
      ];
}

/**
 * Returns the phases after a partition ends. Both servers release all resources, then heartbeat sleeps for
 * deadtime plus a second and restarts itself: "make sure they notice we're dead" (restart_heartbeat in
 * heartbeat.c of 3.0.6).
 */
function restartPhases(node: string, deadtime: number): PhaseMarker[] {
  return [
    phase('held-up', { on: node, ends: [['shutdown-begun']] }),
    phase('release', { on: node, ends: [['manager-restarting']] }),
    phase('manager-restart', {
      on: node,
      setting: 'deadtime',
      governedBy: `deadtime=${deadtime}, plus one second`,
    }),
    phase('form', { on: node, ends: [['takeover-begun']] }),
  ];
}

/** Returns the phases of the resources drbddisk and Filesystem. */
export function storagePhases(on: string, { nextResource }: { nextResource: string }): PhaseMarker[] {
  const ends = [
    ['mounted', 'drbd0'],
    ['resource-starting', nextResource],
  ] as const;
  return [phase('promote', { on }), phase('mount', { on, ends })];
}
