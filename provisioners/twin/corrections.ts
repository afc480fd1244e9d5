import { managerOf, resourcesOf } from '../../lab/own-cluster/resources.ts';
import type { PlanStep } from '../../lab/stack/plans/plan.ts';
import type { Setting, Settings } from '../../lab/stack.ts';
import { allEditions, oneOf } from '../parts/guest/setting-values.ts';
import { run } from '../parts/guest/steps.ts';
import { fencePeerStep } from '../parts/pacemaker/pacemaker-steps.ts';
import { portblockStep } from '../parts/pacemaker/portblock-agent.ts';
import type { Layout } from './layout.ts';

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

export function correctionSteps(
  { configuration, nodes, system, mainFile, addCaveat }: Layout,
  settings: Settings,
): PlanStep[] {
  const placeOf = (type: string) => resourcesOf(configuration).find((each) => each.type === type)?.at;
  const nfsnotify = placeOf('nfsnotify');
  if (nfsnotify !== undefined)
    addCaveat(
      nfsnotify,
      "Debian's nfsnotify does not notify clients, so the twin may lose NFSv3 locks that your cluster would keep.",
    );
  if (!correctsAgents(settings)) return [];
  const hint = `If your servers run Debian ${system.release}, use --set agents=packaged to keep the bug.`;
  if (managerOf(configuration) === 'heartbeat')
    addCaveat(mainFile, `heartbeat's unit and scripts are corrected, so that it can restart itself. ${hint}`);
  const correct = (type: string, caveat: string, steps: PlanStep[]): PlanStep[] => {
    const at = placeOf(type);
    if (at === undefined) return [];
    addCaveat(at, `${caveat} ${hint}`);
    return steps;
  };
  const fencePeer =
    'crm-fence-peer.sh is corrected, so that it does not wait 90 s for a peer that was fenced.';
  return [
    ...(system.release === 12 ? [] : correct('drbd', fencePeer, [fencePeerStep(nodes)])),
    ...correct('portblock', 'portblock is corrected, so that it finds its own iptables rule.', [
      portblockStep(nodes),
      run(nodes, 'Replace the packaged portblock agent', [
        'cd /usr/lib/ocf/resource.d',
        'cp lab/portblock heartbeat/',
      ]),
    ]),
    ...correct('iSCSITarget', "iSCSITarget is corrected, so that LIO listens even if 'portals' is not set.", [
      run(nodes, 'Let the agent create the default portal', [
        "sed -i 's/if \\[ $portal != ${OCF_RESKEY_portals_default} \\] ;/if true;/' /usr/lib/ocf/resource.d/heartbeat/iSCSITarget",
      ]),
    ]),
    ...correct(
      'nfsserver',
      'nfsserver uses systemd instead of the init script, which does not stop nfsdcld.',
      [run(nodes, 'Let the agent control NFS through systemd', ['chmod 644 /etc/init.d/nfs-kernel-server'])],
    ),
  ];
}
