// Decides what a twin does about storage that no agent of the cluster manages.
import { usesDrbd } from '../../../lab/own-cluster/audit/coverage.ts';
import { chainsOf } from '../../../lab/own-cluster/audit/data/chain.ts';
import { managesStorage } from '../../../lab/own-cluster/audit/data/keeps-data.ts';
import { hasStorage } from '../../../lab/own-cluster/audit/data/unknown-data.ts';
import { unpromotedUsers } from '../../../lab/own-cluster/audit/storage.ts';
import type { Configuration, OwnCluster } from '../../../lab/own-cluster/cluster.ts';
import { nodeLists } from '../../../lab/own-cluster/nodes.ts';
import { managerOf, resourcesOf, scriptedBy } from '../../../lab/own-cluster/resources.ts';
import { NoTwinError, type Input } from '../basics/input.ts';
import { tgtFiles } from './iscsi-luns.ts';
import { runsUnchanged } from './provided-scripts.ts';

function calledFilesOf(configuration: Configuration): Set<string | undefined> {
  return new Set([
    ...resourcesOf(configuration).map(({ ownScript }) => ownScript?.file),
    ...(configuration.keepalived?.scripts ?? []).map(({ source }) => source?.file),
  ]);
}

/** Returns true if nothing that the twin runs can use DRBD, although the files define it. */
function hasUnusedDrbd(configuration: Configuration): boolean {
  const { drbd, keepalived, sources } = configuration;
  if (drbd === undefined || managerOf(configuration) === undefined || usesDrbd(configuration)) return false;
  // The backing disk of DRBD is local, so a twin must not pretend that it is shared.
  if (chainsOf(configuration).some(({ end }) => end.kind === 'backing-disk')) return false;
  const called = calledFilesOf(configuration);
  const scripts = [...sources.filter(({ file }) => called.has(file)), ...tgtFiles({ configuration })];
  const parameters = resourcesOf(configuration).flatMap(({ params }) => params.map(({ value }) => value));
  const isMentioned = [...scripts.map(({ text }) => text), ...parameters].some((text) =>
    text.includes('drbd'),
  );
  return !isMentioned && (keepalived?.scripts ?? []).every(({ source }) => source !== undefined);
}

function withoutDrbd(configuration: Configuration): Configuration {
  const sources = configuration.sources.filter(({ kind }) => kind !== 'drbd');
  const rest = { ...configuration, sources, drbd: undefined };
  if (rest.cib === undefined || nodeLists(rest).length > 0) return rest;
  // Only the DRBD files name the servers.
  const nodes = (nodeLists(configuration)[0] ?? []).map((node) => ({ ...node, addresses: [] }));
  return { ...rest, cib: { ...rest.cib, nodes } };
}

/** Leaves out the DRBD files if no resource uses them. */
export function withoutUnusedDrbd(cluster: OwnCluster, addCaveat: Input['addCaveat']): OwnCluster {
  const [first, ...others] = cluster.configurations;
  if (!cluster.configurations.every(hasUnusedDrbd)) return cluster;
  const [unused] = first.drbd?.resources ?? [];
  if (unused !== undefined)
    addCaveat(unused.at, `The twin has no DRBD, because lab has found nothing that uses ${unused.name}.`);
  return { ...cluster, configurations: [withoutDrbd(first), ...others.map(withoutDrbd)] };
}

/** @throws NoTwinError if the only storage is one that a script provides with a tool that twins lack */
export function ensureStorageIsKnown(cluster: OwnCluster): void {
  const [configuration] = cluster.configurations;
  if (hasStorage(configuration)) return;
  const called = calledFilesOf(configuration);
  const storage = cluster.sightings.find(({ role, at }) => role === 'storage' && called.has(at.file));
  if (storage !== undefined)
    throw new NoTwinError(
      storage.at,
      `a script provides the storage with ${storage.name}`,
      "twins keep data on ext4, XFS or a LUN; to test the running cluster, use 'lab measure'",
    );
}

/** @throws NoTwinError if the storage depends on a script of the user that the twin cannot run */
export function ensureStorageScriptsRun(input: Input): void {
  const { configuration } = input;
  for (const { user, unread } of unpromotedUsers(configuration))
    if (unread !== undefined && !runsUnchanged(input, unread))
      throw new NoTwinError(
        unread.at,
        `only ${unread.id} can promote the device of ${user.id}, and the twin does not have its script`,
        'add the script and the programs that it calls to the files',
      );
  for (const resource of resourcesOf(configuration)) {
    const { id, at, ownScript } = resource;
    const [gap] = ownScript?.unchecked ?? [];
    if (gap !== undefined && configuration.drbd !== undefined && !usesDrbd(configuration))
      throw new NoTwinError(gap.at, `lab cannot tell which disks the script of ${id} needs`, gap.remedy);
    if (!managesStorage(resource)) continue;
    if (!runsUnchanged(input, resource))
      throw new NoTwinError(
        at,
        `the script of ${id} promotes or mounts the data, but it calls a program that the twin does not have`,
        'supply that program, e.g. with twin.debs in lab.yaml, or add the resource to twin.keep to run it anyway',
      );
    if (configuration.cib !== undefined && scriptedBy(resource, 'drbd').length > 0)
      throw new NoTwinError(
        at,
        `the script of ${id} promotes DRBD, but in a twin with Pacemaker only ocf:linbit:drbd starts DRBD`,
        'use that agent in a copy of the files',
      );
  }
}
