// Finds a service address that the files also give to a machine.
import type { Configuration } from '../cluster.ts';
import { hostEntriesOf } from '../formats/hosts/read.ts';
import { wordsOf } from '../model/heartbeat.ts';
import { unicastServers } from '../model/keepalived.ts';
import { clusterMembersOf, membersOn, ringAddresses, shortName } from '../nodes.ts';
import { hasPlaceholder } from '../placeholders.ts';
import { resourcesOf } from '../resources.ts';
import { valueOf } from '../source.ts';
import { finding, type Rule } from './finding.ts';
import { configuredPriority, ownerPriority } from './vrrp/tracking.ts';

interface Holder {
  address: string;
  name: string;
}

export const addressInUse: Rule = (configuration, _answers, { configurations }) => {
  // In VRRP, the server with the priority 255 may own the virtual address.
  const instances = configurations.flatMap(({ keepalived }) => keepalived?.instances ?? []);
  const owned = instances
    .filter((each) => configuredPriority(each) === ownerPriority)
    .flatMap(({ resources }) => resources.map(({ params }) => valueOf(params, 'ip')));
  const holders = configurations.flatMap(holdersIn);
  return resourcesOf(configuration, 'address').flatMap(({ params, at }) => {
    const ip = valueOf(params, 'ip') ?? '';
    const holder = holders.find(({ address }) => address === ip);
    if (holder === undefined || ip === '' || hasPlaceholder(ip) || owned.includes(ip)) return [];
    return finding('address-in-use', 'serious', at, {
      message: `The service address ${ip} is also the address of ${holder.name}.`,
      consequence:
        'Two machines answer at that address, or the cluster takes it from its owner when the service stops there.',
      remedy:
        'Give the service an unused address. Plan a downtime with access to the consoles, because stopping the service can remove the address from a server.',
    });
  });
};

function holdersIn(configuration: Configuration): Holder[] {
  const { drbd, haCf, keepalived } = configuration;
  const members = clusterMembersOf(configuration);
  // The address of a floating or stacked replica is meant to move.
  const replicas = (drbd?.resources ?? []).flatMap(({ hosts }) =>
    hosts.filter((host) => host.name !== '' && membersOn(members, host, hosts).length > 0),
  );
  const inHostsFile = hostEntriesOf(configuration).flatMap(({ address, names }) =>
    members
      .filter(({ name }) => names.map(shortName).includes(shortName(name)))
      .map(({ name }) => ({ address, name })),
  );
  const peers = [...wordsOf(haCf, 'ucast'), ...unicastServers(keepalived)].map(({ value }) => value);
  return [
    ...members.flatMap(({ name, addresses }) => addresses.map((address) => ({ address, name }))),
    ...replicas,
    ...inHostsFile,
    ...[...ringAddresses(configuration), ...peers].map((address) => ({ address, name: 'a server' })),
    ...resourcesOf(configuration, 'fence').map(({ id, params }) => ({
      address: valueOf(params, 'ip', 'ipaddr') ?? '',
      name: `the fence device ${id}`,
    })),
  ];
}
