import { attribute, childrenOf, descendantsOf, type Element } from '../../util/xml/element.ts';
import { pacemakerTopics, type Proof } from '../../results/cluster/inspection.ts';
import { configurationLines, failureLine, failuresIn } from './cib-lines.ts';
import { parseXml } from '../../util/xml/parse.ts';
import { proveWhyStopped, type Simulate } from './prove.ts';
import {
  findingsOf,
  keptReason,
  outputOf,
  type Failed,
  type Findings,
  type InspectedMachine,
} from './replies.ts';

export interface PacemakerView extends Findings {
  proofs: Proof[];
  /** Set if the scheduler has failed to answer a question. */
  whyNoProof?: string;
}

const timeoutMs = 30_000;

/**
 * Reads Pacemaker's view of the cluster from the first server that answers. The CIB itself is not kept,
 * because it may contain secrets.
 * @param addresses for each of these services that does not run, the scheduler is asked why
 */
export async function askPacemaker(
  servers: readonly InspectedMachine[],
  addresses: readonly string[],
  signal: AbortSignal,
): Promise<PacemakerView> {
  const failures: string[] = [];
  for (const server of servers) {
    const cib = await askTool(server, 'cibadmin --query', 'cib', { signal });
    if (!('why' in cib)) return await viewFrom(server, cib, addresses, signal);
    failures.push(`${server.name}: ${keptReason(cib)}`);
  }
  const failed = { why: failures.join('; ') || 'no server could be inspected' };
  return { ...findingsOf(Object.fromEntries(pacemakerTopics.map((topic) => [topic, failed]))), proofs: [] };
}

/** Returns the first element with this tag in the answer of one of Pacemaker's tools. */
async function askTool(
  server: InspectedMachine,
  command: string,
  tag: string,
  options: { signal: AbortSignal; input?: string },
): Promise<Element | Failed> {
  const [tool] = command.split(' ');
  const elementIn = (xml: string): Element | undefined => {
    const root = parseXml(xml);
    return root?.tag === tag ? root : descendantsOf(root, tag)[0];
  };
  // crm_simulate fails if the plan cannot be carried out, and its answer then shows how far it gets.
  const isComplete = (xml: string): boolean => elementIn(xml) !== undefined;
  const output = await outputOf(server, `nice ${command}`, { ...options, timeoutMs }, isComplete);
  if (typeof output !== 'string') return output;
  return elementIn(output) ?? { why: `the answer of ${tool} is incomplete, or is not XML` };
}

async function viewFrom(
  server: InspectedMachine,
  cib: Element,
  addresses: readonly string[],
  signal: AbortSignal,
): Promise<PacemakerView> {
  let whyNoProof: string | undefined;
  const simulate: Simulate = async (input) => {
    const command = 'crm_simulate --xml-pipe --simulate --output-as=xml';
    const status = await askTool(server, command, 'revised_cluster_status', { signal, input });
    if (!('why' in status)) return status;
    whyNoProof ??= keptReason(status);
    return undefined;
  };
  const proveAll = async (): Promise<Proof[]> => {
    const proofs: Proof[] = [];
    for (const address of addresses) proofs.push(...(await proveWhyStopped(cib, address, simulate)));
    return proofs;
  };
  // Without --verbose, only the last successful fencing is listed.
  const [history, proofs] = await Promise.all([
    askTool(server, "stonith_admin --history '*' --verbose --output-as=xml", 'pacemaker-result', { signal }),
    proveAll(),
  ]);
  const findings = findingsOf({
    cib: configurationLines(cib),
    failure: failuresIn(cib).map(failureLine),
    fencing: 'why' in history ? history : unsuccessfulFencing(history),
  });
  return { ...findings, proofs, ...(whyNoProof !== undefined && { whyNoProof }) };
}

function unsuccessfulFencing(history: Element): string[] | Failed {
  const [status] = childrenOf(history, 'status');
  if (attribute(status, 'code') !== '0')
    return { why: `stonith_admin: ${attribute(status, 'message') || 'failed'}` };
  return descendantsOf(history, 'fence_event')
    .filter((event) => attribute(event, 'status') !== 'success')
    .map(
      (event) =>
        `${attribute(event, 'action')} of ${attribute(event, 'target')}: ${attribute(event, 'status')}`,
    );
}
