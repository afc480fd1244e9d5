import { attribute, childrenOf, descendantsOf, xmlOf, type Element } from '../../util/xml/element.ts';
import type { Proof } from '../../results/cluster/inspection.ts';
import { suspectsIn, type Removable } from './suspects.ts';

/**
 * Gives a CIB to Pacemaker's scheduler, and returns the status that it would bring about; undefined if it does
 * not answer.
 */
export type Simulate = (cib: string) => Promise<Element | undefined>;

/** Each question to the scheduler takes a quarter of a second in the guest. */
const maxSuspects = 16;
const maxProofs = 2;

/**
 * Finds out what keeps a service from running: the scheduler gets the CIB without one suspect after another,
 * until it starts the service. Returns nothing if the scheduler regards the service as running, is about to
 * start it, or does not start it without any suspect. It also returns nothing if the scheduler fails to
 * answer a question, because a suspect might then be blamed wrongly.
 * @param address identifies the service
 */
export async function proveWhyStopped(cib: Element, address: string, simulate: Simulate): Promise<Proof[]> {
  const service = serviceWith(address, cib);
  if (service === undefined) return [];
  const answers: (Element | undefined)[] = [];
  const simulateWithout = async (removed: readonly Removable[]): Promise<Element | undefined> => {
    if (answers.includes(undefined)) return undefined;
    const elements = removed.flatMap((each) => each.elements);
    answers.push(await simulate(xmlOf(without(elements, cib))));
    return answers.at(-1);
  };
  const prove: Prove = async (removed) => {
    const startsOn = serverRunning(service.resources, await simulateWithout(removed));
    if (startsOn === undefined) return undefined;
    return { address, ...service, without: removed.map(({ suspect }) => suspect), startsOn };
  };
  const asItIs = await simulateWithout([]);
  if (asItIs === undefined || serverRunning(service.resources, asItIs) !== undefined) return [];
  const proofs = await proofsAmong(suspectsIn(cib).slice(0, maxSuspects), prove);
  return answers.includes(undefined) ? [] : proofs;
}

async function proofsAmong(suspects: readonly Removable[], prove: Prove): Promise<Proof[]> {
  const direct = suspects.filter(({ suspect }) => suspect.kind !== 'dependency');
  const alone = await proveEachAlone(direct, prove);
  if (alone.length > 0) return alone;
  const together = await proveTogether(direct, prove);
  if (together !== undefined) return [together];
  // A dependency only passes on the problem of another resource, so it is blamed last.
  return await proveEachAlone(suspects.slice(direct.length), prove);
}

type Prove = (removed: readonly Removable[]) => Promise<Proof | undefined>;

async function proveEachAlone(suspects: readonly Removable[], prove: Prove): Promise<Proof[]> {
  const proofs: Proof[] = [];
  for (const suspect of suspects) {
    const proof = await prove([suspect]);
    if (proof !== undefined) proofs.push(proof);
    if (proofs.length === maxProofs) break;
  }
  return proofs;
}

/** Removes all suspects, and then puts back each one with which the service still starts. */
async function proveTogether(suspects: readonly Removable[], prove: Prove): Promise<Proof | undefined> {
  let needed = suspects;
  let proof = suspects.length > 1 ? await prove(needed) : undefined;
  if (proof === undefined) return undefined;
  for (const suspect of suspects) {
    const fewer = needed.filter((each) => each !== suspect);
    const smaller = await prove(fewer);
    if (smaller === undefined) continue;
    needed = fewer;
    proof = smaller;
  }
  return proof;
}

/** Returns the group of the resource that provides an address, or that resource alone. */
function serviceWith(address: string, cib: Element): Pick<Proof, 'service' | 'resources'> | undefined {
  const providesAddress = (resource: Element): boolean =>
    attribute(resource, 'type').startsWith('IPaddr') &&
    descendantsOf(resource, 'nvpair').some(
      (pair) => attribute(pair, 'name') === 'ip' && attribute(pair, 'value').split('/')[0] === address,
    );
  const resource = descendantsOf(cib, 'primitive').find(providesAddress);
  if (resource === undefined) return undefined;
  const group = descendantsOf(cib, 'group').find(({ children }) => children.includes(resource));
  const members = group === undefined ? [resource] : childrenOf(group, 'primitive');
  return {
    service: attribute(group ?? resource, 'id'),
    resources: members.map((each) => attribute(each, 'id')),
  };
}

/** Returns the server on which all of these resources run without a failure. */
function serverRunning(ids: readonly string[], status: Element | undefined): string | undefined {
  const resources = descendantsOf(status, 'resource');
  const servers = ids.map((id) => {
    const resource = resources.find((each) => attribute(each, 'id') === id);
    const isRunning = attribute(resource, 'active') === 'true' && attribute(resource, 'failed') === 'false';
    return isRunning ? attribute(childrenOf(resource, 'node')[0], 'name') : undefined;
  });
  return new Set(servers).size === 1 ? servers[0] : undefined;
}

function without(removed: readonly Element[], parent: Element): Element {
  const kept = parent.children.filter((child) => !removed.includes(child));
  return { ...parent, children: kept.map((child) => without(removed, child)) };
}
