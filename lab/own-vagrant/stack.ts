import { basename, dirname } from 'node:path';
import { z } from 'zod';
import { writeIntervalSetting } from '../../provisioners/parts/cluster/cluster-settings.ts';
import type { Topology } from '../machines/topology.ts';
import type { ProjectStack, Setting, Settings } from '../stack.ts';
import type { VagrantProject } from '../stack/vagrant-project.ts';
import { readKnownMachines, topologyOf } from './machines/known-machines.ts';
import { isProjectRunning } from './machines/life-cycle.ts';
import { openProjectLab } from './machines/project-lab.ts';
import { healthOf } from './targets/healthy.ts';
import { machineOfTarget, serversOf, targetsOf } from './targets/roles.ts';
import { zeroOrMillisecondsBetween } from '../stack/setting-values.ts';

function secondsSetting(name: string, current: number, description: string): Setting {
  const rule = 'must be a whole number of seconds from 1 to 3600';
  const schema = z.coerce.number(rule).int(rule).min(1, rule).max(3600, rule);
  return { name, description, unit: 's', defaults: { current }, schema };
}

const settings: readonly Setting[] = [
  {
    name: 'on',
    description:
      'The server to break: its name, each, or active. If lab cannot tell which one is active, it breaks each.',
    defaults: { current: 'active' },
    schema: z.string().min(1),
  },
  secondsSetting(
    'watch.seconds',
    60,
    'How long a fault lasts at least, and how long lab watches a server that has returned. ' +
      'It must exceed the time in which the cluster notices a fault.',
  ),
  secondsSetting(
    'detection.seconds',
    10,
    'How long the cluster takes to give up a silent server. Brief faults, such as that of link-flap, are timed by it.',
  ),
  secondsSetting('wait.seconds', 300, 'How long lab waits for blocked clients, and for the command healthy.'),
  secondsSetting(
    'resync.seconds',
    120,
    'How long lab waits for a resync before the next failure, if lab.yaml has no command healthy.',
  ),
  {
    ...writeIntervalSetting,
    description: `${writeIntervalSetting.description} 0 means 100 ms, or 250 ms without hardware virtualisation.`,
    defaults: { current: 0 },
    schema: zeroOrMillisecondsBetween(10, 60_000),
  },
];

/** lab installs nothing in the user's machines. */
const labOnly = ['client.files', 'client.packages', 'load', 'pause.seconds'];

function validate(given: Settings): string[] {
  return labOnly.filter((name) => name in given).map((name) => `${name} does not apply to a Vagrant project`);
}

/**
 * Returns a project as a stack, without running its Vagrantfile.
 * @param takenNames those of the built-in stacks
 */
export function projectStack(project: VagrantProject, takenNames: readonly string[]): ProjectStack {
  // It has no machines until they have been started once.
  const topology = (): Topology => {
    const machines = readKnownMachines(project)?.machines ?? [];
    return topologyOf(machines, serversOf(project, machines));
  };
  return {
    name: nameOf(project.file, takenNames),
    title: `The Vagrant project in ${dirname(project.file)}`,
    project,
    settings,
    validate,
    topology,
    health: (lab, _settings, { signal }) => healthOf(project, lab, signal),
    logFiles: ['/var/log/syslog', '/var/log/messages'],
    attach: async () => {
      const known = readKnownMachines(project);
      return known !== undefined && (await isProjectRunning(project))
        ? openProjectLab(project, known)
        : undefined;
    },
    usesOnlyServers: () => {
      const servers = topology().nodes.flatMap(({ name, role }) => (role === 'server' ? name : []));
      const clients = targetsOf(project).map(machineOfTarget);
      return clients.length > 0 && clients.every((client) => servers.includes(client ?? ''));
    },
  };
}

/** A project is named after its folder. */
function nameOf(file: string, takenNames: readonly string[]): string {
  const words = basename(dirname(file))
    .toLowerCase()
    .match(/[a-z0-9]+/g) ?? ['project'];
  const name = words.join('-').slice(0, 31).replace(/-$/, '');
  return takenNames.includes(name) ? `${name}-vagrant` : name;
}
