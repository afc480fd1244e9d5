import type { Configuration } from '../../cluster.ts';
import type { Resource } from '../../model/resource.ts';
import {
  allMountsOf,
  ownerOf,
  isBelow,
  isInPlainClone,
  isPromotable,
  kindOf,
  resourcesOf,
  scriptedBy,
  serviceKinds,
} from '../../resources.ts';
import { mountPointOf, usualFolders } from './chain.ts';
import { activatorsOf, deviceOf, promotersOf, unnamedStorageOf } from './devices.ts';
import { containerVolumesOf } from './keeps-data.ts';
import { memoised } from '../../../util/memoised.ts';

/** A dependency of a resource: it works only on a node that runs one of the resources in `anyOf`. */
export interface Need {
  anyOf: Resource[];
  /** True if the resource's parameters show this dependency; false if it is a guess. */
  isSure: boolean;
}

/**
 * Returns the storage resources that each resource depends on. They are derived from its parameters, not from
 * constraints.
 */
export const storageNeedsOf = memoised((configuration: Configuration): ReadonlyMap<Resource, Need[]> => {
  const all = resourcesOf(configuration);
  const mounts = allMountsOf(configuration);
  const ownersOf = (some: readonly Resource[]): Resource[] =>
    some.map((each) => ownerOf(configuration, each));
  const usedGroups = all.flatMap((each) => activatorsOf(configuration, deviceOf(each)));
  const unusedDisks = unnamedStorageOf(configuration).filter((each) => kindOf(each) === 'drbd');
  const needs = (resource: Resource): Need[] => {
    const kind = kindOf(resource);
    const device = deviceOf(resource);
    if (kind === 'drbd' || kind === 'fence' || isPromotable(resource)) return [];
    if (isInPlainClone(resource) && device === undefined) return [];
    const paths = [
      ...resource.params.flatMap(({ value }) => (value.startsWith('/') ? value : [])),
      ...(resource.params.length > 0 ? [] : (usualFolders[kind] ?? [])),
      ...(containerVolumesOf(resource) ?? []),
      ...(kind === 'nfs' ? configuration.exports.map((each) => each.directory) : []),
    ];
    const parentMounts = mounts.filter(
      (each) =>
        mountPointOf(each) !== '/' &&
        ownerOf(configuration, each) !== resource &&
        !(kind === 'filesystem' && mountPointOf(each) === mountPointOf(resource)) &&
        paths.some((path) => isBelow(path, mountPointOf(each))),
    );
    const sure = [
      promotersOf(configuration, device),
      ...scriptedBy(resource, 'filesystem')
        .map((mount) => promotersOf(configuration, deviceOf(mount)))
        .filter((promoters) => !promoters.includes(resource)),
      activatorsOf(configuration, device),
      usedGroups.includes(resource) ? unusedDisks : [],
      ...[...Map.groupBy(parentMounts, mountPointOf).values()].map(ownersOf),
    ].filter(({ length }) => length > 0);
    if (sure.length > 0) return sure.map((anyOf) => ({ anyOf, isSure: true }));
    const usesMounts = serviceKinds.includes(kind) && kind !== 'export' && kind !== 'target';
    const likelyMounts = usesMounts ? ownersOf(mounts).filter((each) => !isInPlainClone(each)) : [];
    const likelyDisks = /^(?:\/dev\/|-[LU]|LABEL|UUID)/.test(device ?? '') ? unusedDisks : [];
    const likely = device === undefined ? likelyMounts : likelyDisks;
    return likely.length === 0 ? [] : [{ anyOf: likely, isSure: false }];
  };
  return new Map(all.map((each) => [each, needs(each)]));
});
