import { z } from 'zod';
import type { Resource } from '../../model/resource.ts';
import { valueOf } from '../../source.ts';
import type { Tools } from '../../tools/sandbox.ts';
import type { AgentAnswers } from '../../model/cib.ts';

const Answer = z.object({
  parameters: z.record(z.string(), z.array(z.string()).nullable()),
  /** Each is null if the agent accepts the parameters, and false if it did not answer in time. */
  refusals: z.array(z.union([z.string(), z.null(), z.literal(false)])),
});

/** These agents can validate their parameters without a real server. */
const needsNoServer = /^ocf:(?:linbit:drbd|heartbeat:(?:IPaddr2|Filesystem|exportfs|portblock|iSCSI\w+))$/;

/**
 * exportfs requires `fsid` in Debian 12, but not in Debian 13. So it is validated twice: with a default fsid,
 * then as given.
 */
const fsidDefault = { agent: 'ocf:heartbeat:exportfs', values: { fsid: '1' }, since: '4.13' };

export async function askAgents(
  all: readonly Resource[],
  nodeCount: number,
  tools: Tools,
): Promise<AgentAnswers> {
  const resources = all.filter(({ agent }) => agent.startsWith('ocf:'));
  const questions = resources.flatMap((each) =>
    [...(each.agent === fsidDefault.agent ? [fsidDefault.values] : []), {}].map((added) => ({
      id: each.id,
      agent: each.agent,
      values: { ...added, ...valuesOf(each, nodeCount) },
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
      // exportfs was validated again without the default fsid. If only that attempt failed, the resource
      // needs a newer agent.
      const [error, secondError] = refusals.filter((_, n) => questions[n]?.id === id);
      if (typeof error === 'string') return { id, message: error };
      return typeof secondError === 'string' ? { id, message: secondError, since: fsidDefault.since } : [];
    }),
  };
}

/** Returns the parameters and CRM_meta_* values that Pacemaker would pass to the agent. */
function valuesOf({ type, params, parents }: Resource, nodeCount: number): Record<string, string> {
  const clone = parents.find(({ kind }) => kind !== 'group');
  const meta = (usual: number, ...names: string[]): string => valueOf(clone?.meta, ...names) ?? String(usual);
  return {
    ...Object.fromEntries(
      params
        .filter(({ name }) => /^\w+$/.test(name) && name !== 'lvs_ipv6_addrlabel')
        .map(({ name, value }) => [name, valueForSandbox(`${type}.${name}`, value)] as const),
    ),
    ...(clone && {
      CRM_meta_clone: '0',
      CRM_meta_clone_max: meta(nodeCount || 2, 'clone-max'),
      CRM_meta_clone_node_max: meta(1, 'clone-node-max'),
      CRM_meta_globally_unique: valueOf(clone.meta, 'globally-unique') ?? 'false',
    }),
    ...(clone?.kind === 'promotable' && {
      CRM_meta_master_max: meta(1, 'promoted-max', 'master-max'),
      CRM_meta_master_node_max: meta(1, 'promoted-node-max', 'master-node-max'),
    }),
  };
}

/**
 * Replaces values that would fail only in the sandbox: the exported folders do not exist, and its agents are
 * too old to know SCST.
 */
function valueForSandbox(parameter: string, value: string): string {
  if (parameter === 'exportfs.directory') return value.replace(/\S+/g, '/tmp');
  return parameter.endsWith('.implementation') && value === 'scst' ? 'lio-t' : value;
}
