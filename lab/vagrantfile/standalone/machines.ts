import { addressOf, clientsOf, prefixOf, serversOf } from '../../machines/topology.ts';
import type { Nic, Node } from '../../machines/topology.ts';
import { dialects } from '../dialects.ts';
import { block } from '../lines.ts';
import { netmaskOf, nicsInOrder } from '../machine.ts';
import { machineName, networkName } from '../names.ts';
import type { VagrantfileRequest } from '../request.ts';
import { rubyString, rubyStrings } from '../ruby.ts';
import { schemeOf } from './variables.ts';

/** Returns the Ruby constants SERVERS and CLIENTS, and the values for the scripts that follow from them. */
export function machineNames({ topology }: VagrantfileRequest): string[] {
  const list = (nodes: readonly Node[]): string => rubyStrings(nodes.map(({ name }) => name));
  if (schemeOf(topology) === undefined)
    return [`SERVERS = ${list(serversOf(topology))}`, `CLIENTS = ${list(clientsOf(topology))}`];
  return [
    'NETWORK = VALUES["network"]',
    'SERVERS = VALUES["servers"].split(",")',
    'ADDRESSES = (1..9).to_h { |n| ["#{VALUES["client_prefix"]}0#{n}", "#{NETWORK}.1#{n}"] }',
    'CLIENTS = ADDRESSES.keys.first(VALUES["clients"].to_i) | (ADDRESSES.keys & CREATED)',
    'abort "two machines have the same name\\nhint: change LAB_SERVERS" if (SERVERS + ADDRESSES.keys).uniq!',
    'VALUES["server1"], VALUES["server2"] = SERVERS',
    `VALUES["client_hosts"] = ADDRESSES.map { |name, ip| "#{ip} #{name}.${inRubyString(topology.domain)} #{name}" }.join("\\n")`,
  ];
}

/** Returns the definitions of all machines, inside `Vagrant.configure`. */
export function machineDefinitions(request: VagrantfileRequest): string[] {
  const { topology, provider, lab } = request;
  const scheme = schemeOf(topology);
  const { receiver, devices, networkOptions } = dialects[provider];
  const [client] = clientsOf(topology);
  const networkOf = (nic: Nic | undefined): string => rubyString(networkName(lab, nic?.network ?? ''));
  const nicOf = (node: Node, nic: Nic): string => {
    const address = nic.address ?? node.bonds?.find(({ slaves }) => slaves.includes(nic.name))?.address;
    const options = [
      ...(address === undefined ? [] : [`ip: ${withNetwork(addressOf(address), request)}`]),
      ...(address === undefined || prefixOf(address) === 24
        ? []
        : [`netmask: "${netmaskOf(prefixOf(address))}"`]),
      ...(nic.address === undefined ? ['auto_config: false'] : []),
    ];
    return `[${networkOf(nic)}, { ${options.join(', ')} }]`;
  };
  const definition = (node: Node, name: string): string[] => {
    const call = `define.(${[name, ...nicsInOrder(node).map((nic) => nicOf(node, nic))].join(', ')})`;
    const own = devices(request, node, name);
    return own.length === 0 ? [call] : block(`${call} do |${receiver}|`, own);
  };
  const name = `vb.name = "${inRubyString(machineName(lab, ''))}#{name}"; `;
  return [
    ...block('define = lambda do |name, *nics, &devices|', [
      ...block('config.vm.define name do |node|', [
        '# Vagrant would set the name and the addresses at every boot, and remove the service address with that.',
        'node.vm.hostname = name unless READY.include?(name)',
        ...block('nics.each do |network, nic|', [
          `shared = VALUES["host_access"] == "on" && network == ${networkOf(client?.nics[0])}`,
          `wiring = ${networkOptions}`,
          'node.vm.network "private_network", auto_config: !READY.include?(name), **nic, **wiring',
        ]),
        `node.vm.provider("${provider}") { |${receiver}| ${provider === 'virtualbox' ? name : ''}devices&.(${receiver}) }`,
      ]),
    ]),
    '# Vagrant halts machines in reverse order, so the clients unmount while the servers still run.',
    ...serversOf(topology).flatMap((node, i) => definition(node, `SERVERS[${i}]`)),
    ...(scheme === undefined
      ? clientsOf(topology).flatMap((node, i) => definition(node, `CLIENTS[${i}]`))
      : [`CLIENTS.each { |name| define.(name, [${networkOf(client?.nics[0])}, { ip: ADDRESSES[name] }]) }`]),
  ];
}

/** Returns a Ruby string in which addresses follow the variable `network`. */
export function withNetwork(text: string, { topology }: VagrantfileRequest): string {
  const scheme = schemeOf(topology);
  return scheme === undefined
    ? rubyString(text)
    : rubyString(text).replaceAll(`${scheme.network}.`, '#{NETWORK}.');
}

function inRubyString(text: string): string {
  return rubyString(text).slice(1, -1);
}
