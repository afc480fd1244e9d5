import type { Configuration } from '../cluster.ts';
import type { Resource } from '../model/resource.ts';
import {
  isInPlainClone,
  isPromotable,
  kindOf,
  movingWith,
  outermostOf,
  scriptedBy,
  serviceKinds,
} from '../resources.ts';
import { valueOf, placeText } from '../source.ts';
import { listed } from '../../util/text/counted.ts';
import type { Answers } from './ask/answers.ts';
import { activationsIn, startWithoutPacemaker, type Activation } from './ask/transition.ts';
import { isApartOnPurpose } from './kept-apart.ts';
import { finding, seriousIf, type Rule } from './finding.ts';
import {
  agentsWithoutData,
  containerVolumesOf,
  isUnknownStorage,
  managesStorage,
} from './data/keeps-data.ts';
import { storageNeedsOf } from './data/needs.ts';
import { memoised } from '../../util/memoised.ts';
import { distinctBy } from '../../util/distinct-by.ts';

const startInOrder = memoised((configuration: Configuration) =>
  activationsIn(configuration, startWithoutPacemaker(configuration)),
);

/**
 * Returns the ways in which the whole cluster may start. Each lists which resource starts on which node, and
 * what it waits for.
 */
export function possibleStarts(configuration: Configuration, { simulations }: Answers): Activation[][] {
  const { byNode = [], startsWithDisksOnDifferentNodes = [] } = simulations ?? {};
  return configuration.cib === undefined
    ? [startInOrder(configuration)]
    : [...byNode.map(({ start }) => start), ...startsWithDisksOnDifferentNodes];
}

/**
 * Returns the severity of a missing constraint: `serious`, or `warning` if the CIB is partial or the
 * simulation uncertain.
 */
export const missingConstraintSeverity = ({ cib }: Configuration, { simulations }: Answers) =>
  seriousIf(cib?.isPartial !== true && simulations?.whyUnreliable === undefined);

export const notTiedToData: Rule = (configuration, toolResults) => {
  const needs = storageNeedsOf(configuration);
  const problems = possibleStarts(configuration, toolResults).flatMap((start) =>
    start.flatMap(({ resource, node, waitsFor }) =>
      (needs.get(resource) ?? []).flatMap(({ anyOf, isSure }) => {
        // The resource needs one of the storage resources in `anyOf`. If `isSure` is false, that need is only
        // likely.
        const dataOnThisNode = anyOf.filter((data) =>
          start.some((each) => each.resource === data && each.node === node),
        );
        return dataOnThisNode.some((data) => waitsFor.has(data))
          ? []
          : { resource, node, anyOf, isSure, lacksData: dataOnThisNode.length === 0 };
      }),
    ),
  );
  // Report only the worst problem of each resource group. It is sorted last, so it replaces the group's other
  // problems in the map.
  const worst = new Map(
    problems
      .toReversed()
      .sort((a, b) => Number(a.isSure) - Number(b.isSure) || Number(a.lacksData) - Number(b.lacksData))
      .map((each) => [outermostOf(each.resource).id, each]),
  );
  return [...worst.values()].flatMap(({ resource, node, anyOf, isSure, lacksData }) => {
    const [data] = anyOf;
    if (data === undefined) return [];
    // Skip DRBD outside a promotable clone; the finding never-promoted reports that.
    if (kindOf(data) === 'drbd' && data.agent.startsWith('ocf:') && !isPromotable(data)) return [];
    const names = listed(anyOf.map(({ id }) => id));
    const state = kindOf(data) === 'drbd' ? 'promoted' : 'started';
    const whileMissing = anyOf.length > 1 ? `none of ${names} is ${state}` : `${names} is not ${state}`;
    const colocationTarget = isPromotable(data) ? `the promoted role of ${outermostOf(data).id}` : data.id;
    const severity = isSure ? missingConstraintSeverity(configuration, toolResults) : 'warning';
    return finding('not-tied-to-data', severity, resource.at, {
      message: lacksData
        ? `${resource.id} can start on ${node} while ${whileMissing} there.`
        : `${resource.id} does not wait until ${anyOf.length > 1 ? 'one of ' : ''}${names} is ${state}.`,
      consequence: `${isSure ? 'Its' : 'Unless its data is elsewhere, its'} start can fail${kindOf(data) === 'filesystem' ? ', or it writes to the local disk instead' : ', and the service stays down'}.`,
      remedy:
        configuration.cib === undefined
          ? `Start it after ${data.id}, in the same line or script.`
          : `Colocate it with ${colocationTarget} with the score INFINITY, and order it to start after that resource is ${isPromotable(data) ? 'promoted' : 'started'}.`,
      // The report of a run cites this finding only if the resource in `about` failed to start before its
      // data was promoted or mounted. Runs only record promotions of DRBD and mounts. For other storage, such
      // as LVM, `about` is empty, and no report cites the finding.
      about: ['drbd', 'filesystem'].includes(kindOf(data)) && !isPromotable(resource) ? [resource.id] : [],
    });
  });
};

/**
 * Reports resources that can start without any storage resource, and whose data location is unknown to lab.
 */
export const unknownDataLocation: Rule = (configuration, toolResults) => {
  const needs = storageNeedsOf(configuration);
  const all = [...needs.keys()];
  const neededByOthers = new Set([...needs.values()].flat().flatMap(({ anyOf }) => anyOf));
  const mounts = all.filter(
    (each) => kindOf(each) === 'filesystem' || scriptedBy(each, 'filesystem').length > 0,
  );
  const disks = all.filter((each) => ['drbd', 'volumes'].includes(kindOf(each)));
  const unknownStorage = all.filter(isUnknownStorage);
  const rawDisks = disks.filter((each) => !neededByOthers.has(each));
  // A service keeps its data on the top layer of storage. Storage that lab does not know, such as ZFS, is
  // taken to lie on top of the disks.
  const serviceStorage = [...mounts, ...(unknownStorage.length > 0 ? unknownStorage : rawDisks)];
  const mayHaveData = (each: Resource): boolean =>
    needs.get(each)?.length === 0 &&
    !isInPlainClone(each) &&
    !isPromotable(each) &&
    !managesStorage(each) &&
    !agentsWithoutData.test(each.type) &&
    containerVolumesOf(each)?.length !== 0 &&
    ['other', ...serviceKinds].includes(kindOf(each)) &&
    // If the cluster mounts file systems, exports are left to the finding not-replicated.
    (kindOf(each) !== 'export' || mounts.length === 0);
  const withoutStorage = possibleStarts(configuration, toolResults).flatMap((start) =>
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
  const byGroup = new Map(withoutStorage.toReversed().map((each) => [outermostOf(each.resource).id, each]));
  return [...byGroup.values()].map(({ resource, data }) =>
    finding('not-checked', 'warning', resource.at, {
      message: `${resource.id} can start without ${listed(data.map(({ id }) => id))}, and lab does not know where ${resource.type} keeps its data.`,
      consequence: 'If it needs that storage, it fails or writes to the local disk.',
      remedy:
        'Start it after that storage, on the same server. If it does not need it, list this finding under accept in lab.yaml.',
    }),
  );
};

export const addressElsewhere: Rule = (configuration, toolResults) => {
  const isService = ({ resource }: Activation): boolean =>
    !isInPlainClone(resource) &&
    (isPromotable(resource) || ['filesystem', 'other', ...serviceKinds].includes(kindOf(resource)));
  const found = possibleStarts(configuration, toolResults).flatMap((start) => {
    const services = start.filter(isService);
    const addresses = start.filter(
      ({ resource }) => kindOf(resource) === 'address' && !isInPlainClone(resource),
    );
    const running = new Set(start.map(({ resource }) => resource));
    // Skip an address if a part of its service does not start at all; the finding no-takeover reports that
    // case.
    const misplaced = addresses.filter(
      ({ resource, node }) =>
        !isApartOnPurpose(configuration, resource) &&
        services.every((each) => each.node !== node) &&
        movingWith(configuration, resource).every((each) => running.has(each)),
    );
    const service =
      services.findLast(({ resource }) => serviceKinds.includes(kindOf(resource))) ?? services.at(-1);
    if (service === undefined) return [];
    const isSure =
      misplaced.length === addresses.length && services.some(({ resource }) => kindOf(resource) !== 'other');
    const severity = isSure ? missingConstraintSeverity(configuration, toolResults) : 'warning';
    return misplaced.map(({ resource, node }) =>
      finding('address-elsewhere', severity, resource.at, {
        message: `The address ${resource.id} can run on ${node} while ${service.resource.id} runs on ${service.node}.`,
        consequence: isSure
          ? 'Clients of this address then reach a server without the service.'
          : 'Unless that is intended, clients of this address then reach a server without the service.',
        remedy: 'Add the address to the service group, or colocate it with the service (score INFINITY).',
        // The report of a run cites this finding only if this IP address was misplaced.
        about: [valueOf(resource.params, 'ip') ?? ''],
      }),
    );
  });
  return distinctBy(found, placeText);
};
