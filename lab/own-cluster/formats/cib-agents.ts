import { z } from 'zod';
import type { Resource } from '../cluster.ts';
import { valueOf } from '../source.ts';
import type { Tools } from '../tools/sandbox.ts';

/** What the OCF agents of Debian 12 say about the resources. */
export interface AgentAnswers {
  /** The parameters of each agent; null if the image does not have it. */
  knownParams: Record<string, string[] | null>;
  /** `since` is the release of resource-agents that accepts the parameters, if a later one does. */
  refusals: { id: string; said: string; since?: string }[];
  /** The resources whose agent did not answer in time. */
  unanswered: Resource[];
}

const Answer = z.object({
  parameters: z.record(z.string(), z.array(z.string()).nullable()),
  /** Each is null if the agent accepts the parameters, and false if it did not answer in time. */
  refusals: z.array(z.union([z.string(), z.null(), z.literal(false)])),
});

/** These agents can validate their parameters without a real server. */
const needsNoServer = /^ocf:(?:linbit:drbd|heartbeat:(?:IPaddr2|Filesystem|exportfs|portblock|iSCSI\w+))$/;

/** Debian 13 does not need this parameter, so the agent is asked with it and without it. */
const optional = { agent: 'ocf:heartbeat:exportfs', values: { fsid: '1' }, since: '4.13' };

export async function askAgents(
  all: readonly Resource[],
  nodes: number,
  tools: Tools,
): Promise<AgentAnswers> {
  const resources = all.filter(({ agent }) => agent.startsWith('ocf:'));
  const questions = resources.flatMap((each) =>
    [...(each.agent === optional.agent ? [optional.values] : []), {}].map((added) => ({
      id: each.id,
      agent: each.agent,
      values: { ...added, ...valuesOf(each, nodes) },
      needsNoServer: needsNoServer.test(each.agent),
    })),
  );
  const { parameters, refusals } = Answer.parse(await tools('ask-agents.py', questions));
  return {
    knownParams: parameters,
    unanswered: resources.filter(({ id }) =>
      questions.some((each, n) => each.id === id && refusals[n] === false),
    ),
    refusals: resources.flatMap(({ id }) => {
      const [always, asItIs] = refusals.filter((_, n) => questions[n]?.id === id);
      if (typeof always === 'string') return { id, said: always };
      return typeof asItIs === 'string' ? { id, said: asItIs, since: optional.since } : [];
    }),
  };
}

/** Returns what Pacemaker passes to the agent. */
function valuesOf({ type, params, parents }: Resource, nodes: number): Record<string, string> {
  const clone = parents.find(({ kind }) => kind !== 'group');
  const meta = (usual: number, ...names: string[]): string => valueOf(clone?.meta, ...names) ?? String(usual);
  return {
    ...Object.fromEntries(
      params
        .filter(({ name }) => /^\w+$/.test(name) && name !== 'lvs_ipv6_addrlabel')
        .map(({ name, value }) => [name, inSandbox(`${type}.${name}`, value)] as const),
    ),
    ...(clone && {
      CRM_meta_clone: '0',
      CRM_meta_clone_max: meta(nodes || 2, 'clone-max'),
      CRM_meta_clone_node_max: meta(1, 'clone-node-max'),
      CRM_meta_globally_unique: valueOf(clone.meta, 'globally-unique') ?? 'false',
    }),
    ...(clone?.kind === 'promotable' && {
      CRM_meta_master_max: meta(1, 'promoted-max', 'master-max'),
      CRM_meta_master_node_max: meta(1, 'promoted-node-max', 'master-node-max'),
    }),
  };
}

/** The sandbox has none of the exported folders, and only later agents know SCST. */
function inSandbox(parameter: string, value: string): string {
  if (parameter === 'exportfs.directory') return value.replace(/\S+/g, '/tmp');
  return parameter.endsWith('.implementation') && value === 'scst' ? 'lio-t' : value;
}
