import { managerOf, resourcesOf } from '../../lab/own-cluster/resources.ts';
import type { PlanStep } from '../../lab/stack/plans/plan.ts';
import type { Setting, Settings } from '../../lab/stack.ts';
import { checkEdit } from '../parts/guest/check-edit.ts';
import { allEditions, oneOf } from '../parts/guest/setting-values.ts';
import { run } from '../parts/guest/steps.ts';
import { fencePeerStep } from '../parts/pacemaker/pacemaker-steps.ts';
import { portblockStep } from '../parts/pacemaker/portblock-agent.ts';
import type { Layout } from './layout.ts';
import { implementationOf } from './services/iscsi-implementation.ts';

export const agentsSetting: Setting = {
  name: 'agents',
  description:
    "Which agents and units the twin runs. corrected: Debian's, with fixes for known bugs that other systems do not have. packaged: Debian's, unchanged.",
  defaults: allEditions('corrected'),
  schema: oneOf('corrected', 'packaged'),
};

export function correctsAgents(settings: Settings): boolean {
  return settings['agents'] === 'corrected';
}

/** A fix for a bug in one of Debian's agents. */
interface Correction {
  /** The type of the resources that need it. */
  type: string;
  /** For an iSCSI target: the implementation that needs it. */
  implementation?: string;
  /** The release of Debian that has the bug; absent if both have it. */
  release?: 12 | 13;
  caveat: string;
  steps: (nodes: readonly string[]) => PlanStep[];
}

const agents = '/usr/lib/ocf/resource.d';
const iscsiTarget = `${agents}/heartbeat/iSCSITarget`;
const packagedHint = 'use --set agents=packaged to run the agents unchanged';

const corrections: readonly Correction[] = [
  {
    type: 'drbd',
    release: 13,
    caveat: 'crm-fence-peer.sh is corrected, so that it does not wait 90 s for a peer that was fenced.',
    steps: (nodes) => [fencePeerStep(nodes, packagedHint)],
  },
  {
    type: 'portblock',
    release: 12,
    caveat: 'portblock is corrected, so that it finds its own iptables rule.',
    steps: (nodes) => [
      portblockStep(nodes, packagedHint),
      run(nodes, 'Replace the packaged portblock agent', [`cd ${agents}`, 'cp lab/portblock heartbeat/']),
    ],
  },
  {
    type: 'iSCSITarget',
    implementation: 'lio-t',
    caveat: "iSCSITarget is corrected, so that LIO listens even if 'portals' is not set.",
    steps: (nodes) => [
      run(nodes, 'Let the agent create the default portal', [
        `sed -i 's/if \\[ $portal != \${OCF_RESKEY_portals_default} \\] ;/if true;/' ${iscsiTarget}`,
        checkEdit(iscsiTarget, ['if true; then'], packagedHint),
      ]),
    ],
  },
  {
    type: 'iSCSITarget',
    implementation: 'tgt',
    caveat:
      "iSCSITarget is corrected, so that tgt admits initiators even if 'allowed_initiators' is not set.",
    steps: (nodes) => [
      run(nodes, 'Let the agent admit all initiators by default', [
        `sed -i 's/allowed_initiators=ALL}/allowed_initiators:-ALL}/' ${iscsiTarget}`,
        checkEdit(iscsiTarget, ['allowed_initiators:-ALL}'], packagedHint),
      ]),
    ],
  },
  {
    type: 'nfsserver',
    caveat: 'nfsserver uses systemd instead of the init script, which does not stop nfsdcld.',
    steps: (nodes) => [
      run(nodes, 'Let the agent control NFS through systemd', ['chmod 644 /etc/init.d/nfs-kernel-server']),
    ],
  },
];

export function correctionSteps(layout: Layout, settings: Settings): PlanStep[] {
  const { configuration, nodes, system, mainFile, addCaveat } = layout;
  const resources = resourcesOf(configuration);
  const nfsnotify = resources.find(({ type }) => type === 'nfsnotify');
  if (nfsnotify !== undefined)
    addCaveat(
      nfsnotify.at,
      "Debian's nfsnotify does not notify clients, so the twin may lose NFSv3 locks that your cluster would keep.",
    );
  if (!correctsAgents(settings)) return [];
  const hint = `If your servers run Debian ${system.release}, use --set agents=packaged to keep the bug.`;
  if (managerOf(configuration) === 'heartbeat')
    addCaveat(mainFile, `heartbeat's unit and scripts are corrected, so that it can restart itself. ${hint}`);
  return corrections.flatMap(({ type, implementation, release = system.release, caveat, steps }) => {
    const resource = resources
      .filter((each) => each.type === type)
      .find(
        (each) => implementation === undefined || implementationOf(configuration, each) === implementation,
      );
    if (resource === undefined || release !== system.release) return [];
    addCaveat(resource.at, `${caveat} ${hint}`);
    return steps(nodes);
  });
}
