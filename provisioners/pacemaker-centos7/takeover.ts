import { resetByServer } from '../../lab/results/client-timers.ts';
import type { Timing } from '../../lab/stack/prediction.ts';
import type { PhaseName } from '../../lab/results/phases.ts';
import { numberSetting, textSetting } from '../../lab/stack/settings.ts';
import type { Budget, Patience, PhaseMarker, Settings, Takeover } from '../../lab/stack.ts';
import { nfsClientTerms, nfsClientTiming, reconnectGovernedBy } from '../parts/nfs/nfs-client.ts';
import type { NfsMount } from '../parts/nfs/nfs-client.ts';
import {
  awayTerms,
  detectionMs,
  takeoverBegins,
  takeoverTimers,
  type PacemakerCluster,
} from '../parts/pacemaker/pacemaker-takeover.ts';
import { phase } from '../../lab/stack/phase-marker.ts';
import { budgetOf, patienceFor, sum } from '../parts/cluster/takeover.ts';
import { backWithGrace } from '../parts/nfs/nfs-grace.ts';
import { groupOrder } from './resources.ts';
import { fences } from './settings.ts';
import { fencingDelaySeconds, hasPortblock, nfs4State, nfsVersion } from './safeguards.ts';

/** DRBD where nothing says otherwise: 1.6 MB/s, as the article's own status shows (1,720 K/sec). */
const ownResyncMib = 1.6;

/** Members of the group that there can be, and the phases in which they start. */
const phaseOf: Readonly<Record<string, PhaseName>> = {
  fs: 'mount',
  vip: 'address',
  nfsserver: 'serve',
  exportfs: 'export',
};

/** A cloned server, and what is exported on both, are there already: no phase waits for them. */
function clusterOf(settings: Settings): PacemakerCluster {
  return {
    fences: fences(settings),
    fencingDelaySeconds: fencingDelaySeconds(settings),
    starts: groupOrder(settings).flatMap((member) => phaseOf[member] ?? []),
  };
}

/** Boundaries in the order of the group. */
export function phases(takeover: Takeover, settings: Settings): PhaseMarker[] {
  const on = takeover.to;
  const cluster = clusterOf(settings);
  const mount = mountOf(settings);
  const endOf = (name: PhaseName): string | undefined => {
    if (hasPortblock(settings) && name === cluster.starts.at(-1)) return 'unblock';
    return name === 'serve' ? 'nfsserver' : undefined;
  };
  const reconnect = phase('reconnect', {
    governedBy: hasPortblock(settings) ? resetByServer : reconnectGovernedBy(mount),
  });
  return [
    ...takeoverBegins(takeover, settings, cluster),
    phase('promote', { on }),
    ...cluster.starts.map((name) => {
      const resource = endOf(name);
      return phase(name, {
        on,
        ...(resource === undefined ? {} : { ends: [['resource-started', resource]] }),
      });
    }),
    ...(mount.state === undefined ? [reconnect] : backWithGrace(on, mount.state, reconnect)),
  ];
}

/** An upper bound that a healthy cluster keeps, term by term. */
export function budget(takeover: Takeover, settings: Settings): Budget {
  const served = awayTerms(takeover, settings, clusterOf(settings));
  return budgetOf([...served, ...nfsClientTerms(sum(served), mountOf(settings), takeover.cause)]);
}

function mountOf(settings: Settings): NfsMount {
  return {
    options: textSetting(settings, 'nfs.mountOptions'),
    state: nfsVersion(settings) === '3' ? undefined : nfs4State,
  };
}

export function timing(takeover: Takeover, settings: Settings): Timing {
  return {
    timers: takeoverTimers(takeover, settings, clusterOf(settings)),
    clients: nfsClientTiming(mountOf(settings), takeover.cause),
    settings: ['token'],
  };
}

/** How long to wait before a scenario gives a takeover up; never a pass mark. */
export function patience(settings: Settings): Patience {
  const rate = numberSetting(settings, 'drbd.resyncRate');
  return patienceFor({
    lostSeconds: budget({ cause: 'node-lost', from: '', to: '', emulated: true }, settings).seconds,
    plannedSeconds: budget({ cause: 'planned', from: '', to: '', emulated: true }, settings).seconds,
    // A transition that waits for the delayed first monitors goes before.
    joinSeconds:
      detectionMs(settings) / 1000 +
      numberSetting(settings, 'drbd.monitorDelay') +
      numberSetting(settings, 'nfsserver.monitorDelay'),
    resyncSeconds: numberSetting(settings, 'drbd.size') / (rate === 0 ? ownResyncMib : rate),
  });
}
