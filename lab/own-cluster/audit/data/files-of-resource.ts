// Decides which of the supplied files belong to a resource.
import { basename } from 'node:path/posix';
import type { Configuration } from '../../cluster.ts';
import { pathsIn } from '../../input/service-files.ts';
import type { Resource } from '../../model/resource.ts';
import type { ServiceFile } from '../../model/service-file.ts';
import { isHarmless, softwareOfProgram } from '../../other-software.ts';
import { valueOf, type Line } from '../../source.ts';

export const unitNameOf = ({ type }: Resource): string => type.replace(/\.service$/, '');

export const pathsInParams = ({ params }: Resource): Line[] =>
  params.flatMap(({ value, at }) => pathsIn({ text: value, at }));

/** Returns the names of the programs that a resource runs itself, in a container, or through its script. */
function programsOf(resource: Resource): string[] {
  const started = (resource.ownScript?.services ?? []).map(unitNameOf);
  const inner = valueOf(resource.params, 'image', 'binfile');
  return [
    unitNameOf(resource),
    ...started,
    ...(inner === undefined ? [] : [basename(inner).replace(/:.*/, '')]),
  ];
}

/** Returns true if two names of programs or units are the same, or belong to the same known software. */
export function isSameProgram(one: string, other: string): boolean {
  const software = softwareOfProgram(one);
  return one === other || (software !== undefined && softwareOfProgram(other) === software);
}

/** Returns the units and files of variables with which a resource is started, and its own script. */
export function launchersOf({ serviceFiles }: Configuration, resource: Resource): ServiceFile[] {
  const units = programsOf(resource).flatMap((name) => [name, name.replace(/@.*/, '@')]);
  return serviceFiles.filter(({ file, path, role }) => {
    if (file === resource.ownScript?.file) return true;
    if (role !== 'launcher') return false;
    const names = (file.endsWith(path) ? file : path)
      .split('/')
      .slice(-3)
      .map((name) => name.replace(/\.service(?:\.d)?$/, ''));
    return names.some((name) => units.some((unit) => isSameProgram(unit, name)));
  });
}

const namedPathsOf = (configuration: Configuration, resource: Resource): string[] =>
  [...pathsInParams(resource), ...launchersOf(configuration, resource).flatMap(({ paths }) => paths)].map(
    ({ text }) => text,
  );

/** Returns the names of the known software that a resource runs. */
export function softwareRunBy(configuration: Configuration, resource: Resource): string[] {
  const binaries = namedPathsOf(configuration, resource).filter((path) => /\/s?bin\/[^/]+$/.test(path));
  return [...programsOf(resource), ...binaries].flatMap((name) => softwareOfProgram(name)?.name ?? []);
}

/**
 * Returns the files of settings that belong to the software of a resource, that are named after it, or that its
 * parameters or its unit name.
 */
export function filesOf(configuration: Configuration, resource: Resource): ServiceFile[] {
  const software = softwareRunBy(configuration, resource);
  const paths = namedPathsOf(configuration, resource);
  const names = programsOf(resource).map(stemOf);
  return configuration.serviceFiles.filter(({ role, path, isLoose, root, software: owner }) => {
    if (role !== 'settings') return false;
    if (owner !== undefined && software.includes(owner)) return true;
    const isNamed = (named: string): boolean =>
      isLoose
        ? basename(named) === basename(path)
        : path === named || (/^\/[^/]+\/./.test(named) && path.startsWith(`${named}/`));
    const [, folder = ''] = /^(?:\/usr\/local)?(?:\/etc|\/opt|\/srv|\/var\/lib)?\/([^/]+)/.exec(path) ?? [];
    const ownNames = isLoose ? [folder, basename(root)] : [folder];
    return (
      (paths.some(isNamed) && !isHarmless(folder)) || ownNames.some((name) => names.includes(stemOf(name)))
    );
  });
}

/** Returns what the names of a daemon, its unit and its files have in common, e.g. `wiki` for wikid.conf. */
const stemOf = (name: string): string =>
  name
    .toLowerCase()
    .replace(/[.@].*/, '')
    .replace(/(?:-server|(?<=.{3})d)$/, '');
