import type { Configuration, Resource } from '../cluster.ts';
import { isCloned, isPromotable, kindOf, movingWith, outermostOf, serviceKinds } from '../resources.ts';
import { valueOf } from '../source.ts';
import { listed } from '../../util/counted.ts';
import type { Answers } from './ask/answers.ts';
import { activationsIn, startWithoutPacemaker, type Activation } from './ask/transition.ts';
import { finding, type AuditFinding, type Rule } from './finding.ts';
import { isUnknownStorage, needsOf, withoutData } from './needs.ts';

/** Returns the ways in which the cluster manager may start the whole cluster. */
export function startsOf(configuration: Configuration, { simulations }: Answers): Activation[][] {
  return configuration.cib === undefined
    ? [activationsIn(configuration, startWithoutPacemaker(configuration))]
    : [...(simulations?.byNode ?? []).map(({ start }) => start), ...(simulations?.splitDataStarts ?? [])];
}

/** Returns the highest severity for a missing constraint. It is only serious if all constraints were read and simulated. */
export function highestSeverity({ cib }: Configuration, { simulations }: Answers): AuditFinding['severity'] {
  return cib?.isPartial === true || simulations?.doubt !== undefined ? 'warning' : 'serious';
}

export const notTiedToData: Rule = (configuration, answers) => {
  const needs = needsOf(configuration);
  const problems = startsOf(configuration, answers).flatMap((start) =>
    start.flatMap(({ resource, node, waitsFor }) =>
      (needs.get(resource) ?? []).flatMap(({ anyOf, isSure }) => {
        const dataOnThisNode = anyOf.filter((data) =>
          start.some((each) => each.resource === data && each.node === node),
        );
        return dataOnThisNode.some((data) => waitsFor.has(data))
          ? []
          : { resource, node, anyOf, isSure, lacksData: dataOnThisNode.length === 0 };
      }),
    ),
  );
  // Report one finding for each group, about the group's worst problem: that one is sorted last, so it replaces the others in the map.
  const worst = new Map(
    problems
      .toReversed()
      .sort((a, b) => Number(a.isSure) - Number(b.isSure) || Number(a.lacksData) - Number(b.lacksData))
      .map((each) => [outermostOf(each.resource).id, each]),
  );
  return [...worst.values()].flatMap(({ resource, node, anyOf, isSure, lacksData }) => {
    const [data] = anyOf;
    if (data === undefined) return [];
    // The finding never-promoted reports this case.
    if (kindOf(data) === 'drbd' && data.agent.startsWith('ocf:') && !isPromotable(data)) return [];
    const names = listed(anyOf.map(({ id }) => id));
    const state = kindOf(data) === 'drbd' ? 'promoted' : 'started';
    const whileMissing = anyOf.length > 1 ? `none of ${names} is ${state}` : `${names} is not ${state}`;
    const colocationTarget = isPromotable(data) ? `the promoted role of ${outermostOf(data).id}` : data.id;
    const severity = isSure ? highestSeverity(configuration, answers) : 'warning';
    return finding('not-tied-to-data', severity, resource.at, {
      message: lacksData
        ? `${resource.id} can start on ${node} while ${whileMissing} there.`
        : `${resource.id} does not wait until ${anyOf.length > 1 ? 'one of ' : ''}${names} is ${state}.`,
      consequence: `${isSure ? 'Its' : 'Unless its data is elsewhere, its'} start can fail${kindOf(data) === 'filesystem' ? ', or it writes to the local disk instead' : ', and the service stays down'}.`,
      remedy:
        configuration.cib === undefined
          ? `Start it after ${data.id}, in the same line or script.`
          : `Colocate it with ${colocationTarget} with the score INFINITY, and order it to start after that resource is ${isPromotable(data) ? 'promoted' : 'started'}.`,
      // The resource whose start a run on the twin must show to confirm the finding; none if no run can confirm it.
      about: ['drbd', 'filesystem'].includes(kindOf(data)) && !isPromotable(resource) ? [resource.id] : [],
    });
  });
};

/** Reports resources that wait for no storage, if lab does not know where they keep their data. */
export const unknownNeeds: Rule = (configuration, answers) => {
  const needs = needsOf(configuration);
  const all = [...needs.keys()];
  const neededByOthers = new Set([...needs.values()].flat().flatMap(({ anyOf }) => anyOf));
  const mounts = all.filter((each) => kindOf(each) === 'filesystem');
  const disks = all.filter((each) => ['drbd', 'volumes'].includes(kindOf(each)));
  const unknownStorage = all.filter(isUnknownStorage);
  const serviceStorage = [
    ...mounts,
    ...(unknownStorage.length > 0 ? unknownStorage : disks.filter((each) => !neededByOthers.has(each))),
  ];
  const mayHaveData = (each: Resource): boolean =>
    needs.get(each)?.length === 0 &&
    !isCloned(each) &&
    !isPromotable(each) &&
    !withoutData.test(each.type) &&
    ['other', ...serviceKinds].includes(kindOf(each)) &&
    // The finding not-replicated reports such exports.
    (kindOf(each) !== 'export' || mounts.length === 0);
  const untied = startsOf(configuration, answers).flatMap((start) =>
    start.flatMap(({ resource, node, waitsFor }) => {
      if (!mayHaveData(resource)) return [];
      const data = isUnknownStorage(resource)
        ? disks.filter((each) => kindOf(each) === 'drbd')
        : serviceStorage;
      const started = start.filter((each) => data.includes(each.resource));
      const isTied = started.some((each) => each.node === node && waitsFor.has(each.resource));
      return isTied || started.length === 0 ? [] : { resource, data };
    }),
  );
  return [...new Map(untied.toReversed().map((each) => [outermostOf(each.resource).id, each])).values()].map(
    ({ resource, data }) =>
      finding('not-checked', 'warning', resource.at, {
        message: `${resource.id} can start without ${listed(data.map(({ id }) => id))}, and lab does not know where ${resource.type} keeps its data.`,
        consequence: 'If its data is there, it fails or writes to the local disk.',
        remedy:
          'Start it after its data, on the same server. If it has none there, accept this line in lab.yaml.',
      }),
  );
};

export const addressElsewhere: Rule = (configuration, answers) => {
  const isService = ({ resource }: Activation): boolean =>
    !isCloned(resource) &&
    (isPromotable(resource) || ['filesystem', 'other', ...serviceKinds].includes(kindOf(resource)));
  const found = startsOf(configuration, answers).flatMap((start) => {
    const services = start.filter(isService);
    const addresses = start.filter(({ resource }) => kindOf(resource) === 'address' && !isCloned(resource));
    const running = new Set(start.map(({ resource }) => resource));
    // Skip an address if a part of its service does not start at all; the finding no-takeover reports that case.
    const stray = addresses.filter(
      ({ resource, node }) =>
        services.every((each) => each.node !== node) &&
        movingWith(configuration, resource).every((each) => running.has(each)),
    );
    const service =
      services.findLast(({ resource }) => serviceKinds.includes(kindOf(resource))) ?? services.at(-1);
    if (service === undefined) return [];
    const isSure =
      stray.length === addresses.length && services.some(({ resource }) => kindOf(resource) !== 'other');
    const severity = isSure ? highestSeverity(configuration, answers) : 'warning';
    return stray.map(({ resource, node }) =>
      finding('address-elsewhere', severity, resource.at, {
        message: `The address ${resource.id} can run on ${node} while ${service.resource.id} runs on ${service.node}.`,
        consequence: 'Clients of this address then reach a server without the service.',
        remedy: 'Put it into the group of the service, or colocate it with that with the score INFINITY.',
        about: [valueOf(resource.params, 'ip') ?? ''], // A run on the twin confirms the finding only with this address.
      }),
    );
  });
  return found.filter(
    (each, n) => found.findIndex(({ line, file }) => line === each.line && file === each.file) === n,
  );
};
