import { expect } from 'chai';
import { resourcesOf } from '../../../../lab/own-cluster/resources.ts';
import { valueOf } from '../../../../lab/own-cluster/source.ts';
import { designOf } from '../../../../provisioners/twin/design.ts';
import { volumeGroupsOf } from '../../../../provisioners/twin/storage/lvm/volume-groups.ts';
import { unitOf } from '../../../../provisioners/twin/machines/own-scripts.ts';
import * as real from '../../../../provisioners/twin/basics/real-agents.ts';
import { implementationOf } from '../../../../provisioners/twin/layout/iscsi-implementation.ts';
import { filesOf } from '../../../own-clusters/files.ts';
import { coveringClusters, usualInterfaces } from '../../../twins/clusters.ts';
import { storedTools } from '../../audit/stored-tools.ts';
import { plannedTwin } from './planned-twin.ts';
import { twinServices } from '../../../../provisioners/twin/services/twin-services.ts';

const programs = twinServices.flatMap((service) => Object.values(service.programs));

const claimed = [
  ...programs.flatMap(({ ocfAgent }) => ocfAgent ?? []),
  ...real.ocfAgents,
  ...real.selfContained.agents.map(
    (type) => `ocf:${type === 'Stateful' ? 'pacemaker' : 'heartbeat'}:${type}`,
  ),
  ...Object.values(real.sbdAgents),
  real.watchdogAgent,
  ...real.heartbeatScripts.map((type) => `heartbeat:${type}`),
  ...[...programs.flatMap(({ unit }) => unit ?? []), ...real.selfContained.units].map(
    (unit) => `unit ${unit}`,
  ),
  ...real.fileSystemTypes.map((type) => `Filesystem ${type}`),
  ...real.iscsiImplementations.flatMap((each) => [`iSCSITarget ${each}`, `iSCSILogicalUnit ${each}`]),
  ...real.volumeAccessModes.map((mode) => `LVM-activate ${mode}`),
  ...['LVM plain', 'LVM tagging'],
  ...usualInterfaces.map((nic) => `interface ${nic}`),
];

/** Returns the agents in a CIB, e.g. ocf:heartbeat:IPaddr2. */
function agentsIn(xml: string): string[] {
  return (xml.match(/<primitive [^>]*/g) ?? []).map((tag) =>
    ['class', 'provider', 'type']
      .flatMap((name) => new RegExp(` ${name}="([^"]+)"`).exec(tag)?.[1] ?? [])
      .join(':'),
  );
}

describe('the clusters of npm run test:twins', function () {
  const tools = storedTools(this, 'twin-agents');

  async function coveredBy(name: string): Promise<string[]> {
    const { cluster, options, file } = await plannedTwin(tools, filesOf(name));
    const design = designOf(cluster, options, {}, () => undefined);
    const { configuration, manager, networks } = design;
    const withoutOcfAgent = resourcesOf(configuration).filter(({ agent }) => !agent.startsWith('ocf:'));
    return [
      ...agentsIn(file(manager.preferred.node, 'lab-cib.xml')),
      ...withoutOcfAgent.flatMap((each) => [each.agent, `unit ${unitOf(design, each) ?? each.type}`]),
      ...resourcesOf(configuration, 'filesystem').map(
        ({ params }) => `Filesystem ${valueOf(params, 'fstype') ?? ''}`,
      ),
      ...resourcesOf(configuration, 'target', 'lun').map(
        (each) => `${each.type} ${implementationOf(configuration, each)}`,
      ),
      ...volumeGroupsOf(design).map(({ resource, access }) => `${resource.type} ${access}`),
      ...networks.all.map(({ nic }) => `interface ${nic}`),
    ];
  }

  it('cover everything that twins run for real, and each of them is needed', async () => {
    const covered = await Promise.all(coveringClusters.map(coveredBy));
    const missingFrom = (lists: string[][]): string[] =>
      claimed.filter((each) => !lists.flat().includes(each));
    expect(missingFrom(covered)).to.deep.equal([]);
    for (const [n, name] of coveringClusters.entries())
      expect(missingFrom(covered.toSpliced(n, 1)), `without ${name}`).not.to.deep.equal([]);
  });
});
