import type { Lab } from '../../provider.ts';
import { guestNicName } from '../../machines/topology.ts';
import { together } from '../../util/concurrent.ts';
import { freeDisksScript } from '../disk-full.ts';
import { healAllScript } from './reversible-command.ts';
import { ruleInWords, unpluggedNics } from './standing-faults.ts';
import { bootTimeoutMs } from '../../fault.ts';

/** Generous, because a heal script may have to wait for a service or a disk. */
const healTimeoutMs = 120_000;

/**
 * Finds and heals every fault of a lab, whichever process injected it. Network rules are removed first, so
 * that a booting server can reach its peer. Then power, links and faults inside the guests are healed on all
 * nodes in parallel.
 * @returns a sentence for each fault
 * @throws InfrastructureError if a node does not come back, or a fault inside it cannot be healed
 */
export async function healLab(lab: Lab, signal: AbortSignal): Promise<string[]> {
  const removeRules = async (): Promise<string[]> => {
    const rules = await lab.network.rules();
    for (const { id } of rules) await lab.network.removeRule(id);
    return rules.map((rule) => `removed ${ruleInWords(rule)}`);
  };
  const removed = await removeRules();
  const tasks = lab.topology.nodes.map((node) => (inner: AbortSignal) => healNode(lab, node.name, inner));
  const nodes = await together(tasks, signal);
  // With Vagrant, the rules live in the guests, and a node that was down comes back with its rules. So remove
  // the rules a second time.
  return [...removed, ...nodes.flat(), ...(await removeRules()).filter((each) => !removed.includes(each))];
}

async function healNode(lab: Lab, node: string, signal: AbortSignal): Promise<string[]> {
  const started = await resumeOrBoot(lab, node, signal);
  const nics = await unpluggedNics(lab, node, signal);
  for (const nic of nics) await lab.link(node, nic, 'up');
  const script = `${healAllScript()} && ${freeDisksScript()}`;
  const healed = await lab.machine(node).exec(script, { signal, timeoutMs: healTimeoutMs });
  const ids = healed.stdout.split('\n').filter((id) => id !== '');
  return [
    ...started,
    ...nics.map((nic) => `restored the link of ${guestNicName(lab.topology, node, nic)} on ${node}`),
    ...ids.map((id) => `healed ${id} on ${node}`),
  ];
}

/**
 * Resumes or boots a node if needed. If the node is on but does not answer, checks its console to see whether
 * it has halted.
 */
async function resumeOrBoot(lab: Lab, node: string, signal: AbortSignal): Promise<string[]> {
  const state = await lab.powerState(node);
  if (state === 'paused') {
    await lab.resume(node);
    return [`resumed ${node}`];
  }
  if (state === 'running') {
    const answer = lab.machine(node).exec('true', { timeoutMs: 10_000, signal });
    if (await answer.catch(() => false)) return [];
  }
  const halted = state === 'running' && (await lab.console(node, 1)).trimEnd().endsWith('System halted');
  // Powering on resets a running node, so do not do that to a node that may simply be booting.
  if (state === 'off' || halted) await lab.power(node, 'on');
  await lab.reachable(node, bootTimeoutMs, signal);
  if (halted) return [`booted ${node}, which was halted`];
  return [state === 'off' ? `powered on ${node}` : `waited for ${node} to boot`];
}
