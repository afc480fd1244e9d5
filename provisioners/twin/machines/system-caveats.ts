// Reports how the software of a twin differs from that of the user's servers.
import type { Configuration } from '../../../lab/own-cluster/cluster.ts';
import { linesOf } from '../../../lab/own-cluster/source.ts';
import { versionsOf } from '../../../lab/own-cluster/versions.ts';
import { secretStandIn } from '../../../lab/util/text/secrets.ts';
import type { Input } from '../basics/input.ts';
import { always } from '../basics/occasions.ts';
import type { System } from '../basics/system.ts';
import type { TwinManager } from '../layout/manager-design.ts';
import { isMixed, nodesOf, type ChosenSystems } from '../layout/systems.ts';

export function addSystemCaveats(input: Input, chosen: ChosenSystems, manager: TwinManager): void {
  const { configuration, mainFile, addCaveat } = input;
  if (isMixed(chosen)) addMixedCaveats(input, chosen, manager);
  else {
    addCaveat(mainFile, `The twin runs ${softwareText(input, chosen.system, manager)}.`, 'routine');
    addVersionCaveats(input, configuration, chosen.system, 'the twin');
  }
  addCaveat(
    mainFile,
    'The cluster starts at every boot, and the servers have no firewall, SELinux or AppArmor of their own.',
    'routine',
    { what: 'a cluster manager that starts at boot', when: { causes: ['start-after-boot', 'no-server'] } },
  );
  const hasSecret = ({ text }: { text: string }): boolean => text.includes(secretStandIn);
  const secret = configuration.sources.filter(hasSecret).flatMap(linesOf).find(hasSecret);
  if (secret !== undefined) addCaveat(secret.at, 'Passwords and shared secrets are replaced.', 'routine');
}

function addMixedCaveats(input: Input, chosen: ChosenSystems, manager: TwinManager): void {
  const { mainFile, addCaveat } = input;
  for (const group of chosen.systemGroups) {
    const nodes = nodesOf(group).join(' and ');
    addCaveat(mainFile, `On ${nodes}, the twin runs ${softwareText(input, group.system, manager)}.`);
    for (const { node, configuration } of group.servers)
      addVersionCaveats(input, configuration, group.system, `the twin's ${node}`);
  }
  addCaveat(
    mainFile,
    `No server has been upgraded: each is newly installed, without files from an earlier release. The clients run Debian ${chosen.system.release}.`,
  );
}

function softwareText({ options }: Input, { release, versions }: System, { software }: TwinManager): string {
  const programs = (['DRBD', ...software] as const).map((name) => `${name} ${versions[name]}`);
  const text = `Debian ${release} with ${programs.join(', ')}`;
  const hasOwnPackages = options.debs !== undefined || options.apt !== undefined;
  return hasOwnPackages ? `${text}, unless your own packages replace them` : text;
}

/** @param machine what runs `system`, e.g. `the twin` */
function addVersionCaveats(
  { addCaveat }: Input,
  files: Configuration,
  { versions }: System,
  machine: string,
): void {
  for (const { name, value, at } of versionsOf(files)) {
    const isOtherGeneration = name !== 'system' && parseInt(value) !== parseInt(versions[name]);
    const reliance = { what: `${name} ${versions[name]}`, instead: value, when: always };
    if (value !== versions[name])
      addCaveat(
        at,
        `Your ${name} is ${value}; ${machine} runs ${versions[name]}.`,
        ...(isOtherGeneration ? [reliance] : []),
      );
  }
}
