import { UsageError } from '../util/errors.ts';
import type { Fault, FaultContext } from '../fault.ts';
import { guestNicName, linkOf, providerNicName } from '../machines/topology.ts';
import { untilCarrier, untilSilent, untilNoAnswer } from './parts/node-polling.ts';
import type { ProofTimeLimit } from './parts/power-fault.ts';

/**
 * A NIC loses its link: the guest loses carrier, and no frame passes. If the NIC is in a bond, every cable of
 * the bond is cut; otherwise the bond would fail over to another one.
 * @param nic its name inside the node
 */
export function linkCut(nic: string, { provenWithinMs = 30_000 }: ProofTimeLimit = {}): Fault {
  const setLink = async (context: FaultContext, state: 'up' | 'down'): Promise<void> => {
    for (const each of cablesOf(context, nic)) await context.lab.link(context.node, each, state);
  };
  return {
    name: 'link-cut',
    title: `loss of link on ${nic}`,
    effects: { link: 'unplugged', blocksClients: true, silences: true },
    needs: ['link'],

    inject: (context) => setLink(context, 'down'),

    proven: async (context) => {
      const cables = cablesOf(context, nic);
      // Vagrant's own NIC carries lab's commands.
      if (cables.includes('eth0')) return { proof: [await untilNoAnswer(context, provenWithinMs)] };
      for (const each of cables) await untilCarrier(context, each, false, provenWithinMs);
      const names = cables.map((each) => guestNicName(context.lab.topology, context.node, each));
      const where = `${names.join(', ')} of ${context.node}`;
      const carrier = `${where} ${cables.length === 1 ? 'has' : 'have'} no carrier`;
      const network = networkOf(context, nic);
      // Skip the silence check if the node never sent a frame on this network, because it would prove
      // nothing.
      if ((await context.lab.network.lastFrameFromMs(context.node, network)) === null)
        return { proof: [carrier] };
      const { sentence } = await untilSilent(context, provenWithinMs, { network, where });
      return { proof: [carrier, sentence] };
    },

    heal: (context) => setLink(context, 'up'),

    healed: async (context) => {
      for (const each of cablesOf(context, nic)) await untilCarrier(context, each, true);
    },
  };
}

function cablesOf({ lab, node }: FaultContext, nic: string): readonly string[] {
  const found = lab.topology.nodes.find(({ name }) => name === node);
  return found === undefined ? [nic] : linkOf(found, providerNicName(lab.topology, node, nic));
}

function networkOf({ lab, node }: FaultContext, nic: string): string {
  const nics = lab.topology.nodes.find(({ name }) => name === node)?.nics ?? [];
  const found = nics.find(({ name }) => name === providerNicName(lab.topology, node, nic));
  if (found === undefined)
    throw new UsageError(
      `${node} has no NIC ${nic}`,
      `choose one of ${nics.map(({ name, guestName = name }) => guestName).join(', ')}`,
    );
  return found.network;
}
