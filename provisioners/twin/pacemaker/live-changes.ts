import type { Cib } from '../../../lab/own-cluster/model/cib.ts';
import { childrenOf, xmlOf } from '../../../lab/util/xml/element.ts';
import { checkCommand, reloadCommand } from '../../../lab/software/corosync/reload.ts';
import { furtherTokenMsOf } from '../../../lab/software/corosync/timers.ts';
import type { LiveSettings, Settings } from '../../../lab/stack.ts';
import type { PlanStep } from '../../../lab/stack/plans/plan.ts';
import { file, run, wait } from '../../parts/guest/steps.ts';
import { idleCommand } from '../../parts/pacemaker/pacemaker-steps.ts';
import { behaviourPath } from '../fencing/power-switch.ts';
import type { Layout } from '../layout/layout.ts';
import type { Server } from '../layout/servers.ts';
import { cibOf } from './cib.ts';
import { loadCibSteps } from './load-cib.ts';
import { linkOptionsOf } from '../../../lab/own-cluster/formats/corosync/links.ts';
import { corosyncConfOf, corosyncValuesOf, usesOwnConf } from './corosync.ts';
import { behaviourFile } from './fence-devices.ts';

/** These settings restart no service, and cannot decide whether the cluster starts. */
const ofCorosync = /^(?:token|consensus)$/;
const ofPowerSwitch = /^fence\.(?:act|answer)Seconds$/;
const ofPacemaker =
  /\.pcmk_delay_(?:base|max)$|^property\.(?:priority-fencing-delay|stonith-timeout)$|\.(?:stop|demote)\.timeout$|\.monitor[\w-]*\.interval$/;

/** Describes how a running twin with Pacemaker takes over new timers. */
export function livePacemaker(layout: Layout, cib: Cib, preferred: Server): LiveSettings {
  const first = [preferred.node];
  const cibSteps = (settings: Settings): PlanStep[] => {
    const configuration = cibOf(layout, cib, preferred, settings);
    // Leave the constraints alone, because these include the one that chose the first server.
    for (const constraints of childrenOf(configuration, 'constraints')) constraints.children = [];
    return [
      ...loadCibSteps(layout, first, xmlOf(configuration), '--modify'),
      wait(first, 'Pacemaker to be idle', idleCommand, { usualMs: 5000 }),
    ];
  };
  return {
    accepts: (name) => [ofCorosync, ofPowerSwitch, ofPacemaker].some((names) => names.test(name)),
    steps: (settings, changed) => {
      const hasChanged = (names: RegExp): boolean => changed.some((name) => names.test(name));
      return [
        ...(hasChanged(ofPowerSwitch)
          ? [file(layout.nodes, behaviourPath, behaviourFile(layout, settings))]
          : []),
        ...(hasChanged(ofCorosync) ? corosyncSteps(layout, first, settings) : []),
        ...(hasChanged(ofPacemaker) ? cibSteps(settings) : []),
      ];
    },
  };
}

function corosyncSteps(layout: Layout, first: readonly string[], settings: Settings): PlanStep[] {
  return [
    ...layout.servers.map((server) =>
      file([server.node], '/etc/corosync/corosync.conf', corosyncConfOf(layout, server, settings)),
    ),
    run(first, 'Let Corosync read its configuration again', [reloadCommand]),
    ...layout.servers.map((server) => {
      const { node, configuration } = server;
      const own = corosyncValuesOf(server, settings);
      const check = checkCommand(own, {
        furtherTokenMs: furtherTokenMsOf(layout.servers.length, own),
        links: usesOwnConf(layout) ? linkOptionsOf(configuration) : [{}],
      });
      return wait([node], 'Corosync to use the new timers', check, { timeoutMs: 30_000 });
    }),
  ];
}
