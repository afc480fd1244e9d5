import { basename } from 'node:path/posix';
import { guestNicName } from '../../machines/topology.ts';
import type { Lab } from '../../provider.ts';
import { messageOf } from '../../util/errors.ts';
import { faultFolder, lastingFaultFolder } from './reversible-command.ts';
import type { ActiveRule } from '../../machines/fabric/network.ts';

type Finding = Record<'found' | 'problem', string>;

/** Returns a finding for each active fault, and for each node or network that cannot be checked. */
export async function activeFaults(lab: Lab, signal: AbortSignal): Promise<Finding[]> {
  const finding = (found: string, label = ''): Finding => ({ found, problem: label + found });
  const unhealed = (faults: string[]): Finding[] => faults.map((each) => finding(each, 'not healed: '));
  const unchecked = (place: string) => (error: unknown) => [
    finding(`${place} could not be checked: ${messageOf(error)}`),
  ];
  const found = await Promise.all([
    lab.network.rules().then((rules) => unhealed(rules.map(ruleInWords)), unchecked('the network')),
    ...lab.topology.nodes.map(({ name }) => faultsOn(lab, name, signal).then(unhealed, unchecked(name))),
  ]);
  signal.throwIfAborted();
  return found.flat();
}

async function faultsOn(lab: Lab, node: string, signal: AbortSignal): Promise<string[]> {
  const state = await lab.powerState(node);
  if (state !== 'running') return [`${node} is ${state}`];
  const { stdout } = await lab
    .machine(node)
    .exec(`ls ${lastingFaultFolder}/*.undo ${faultFolder}/*.undo || :`, { signal, timeoutMs: 10_000 });
  return [
    ...(await unpluggedNics(lab, node, signal)).map(
      (nic) => `${guestNicName(lab.topology, node, nic)} of ${node} has no link`,
    ),
    ...(stdout.match(/\S+/g) ?? []).map((file) => `${basename(file, '.undo')} on ${node}`),
  ];
}

export function ruleInWords({ network, from = 'any node', to = 'any node', effect }: ActiveRule): string {
  return `the ${effect.kind} rule for frames from ${from} to ${to} on ${network}`;
}

export async function unpluggedNics(lab: Lab, node: string, signal: AbortSignal): Promise<string[]> {
  const unplugged = await lab.machine(node).exec('grep -lx 0 /sys/class/net/*/carrier', {
    signal,
    allowFailure: true,
  });
  const cards = lab.topology.nodes.find(({ name }) => name === node)?.nics ?? [];
  return [...unplugged.stdout.matchAll(/([^/]+)\/carrier/g)].flatMap(
    ([, nic = '']) =>
      cards.find(({ guestName }) => guestName === nic)?.name ?? (/^eth[1-9]$/.test(nic) ? nic : []),
  );
}
