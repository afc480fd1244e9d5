import { addressOf, clientsOf, prefixOf, serversOf, type Nic, type Node } from '../../machines/topology.ts';
import { dialects } from '../dialects.ts';
import { block, rubyString } from '../ruby.ts';
import { netmaskOf, nicsInOrder } from '../machine.ts';
import { machineName, networkName } from '../names.ts';
import type { VagrantfileRequest } from '../request.ts';
import { numberingSchemeOf } from './variables.ts';

/** Returns the definitions of all machines, inside `Vagrant.configure`. */
export function machineDefinitions(request: VagrantfileRequest): string[] {
  const { topology, provider, lab } = request;
  // If the clients are numbered regularly (sv01 at .11, sv02 at .12), a Ruby loop defines them. Otherwise
  // each is written out.
  const scheme = numberingSchemeOf(topology);
  const { rubyVarName, devices } = dialects[provider];
  const nicOf = (node: Node, nic: Nic): string => {
    const address = nic.address ?? node.bonds?.find(({ slaves }) => slaves.includes(nic.name))?.address;
    const args = [
      rubyString(networkName(lab, nic.network)),
      ...(address === undefined ? [] : [`ip: ${ipOf(node, address)}`]),
      ...(address === undefined || prefixOf(address) === 24
        ? []
        : [`netmask: "${netmaskOf(prefixOf(address))}"`]),
      ...(nic.address === undefined ? ['auto_config: false'] : []),
    ];
    return `machine.nic ${args.join(', ')}`;
  };
  const ipOf = ({ role }: Node, address: string): string => {
    const ip = rubyString(addressOf(address));
    if (scheme === undefined) return ip;
    if (role === 'client') return 'cluster.client_addresses[machine.name]';
    return ip.replace(`"${scheme.network}.`, '"#{cluster[:network]}.');
  };
  const definition = (node: Node, name: string): string[] => {
    const lines = [
      ...(provider === 'virtualbox'
        ? [`vb.name = ${rubyString(machineName(lab, '')).slice(0, -1)}#{machine.name}"`]
        : []),
      ...devices(request, node, 'machine.name'),
    ];
    return block(`cluster.machine(${name}) do |machine|`, [
      ...nicsInOrder(node).map((nic) => nicOf(node, nic)),
      ...(lines.length === 0 ? [] : block(`machine.vm.provider "${provider}" do |${rubyVarName}|`, lines)),
    ]);
  };
  const clients = clientsOf(topology);
  return [
    '# Vagrant halts machines in reverse order, so the clients unmount while the servers still run.',
    ...serversOf(topology).flatMap((node, i) => definition(node, `cluster.servers[${i}]`)),
    ...(scheme === undefined
      ? clients.flatMap((node, i) => definition(node, `cluster.clients[${i}]`))
      : block(
          'cluster.clients.each do |name|',
          clients.slice(0, 1).flatMap((node) => definition(node, 'name')),
        )),
  ];
}
