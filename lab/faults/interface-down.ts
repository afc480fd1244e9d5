import type { Fault, FaultContext, FaultTimeLimits } from '../fault.ts';
import { guestNicName, providerNicName } from '../machines/topology.ts';
import { shellQuote } from '../util/programs/shell-quote.ts';
import { guestFault } from './parts/guest-fault.ts';
import { faultFolder } from './parts/reversible-command.ts';

/**
 * A network interface is taken down inside the node with `ip link set down`. It keeps its IPv4 addresses, so a
 * cluster that only monitors its service address notices nothing. Healing brings back the routes, which the kernel
 * deletes.
 */
export function interfaceDown(nic: string, limits?: FaultTimeLimits): Fault {
  const byNode = new Map<string, Fault>();
  const faultFor = ({ lab: { topology }, node }: FaultContext): Fault => {
    const bond = topology.nodes
      .find(({ name }) => name === node)
      ?.bonds?.find(({ slaves }) => slaves.includes(nic));
    // `nic` may be the provider's name for the card or the guest's. If the card is in a bond, the whole bond
    // goes down.
    const nameInGuest = bond?.name ?? guestNicName(topology, node, providerNicName(topology, node, nic));
    return byNode.getOrInsertComputed(node, () => faultForInterface(nameInGuest, limits));
  };
  return {
    ...faultForInterface(nic, limits),
    inject: (context) => faultFor(context).inject(context),
    proven: (context) => faultFor(context).proven(context),
    heal: (context) => faultFor(context).heal(context),
    ended: async (context) => await faultFor(context).ended?.(context),
    healed: (context) => faultFor(context).healed(context),
  };
}

function faultForInterface(name: string, limits: FaultTimeLimits | undefined): Fault {
  const id = `interface-down-${name}`;
  const device = shellQuote(name);
  const restoreFile = shellQuote(`${faultFolder}/${id}.batch`);
  const command = `[ -n "$(ip -o link show up dev ${device})" ] && echo up || echo down`;
  return guestFault(
    {
      name: 'interface-down',
      title: `${name} taken down`,
      effects: { link: 'down', blocksClients: true, silences: true },
      id,
      inject: [
        `ip -4 route show dev ${device} proto boot | awk -v device=${device} '{ print "route replace", $0, "dev", device }' > ${restoreFile}`,
        `ip link set ${device} down`,
      ].join('\n'),
      heal: `[ ! -e ${restoreFile} ] || { ip link set ${device} up && ip -batch ${restoreFile} && rm -f ${restoreFile}; }`,
      proven: { until: `${name} to be down`, command, accepts: (output) => output === 'down' },
      proof: () => `${name} is down`,
      healed: { until: `${name} to be up`, command, accepts: (output) => output === 'up' },
    },
    limits,
  );
}
