import { resetByServer } from '../../lab/results/client-timers.ts';
import type { Timing } from '../../lab/stack/prediction.ts';
import { phase } from '../../lab/stack/phase-marker.ts';
import { numberSetting, textSetting } from '../../lab/stack/settings.ts';
import type { Budget, Patience, PhaseMarker, Settings, Takeover } from '../../lab/stack.ts';
import { budgetOf, patienceFor, sum } from '../parts/cluster/takeover.ts';
import { nfsClientTerms, nfsClientTiming } from '../parts/nfs/nfs-client.ts';
import type { ClientState, NfsMount } from '../parts/nfs/nfs-client.ts';
import { backWithGrace } from '../parts/nfs/nfs-grace.ts';
import {
  awayTerms,
  detectionMs,
  takeoverBegins,
  takeoverTimers,
  type PacemakerCluster,
} from '../parts/pacemaker/pacemaker-takeover.ts';
import { fences } from './settings.ts';

function clusterOf(settings: Settings): PacemakerCluster {
  return {
    fences: fences(settings),
    fencingDelaySeconds: numberSetting(settings, 'fencing.delay'),
    starts: ['mount', 'address', 'serve', 'export'],
  };
}

/** What the server keeps for its clients, and they reclaim from the next one. */
export function clientState(settings: Settings): ClientState {
  return {
    leaseSeconds: numberSetting(settings, 'nfs.leaseTime'),
    graceSeconds: numberSetting(settings, 'nfs.graceTime'),
  };
}

function mountOf(settings: Settings): NfsMount {
  return { options: textSetting(settings, 'nfs.mountOptions'), state: clientState(settings) };
}

/** Boundaries in the order of the group. */
export function phases(takeover: Takeover, settings: Settings): PhaseMarker[] {
  const on = takeover.to;
  return [
    ...takeoverBegins(takeover, settings, clusterOf(settings)),
    phase('promote', { on }),
    phase('mount', { on }),
    phase('address', { on }),
    phase('serve', { on, ends: [['resource-started', 'nfsserver']] }),
    // The port opens last.
    phase('export', { on, ends: [['resource-started', 'unblock']] }),
    ...backWithGrace(on, clientState(settings), phase('reconnect', { governedBy: resetByServer })),
  ];
}

/** An upper bound that a healthy cluster keeps, term by term. */
export function budget(takeover: Takeover, settings: Settings): Budget {
  const served = awayTerms(takeover, settings, clusterOf(settings));
  return budgetOf([...served, ...nfsClientTerms(sum(served), mountOf(settings), takeover.cause)]);
}

export function timing(takeover: Takeover, settings: Settings): Timing {
  return {
    timers: takeoverTimers(takeover, settings, clusterOf(settings)),
    clients: nfsClientTiming(mountOf(settings), takeover.cause),
    settings: ['token', 'fencing.delay'],
  };
}

/** How long to wait before a scenario gives a takeover up; never a pass mark. */
export function patience(settings: Settings): Patience {
  return patienceFor({
    lostSeconds: budget({ cause: 'node-lost', from: '', to: '', emulated: true }, settings).seconds,
    plannedSeconds: budget({ cause: 'planned', from: '', to: '', emulated: true }, settings).seconds,
    joinSeconds: detectionMs(settings) / 1000,
    resyncSeconds: numberSetting(settings, 'drbd.size') / numberSetting(settings, 'drbd.resyncRate'),
  });
}
