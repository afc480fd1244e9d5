import { randomBytes } from 'node:crypto';
import pRetry from 'p-retry';
import { CommandError, HostError, InfrastructureError, UsageError, messageOf } from '../../../util/errors.ts';
import type { ExecResult, Machine } from '../../../machines/machine.ts';
import { guestProgram } from '../../../util/programs/guest-program.ts';
import { didYouMean } from '../../../util/input/did-you-mean.ts';
import {
  ruleSchema,
  type ActiveRule,
  type LabNetwork,
  type NetworkRule,
  type PreparedRules,
} from '../../../machines/fabric/network.ts';
import { shellQuote } from '../../../util/programs/shell-quote.ts';
import { validJson, schemaProblems } from '../../../util/input/strict-schema.ts';
import { awaitAll } from '../../../util/concurrent.ts';
import type { Node } from '../../../machines/topology.ts';
import { macsOn, nicsOn, type Guests } from './guests.ts';
import { openRuleSwitch, type RuleSwitch } from './switch-on.ts';

/**
 * Time limit for adding or removing a rule. Emulated guests are slow, and a removal waits up to 5 s for
 * delayed frames to leave.
 */
const changeTimeoutMs = 60_000;
/** Time limit for listing the rules, and for each retry of a removal. */
const shortTimeoutMs = 10_000;

/** netem takes twice the jitter as a 32-bit number of nanoseconds (tabledist in net/sched/sch_netem.c). */
const maxJitterMs = 2000;
/** At lower rates, the duration of a burst would overflow tc's 32-bit counter of 64 ns ticks. */
const minBytesPerSecond = 100;
const maxBytesPerSecond = 1_250_000_000;

const program = (): string => guestProgram(new URL('rules.pl', import.meta.url));

/**
 * Makes a new machine apply its rules again at every boot, after its NICs have their names and before its
 * cluster starts.
 */
export async function keepRulesOverReboots(machine: Machine, signal: AbortSignal): Promise<void> {
  const file = '/usr/local/lib/lab/network-rules.pl';
  const unit = 'lab-network-rules.service';
  const lines = [
    ...['[Unit]', 'ConditionDirectoryNotEmpty=/var/lib/lab/network-rules'],
    ...['After=networking.service lab-network.service', 'Before=network.target'],
    ...['[Service]', 'Type=oneshot', 'RemainAfterExit=yes', `ExecStart=/usr/bin/perl ${file} boot`],
  ];
  const script = `set -e
    mkdir -p /var/lib/lab/network-rules /usr/local/lib/lab /etc/systemd/system/multi-user.target.wants
    cat >${file}
    cd /etc/systemd/system
    printf '%s\\n' ${lines.map(shellQuote).join(' ')} >${unit}
    ln -sf ../${unit} multi-user.target.wants/`;
  await machine.exec(script, { input: program(), signal });
}

/**
 * Implements network rules inside each receiving guest (see rules.pl).
 * - A rule matches every frame from the sender's MAC addresses, including ARP and broadcasts.
 * - A virtual machine inside the sender has its own MAC address, so only a rule without `from` affects it.
 * - `rules()` skips nodes that do not answer.
 * - Rules survive a reboot. If a node misses a removal, e.g. because it is down, the removal is retried until
 *   `closed` fires. After a HostError from any node, nothing is retried.
 */
export function guestRules(
  guests: Guests,
  closed?: AbortSignal,
): Pick<LabNetwork, 'rules' | 'addRule' | 'prepareRules' | 'removeRule'> {
  const { topology, machine } = guests;
  const runOnNode = async (node: string, args: readonly string[], timeoutMs: number): Promise<ExecResult> => {
    const command = `exec perl - ${args.map(shellQuote).join(' ')}`;
    try {
      return await machine(node).exec(command, { input: program(), timeoutMs });
    } catch (error) {
      throw explainFailure(node, error);
    }
  };
  /** Returns the output of every node that answers. @throws HostError if a node cannot apply rules */
  const runOnNodes = async (
    nodes: readonly Node[],
    args: readonly string[],
    timeoutMs: number,
    onNoAnswer?: (node: string) => void,
  ): Promise<string[]> => {
    const answers = await Promise.allSettled(nodes.map(({ name }) => runOnNode(name, args, timeoutMs)));
    const refused = failuresOf(answers).find((error) => error instanceof HostError);
    if (refused !== undefined) throw refused;
    for (const [n, { name }] of nodes.entries()) if (answers[n]?.status === 'rejected') onNoAnswer?.(name);
    return answers.flatMap((answer) => (answer.status === 'fulfilled' ? [answer.value.stdout] : []));
  };
  /**
   * Where this process installed each rule, so that removing it does not have to contact other nodes, which
   * may hang.
   */
  const nodesByRule = new Map<string, readonly Node[]>();
  const removeRule = async (id: string): Promise<boolean> => {
    if (!/^r[0-9a-f]{1,32}$/.test(id)) return false;
    const answers = await runOnNodes(
      nodesByRule.get(id) ?? topology.nodes,
      ['remove', id],
      changeTimeoutMs,
      (node) => {
        const retryOptions = { retries: Infinity, factor: 1, minTimeout: 500, signal: closed, unref: true };
        pRetry(() => runOnNode(node, ['remove', id], shortTimeoutMs), retryOptions).catch(() => undefined);
      },
    );
    nodesByRule.delete(id);
    return answers.some((answer) => answer.trim() === 'removed');
  };

  const addRule = async (given: NetworkRule, options: readonly string[]): Promise<string> => {
    const { rule, sender, receivers } = validateRule(guests, given);
    const id = `r${randomBytes(6).toString('hex')}`;
    nodesByRule.set(id, receivers);
    const answers = await Promise.allSettled(
      receivers.map((node) => {
        const args = ['add', ...ruleArguments(guests, id, rule, sender, node), ...options];
        return runOnNode(node.name, args, changeTimeoutMs);
      }),
    );
    const failures = failuresOf(answers);
    if (failures.length === 0) return id;
    await removeRule(id).catch(() => undefined);
    const refused = failures.find((error) => error instanceof HostError);
    if (refused !== undefined) throw refused;
    throw new InfrastructureError(
      `cannot apply the network rule: ${failures.map(messageOf).join('; ')}`,
      'if some nodes are down, apply the rule to a single receiver',
      failures[0],
    );
  };
  const prepareRules = async (rules: readonly NetworkRule[]): Promise<PreparedRules> => {
    const ids: string[] = [];
    const switches = new Map<string, RuleSwitch>();
    const openSwitch = async (node: Node): Promise<void> => {
      const own = ids.filter((id) => nodesByRule.get(id)?.includes(node));
      if (own.length > 0)
        switches.set(node.name, await openRuleSwitch(machine(node.name), program(), own, changeTimeoutMs));
    };
    try {
      await awaitAll(rules.map(async (rule) => ids.push(await addRule(rule, ['dormant=1']))));
      await awaitAll(topology.nodes.map(openSwitch));
    } catch (error) {
      for (const each of switches.values()) each.close();
      await Promise.allSettled(ids.map(removeRule));
      throw error;
    }
    const switchOn = async (): Promise<void> => {
      const switching = [...switches].map(([node, each]) =>
        each.switchOn().catch((error: unknown) => {
          throw explainFailure(node, error);
        }),
      );
      await awaitAll(switching);
    };
    return { ids, switchOn };
  };

  return {
    removeRule,
    rules: async () => merge((await runOnNodes(topology.nodes, ['list'], shortTimeoutMs)).flatMap(parseList)),
    addRule: (rule) => addRule(rule, []),
    prepareRules,
  };
}

function failuresOf(answers: readonly PromiseSettledResult<unknown>[]): unknown[] {
  return answers.flatMap((answer): unknown[] => (answer.status === 'rejected' ? [answer.reason] : []));
}

/**
 * @throws UsageError that names what is wrong with the rule; HostError when the sender's addresses are not
 *   known
 */
function validateRule(
  guests: Guests,
  given: NetworkRule,
): { rule: NetworkRule; sender: Node | undefined; receivers: Node[] } {
  const parsed = ruleSchema.safeParse(given);
  if (!parsed.success)
    throw new UsageError(`invalid network rule: ${schemaProblems(parsed.error).join('; ')}`);
  const rule = parsed.data;
  const { network, from, to, effect } = rule;
  const networks = guests.topology.networks.map(({ name }) => name);
  if (!networks.includes(network))
    throw new UsageError(`there is no network ${network}`, didYouMean(network, networks));
  if (effect.kind === 'delay' && effect.jitterMs > maxJitterMs)
    throw new UsageError(`a jitter of ${effect.jitterMs} ms is too high`, `use at most ${maxJitterMs} ms`);
  if (
    effect.kind === 'rate' &&
    (effect.bytesPerSecond < minBytesPerSecond || effect.bytesPerSecond > maxBytesPerSecond)
  )
    throw new UsageError(
      `a rate of ${effect.bytesPerSecond} bytes/s is out of range`,
      `use ${minBytesPerSecond} to ${maxBytesPerSecond}`,
    );
  const members = guests.topology.nodes.filter((node) => nicsOn(node, network).length > 0);
  const member = (name: string): Node => {
    const found = members.find((node) => node.name === name);
    if (found !== undefined) return found;
    const names = members.map((node) => node.name);
    throw new UsageError(`network ${network} has no node ${name}`, didYouMean(name, names));
  };
  const sender = from === undefined ? undefined : member(from);
  const receivers = to === undefined ? members.filter((node) => node !== sender) : [member(to)];
  if (sender !== undefined && receivers.includes(sender))
    throw new UsageError(`${sender.name} cannot send to itself over ${network}`);
  if (sender !== undefined && macsOn(guests, sender, network).length === 0)
    throw new HostError(
      `the MAC address of ${sender.name} on ${network} is not known`,
      'run lab down, then lab up',
    );
  return { rule, sender, receivers };
}

/**
 * Returns the arguments for `add` of rules.pl. Each sender has a fixed number for its traffic class; 0 means
 * any sender.
 */
function ruleArguments(
  guests: Guests,
  id: string,
  rule: NetworkRule,
  sender: Node | undefined,
  receiver: Node,
): string[] {
  const { network, effect, ttlMs } = rule;
  const [a, b] = effectParameters(effect);
  // On Vagrant's own network, a rule for any sender would also cut this host off.
  const isShared = nicsOn(receiver, network).some(({ name }) => name === 'eth0');
  const anySender = isShared ? guests.topology.nodes : [];
  const senders = sender === undefined ? anySender : [sender];
  const args = {
    id,
    ttl: Math.ceil(ttlMs),
    kind: effect.kind,
    a,
    b,
    nics: nicsOn(receiver, network)
      .map(({ name, guestName = name }) => `${name}:${guestName}`)
      .join(','),
    from: sender === undefined ? 0 : guests.topology.nodes.indexOf(sender) + 1,
    macs: senders.flatMap((each) => macsOn(guests, each, network)).join(','),
    rule: Buffer.from(JSON.stringify(rule)).toString('base64url'),
  };
  return Object.entries(args).map(([key, value]) => `${key}=${value}`);
}

/**
 * Returns the two parameters of an effect, in parts per million (loss), microseconds (delay) or bytes (rate).
 */
function effectParameters(effect: NetworkRule['effect']): [number, number] {
  switch (effect.kind) {
    case 'drop':
      return [0, 0];
    case 'loss':
      return [Math.round(effect.probability * 1e6), 0];
    case 'delay':
      return [Math.round(effect.delayMs * 1000), Math.round(effect.jitterMs * 1000)];
    case 'rate':
      return [Math.round(effect.bytesPerSecond), Math.round(effect.queueBytes)];
  }
}

/** Parses a node's output for `list`. @throws InfrastructureError for an invalid line */
export function parseList(stdout: string): ActiveRule[] {
  return stdout
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => {
      const [id = '', expiresInMs, hits, text = ''] = line.split(' ');
      const rule = validJson(ruleSchema, Buffer.from(text, 'base64url').toString());
      const figures = { expiresInMs: Number(expiresInMs), hits: Number(hits) };
      if (rule !== undefined && Object.values(figures).every(Number.isSafeInteger))
        return { ...rule, id, ...figures };
      throw new InfrastructureError(`a node reported an invalid rule: ${line.slice(0, 200)}`);
    });
}

/** Merges the entries of a rule that several receivers report. */
function merge(parts: readonly ActiveRule[]): ActiveRule[] {
  return [...Map.groupBy(parts, ({ id }) => id).values()].map((entries) => ({
    ...entries[0],
    hits: entries.reduce((sum, { hits }) => sum + hits, 0),
    expiresInMs: Math.max(...entries.map(({ expiresInMs }) => expiresInMs)),
  }));
}

const packageOf: Readonly<Record<string, string>> = { nft: 'nftables', tc: 'iproute2', ip: 'iproute2' };

/** Converts a failure of rules.pl into an error with a hint; returns other errors unchanged. */
function explainFailure(node: string, error: unknown): unknown {
  if (!(error instanceof CommandError)) return error;
  const { message } = error;
  const missing = error.status === 127 ? 'perl' : /lab-missing (\S+)/.exec(message)?.[1];
  if (missing !== undefined)
    return new HostError(
      `${node}: ${missing} is not installed, but network rules need it`,
      `use a box with the package ${packageOf[missing] ?? missing}`,
      error,
    );
  const [, part = '', text = ''] = /lab-failed ([^:]+): (.*)/.exec(message) ?? [];
  if (part === '') return error;
  const isModule = /^(nf|nft|sch)_|^ifb$/.test(part);
  return new HostError(
    `${node}: the network rule failed at ${part}: ${text.trim()}`,
    isModule ? `use a box whose kernel has ${part}; modprobe ${part} on ${node} shows the reason` : undefined,
    error,
  );
}
