import { basename, dirname } from 'node:path';
import { z } from 'zod';
import { writeIntervalSetting } from '../../provisioners/parts/cluster/cluster-settings.ts';
import type { Topology } from '../machines/topology.ts';
import type { Setting, Settings, Stack } from '../stack.ts';
import type { FaultTargets } from '../stack/fault-targets.ts';
import type { VagrantProject } from '../stack/vagrant-project.ts';
import { UsageError } from '../util/errors.ts';
import { readKnownMachines, topologyOf } from './machines/known-machines.ts';
import { anyLinux } from './machines/project-lab.ts';
import { healthOf } from './targets/healthy.ts';
import { serversOf } from './targets/roles.ts';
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
  secondsSetting('wait.seconds', 300, 'How long lab waits for blocked clients, and for the command healthy.'),
  secondsSetting(
    'resync.seconds',
    120,
    'How long second-failure waits for a resync, if lab.yaml has no command healthy.',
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

/** Returns a function that throws, for all that needs a cluster that lab has built. */
export function notBuiltByLab({ file }: VagrantProject): () => never {
  return () => {
    throw new UsageError(
      `this needs a cluster that lab builds, but ${file} builds this one`,
      'docs/guides/own-vagrant.md lists the commands for a Vagrant project',
    );
  };
}

/**
 * Returns a project as a stack, without running its Vagrantfile.
 * @param takenNames those of the built-in stacks
 */
export function projectStack(project: VagrantProject, takenNames: readonly string[]): Stack {
  const refuse = notBuiltByLab(project);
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
    platform: () => anyLinux,
    faultTargets: () => faultTargetsOf(topology()),
    health: (lab, _settings, { signal }) => healthOf(project, lab, signal),
    secretNames: [],
    logFiles: ['/var/log/syslog', '/var/log/messages'],
    versionsCommand: ':',
    ...{ plan: refuse, service: refuse, services: refuse, preferredActive: refuse, active: refuse },
    ...{ redundant: refuse, monitors: refuse, readBack: refuse, manager: refuse, phases: refuse },
    ...{ budget: refuse, timing: refuse, timeouts: refuse, waits: refuse },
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

/** Faults take their defaults from here. lab knows only the networks, so the others need their options. */
export function faultTargetsOf({ nodes }: Topology): FaultTargets {
  const network = nodes.flatMap(({ nics }) => nics).find(({ name }) => name !== 'eth0')?.network ?? '';
  const unknown = (what: string, hint: string): never => {
    throw new UsageError(`lab does not know ${what} of a Vagrant project`, hint);
  };
  const commandHint = 'use a step with run, or lab ssh';
  return {
    networks: { service: network, replication: network, heartbeat: [network] },
    fences: false,
    get clusterService() {
      return unknown('the cluster manager', 'name a unit, e.g. service=patroni');
    },
    get daemons() {
      return unknown(
        'the daemons',
        `use stop-service with service=<unit>; to kill a process, ${commandHint}`,
      );
    },
    get replication() {
      return unknown('the disks and the replication', 'name a port= or a path=, if the fault takes one');
    },
    get bootAlone() {
      return unknown('the timers', commandHint);
    },
    get moves() {
      return unknown('the commands', commandHint);
    },
    revive: () => unknown('the commands', commandHint),
  };
}
