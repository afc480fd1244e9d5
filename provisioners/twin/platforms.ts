import type { OwnPackages, Platform } from '../../lab/machines/platforms/platform.ts';
import type { Stack } from '../../lab/stack.ts';
import type { System } from './basics/system.ts';
import { oneSystemHint } from './layout/mixed-limits.ts';
import { isMixed, nodesOf, type ChosenSystems } from './layout/systems.ts';

/** Returns a system with the user's own packages. */
export function platformWith({ platform }: System, packages: OwnPackages | undefined): Platform {
  return packages === undefined ? platform : { ...platform, image: { ...platform.image, own: packages } };
}

/** Returns what a provider must know about a twin whose servers run different systems. */
export function mixedPlatformsOf(
  chosen: ChosenSystems,
  packages: OwnPackages | undefined,
): Pick<Stack, 'otherPlatforms' | 'needs'> {
  if (!isMixed(chosen)) return {};
  const [, ...newer] = chosen.systemGroups;
  const platforms = newer.flatMap((group) =>
    nodesOf(group).map((node) => [node, platformWith(group.system, packages)] as const),
  );
  const setting = chosen.systemGroups
    .map((group) => `Debian ${group.system.release} on ${nodesOf(group).join(', ')}`)
    .join(' and ');
  return {
    otherPlatforms: Object.fromEntries(platforms),
    needs: () => [
      {
        capability: 'mixed-systems',
        setting,
        hint: `use --provider qemu, which needs Linux; or, ${oneSystemHint}`,
      },
    ],
  };
}
