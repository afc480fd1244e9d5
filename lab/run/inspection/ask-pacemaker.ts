import { attribute, childrenOf, descendantsOf, type Element } from '../../own-cluster/tools/element.ts';
import type { Answers, Proof } from '../../results/cluster/inspection.ts';
import { LabError, ignoring } from '../../util/errors.ts';
import { configurationLines, failureLine, failuresIn } from './cib-lines.ts';
import { keptAnswers, type InspectedMachine } from './inspect-machines.ts';
import { parseXml } from './parse-xml.ts';
import { proveWhyStopped } from './prove.ts';

export interface PacemakerView {
  answers: Answers;
  proofs: Proof[];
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
): Promise<PacemakerView | undefined> {
  for (const server of servers) {
    const view = await askServer(server, addresses, signal);
    if (view) return view;
  }
  return undefined;
}

async function askServer(
  server: InspectedMachine,
  addresses: readonly string[],
  signal: AbortSignal,
): Promise<PacemakerView | undefined> {
  // A command that hangs has no output.
  const outputOf = async (command: string, input?: string): Promise<string> => {
    const options = { timeoutMs, signal, input, allowFailure: true };
    const result = await server.exec(`nice ${command}`, options).catch(ignoring(LabError));
    return result?.stdout ?? '';
  };
  const cib = parseXml(await outputOf('cibadmin --query'));
  if (cib?.tag !== 'cib') return undefined;
  const simulate = (input: string): Promise<string> =>
    outputOf('crm_simulate --xml-pipe --simulate --output-as=xml', input);
  const proveAll = async (): Promise<Proof[]> => {
    const proofs: Proof[] = [];
    for (const address of addresses) proofs.push(...(await proveWhyStopped(cib, address, simulate)));
    return proofs;
  };
  // Without --verbose, only the last successful fencing is listed.
  const [historyXml, proofs] = await Promise.all([
    outputOf("stonith_admin --history '*' --verbose --output-as=xml"),
    proveAll(),
  ]);
  const history = parseXml(historyXml);
  const isAnswered = attribute(childrenOf(history, 'status')[0], 'code') === '0';
  const answers = keptAnswers({
    cib: configurationLines(cib),
    failure: failuresIn(cib).map(failureLine),
    ...(isAnswered && { fencing: unsuccessfulFencing(history) }),
  });
  return { answers, proofs };
}

function unsuccessfulFencing(history: Element | undefined): string[] {
  return descendantsOf(history, 'fence_event')
    .filter((event) => attribute(event, 'status') !== 'success')
    .map(
      (event) =>
        `${attribute(event, 'action')} of ${attribute(event, 'target')}: ${attribute(event, 'status')}`,
    );
}
