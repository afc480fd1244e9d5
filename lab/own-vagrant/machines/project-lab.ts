import { readFile } from 'node:fs/promises';
import type { Platform } from '../../machines/platforms/platform.ts';
import { nodeNamed } from '../../machines/topology.ts';
import { untilTakesCommands } from '../../machines/wake.ts';
import type { Lab } from '../../provider.ts';
import { guestRules } from '../../providers/vagrant/guest-network/rules.ts';
import { hasPower, type Hypervisor, type MachineId } from '../../providers/vagrant/hypervisor.ts';
import { nativePath } from '../../providers/vagrant/ssh-config.ts';
import type { VagrantProject } from '../../stack/vagrant-project.ts';
import { awaitAll } from '../../util/concurrent.ts';
import { serversOf } from '../targets/roles.ts';
import { bootsOf } from './boots.ts';
import { topologyOf, type KnownMachines, sshConfigOf } from './known-machines.ts';
import { rootOn } from './survey.ts';
import { hypervisorNamed, keepMachinesOption } from './vagrant.ts';
import { findProcesses } from '../../util/programs/find-processes.ts';

/** All that faults need to know about the user's system. */
const anyLinux: Platform = {
  name: 'own',
  title: 'the box of the Vagrantfile',
  init: 'systemd',
  // Some versions of systemd document a single -f as a clean shutdown.
  haltNowCommand: 'halt -f -f',
};

/** The machines of a project, as faults see them. Disposing of it waits until Vagrant has ended. */
export interface ProjectLab extends Lab, AsyncDisposable {
  readonly hypervisor: Hypervisor;
  readonly ids: readonly MachineId[];
}

/** The user's machines have no console for lab, and their frames are not captured. */
export function openProjectLab(project: VagrantProject, known: KnownMachines): ProjectLab {
  const hypervisor = hypervisorNamed(known.provider);
  const topology = topologyOf(known.machines, serversOf(project, known.machines));
  const machines = known.machines.map(({ name, ssh }) => rootOn(name, ssh));
  const machine = (node: string) => nodeNamed(machines, node);
  const knownOf = (node: string) => nodeNamed(known.machines, node);
  const idOf = (node: string): MachineId => ({ node: nodeNamed(topology.nodes, node), id: knownOf(node).id });
  const macOf = (node: string, nic: string): string =>
    knownOf(node).nics.find(({ name }) => name === nic)?.mac ?? '';
  // A machine has its id among its arguments. The others are lab's ssh and its `vagrant up`.
  const marks = new Set([...known.machines.map(({ id }) => id), sshConfigOf(project), keepMachinesOption]);
  const hostProcesses = () => findProcesses((words) => words.some((word) => marks.has(word)));
  const canApplyRules = known.machines.every(
    ({ programs }) => programs.includes('perl') && programs.includes('nft'),
  );
  const boots = bootsOf(project, known.machines);
  const closed = new AbortController();
  const close = (): void => {
    closed.abort();
    void boots.stop();
    for (const each of machines) each.disconnect();
  };

  return {
    name: project.file,
    provider: known.provider,
    accelerator: known.accelerator,
    hostFacts: known.hostFacts,
    ...(process.platform === 'linux' && { hostProcesses }),
    platform: anyLinux,
    topology,
    hypervisor,
    ids: known.machines.map(({ name }) => idOf(name)),
    machine,
    machines,
    fabric: undefined,
    network: {
      observer: 'none',
      ...guestRules({ topology, machine, macOf }, closed.signal),
      // lab injects no rule unless every machine can apply it, and the others could not even be asked.
      ...(!canApplyRules && { rules: () => Promise.resolve([]) }),
      observe: () => Promise.resolve({ stop: () => Promise.resolve() }),
      fencings: () => Promise.resolve([]),
      lastFrameFromMs: () => Promise.resolve(null),
    },
    // The cluster's own fence agents may switch machines, so no state is unexpected.
    broken: Promise.withResolvers<never>().promise,
    power: async (node, wanted) => {
      await hypervisor.powerOff(knownOf(node).id);
      machine(node).disconnect();
      if (wanted === 'on') boots.begin(node);
    },
    powerState: async (node) => {
      const state = await hypervisor.state(knownOf(node).id);
      if (!hasPower(state)) return 'off';
      return state === 'paused' ? state : 'running';
    },
    pause: (node) => hypervisor.pause(knownOf(node).id),
    resume: (node) => hypervisor.resume(knownOf(node).id),
    link: async (node, nic, wanted) => {
      await hypervisor.link(idOf(node), nic, wanted);
      // TCP would wait for minutes before it uses the cable again.
      if (nic === 'eth0') machine(node).disconnect();
    },
    snapshot: (name) =>
      hypervisor.takeSnapshot(
        known.machines.map((each) => idOf(each.name)),
        name,
      ),
    reachable: (node, timeoutMs, signal) => boots.complete(machine(node), timeoutMs, signal),
    shellAccess: async (node) => {
      const { ssh, hostKey } = knownOf(node);
      const privateKey = await readFile(nativePath(ssh.identityFile), 'utf8');
      return { ...ssh, privateKey, hostKey, viaSudo: ssh.user !== 'root' };
    },
    console: () => Promise.resolve(''),
    consoleBytes: () => Promise.resolve(0),
    close,
    [Symbol.asyncDispose]: async () => {
      close();
      await boots.stop();
    },
  };
}

const answersWithinMs = 120_000;

/** Waits until the machines run commands again, after a snapshot or a restore. */
export async function untilAllAnswer({ machines }: Lab, signal?: AbortSignal): Promise<void> {
  const limits = { timeoutMs: answersWithinMs, everyMs: 200, signal };
  await awaitAll(machines.map((machine) => untilTakesCommands(machine, machine.name, limits)));
}
