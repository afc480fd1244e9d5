import { dirname } from 'node:path/posix';
import { wordsOf } from '../../../lab/own-cluster/model/heartbeat.ts';
import { packagedBugs } from '../../../lab/own-cluster/packaged-bugs.ts';
import { kindOf, resourcesOf } from '../../../lab/own-cluster/resources.ts';
import { sourcesOf } from '../../../lab/own-cluster/source.ts';
import type { PlanStep } from '../../../lab/stack/plans/plan.ts';
import type { Secrets, Settings } from '../../../lab/stack.ts';
import { guestProgram } from '../../../lab/util/programs/guest-program.ts';
import { shellQuote } from '../../../lab/util/programs/shell-quote.ts';
import { file, run } from '../../parts/guest/steps.ts';
import {
  authKeysStep,
  startClusterSteps,
  startHeartbeatStep,
} from '../../parts/heartbeat/heartbeat-steps.ts';
import { dopdSteps } from '../../parts/heartbeat/safeguards.ts';
import { correctsAgents } from '../machines/corrections.ts';
import { NoTwinError } from '../basics/input.ts';
import type { Layout } from '../layout/layout.ts';
import { unitOf, reportIfReplaced } from '../machines/own-scripts.ts';
import { heartbeatScripts } from '../basics/real-agents.ts';
import { fencingSteps } from './fence-device.ts';
import { haCfOf } from './ha-cf.ts';
import { scriptErrorsStep } from './script-errors.ts';
import { programOf } from '../basics/known-service.ts';
import { nfsResourceScript } from '../../../lab/software/nfs/resource-script.ts';
import { runsUnchanged } from '../layout/provided-scripts.ts';

const program = (name: string, values?: Record<string, string>): string =>
  guestProgram(new URL(name, import.meta.url), values);

export function heartbeatSteps(layout: Layout, settings: Settings, secrets: Secrets): PlanStep[] {
  const { servers, nodes } = layout;
  const { haCf } = layout.configuration;
  return [
    ...servers.flatMap((server) => [
      file([server.node], '/etc/ha.d/ha.cf', haCfOf(layout, server)),
      file(
        [server.node],
        '/etc/ha.d/haresources',
        `${sourcesOf(server.configuration, 'haresources')[0]?.text.trimEnd() ?? ''}\n`,
      ),
    ]),
    authKeysStep(nodes, secrets),
    run(nodes, 'Provide the paths that other systems have', [
      'mkdir -p /usr/lib64/heartbeat',
      'for folder in lib lib64; do for name in ipfail dopd drbd-peer-outdater; do ln -sf /usr/libexec/heartbeat/$name /usr/$folder/heartbeat/; done; done',
      ...wordsOf(haCf, 'logfile', 'debugfile').map(({ value }) => `mkdir -p ${shellQuote(dirname(value))}`),
      ...wordsOf(haCf, 'watchdog').map(
        () => 'modprobe softdog; echo "modprobe softdog" >>/usr/local/lib/lab/disks.sh',
      ),
    ]),
    scriptErrorsStep(nodes),
    ...dopdSteps(nodes, {
      'heartbeat.dopd': wordsOf(haCf, 'respawn').some(({ value }) => value.endsWith('/dopd')),
    }),
    ...fencingSteps(layout, settings),
    ...scriptSteps(layout, settings),
    ...(correctsAgents(settings, packagedBugs.heartbeatUnit)
      ? startClusterSteps(nodes)
      : [startHeartbeatStep(nodes)]),
  ];
}

function scriptSteps(layout: Layout, settings: Settings): PlanStep[] {
  return resourcesOf(layout.configuration).flatMap((resource) => {
    const { type } = resource;
    const unit = unitOf(layout, resource);
    const hasScript = heartbeatScripts.includes(type) || runsUnchanged(layout, resource);
    if (!hasScript && unit === undefined && kindOf(resource) !== 'other')
      throw new NoTwinError(
        resource.at,
        `twins have no script ${type} for heartbeat`,
        'add yours to the files as etc/ha.d/resource.d/<name>, and list the resource in twin.keep in lab.yaml',
      );
    const script = (text: string): PlanStep =>
      file(layout.nodes, `/etc/ha.d/resource.d/${type}`, text, { mode: 0o755 });
    const hasInitScript = programOf(layout, resource)?.initScript === type;
    const bug = kindOf(resource) === 'nfs' ? packagedBugs.nfsScript : undefined;
    if ((hasInitScript && !correctsAgents(settings, bug)) || !reportIfReplaced(layout, resource)) return [];
    if (unit === undefined) return script(program('idle-resource.sh'));
    return script(kindOf(resource) === 'nfs' ? nfsResourceScript() : program('unit-resource.sh', { unit }));
  });
}
