import { join } from 'node:path';
import { cpuFacts } from '../machines/host/processor.ts';
import type { Box } from '../machines/platforms/box.ts';
import { InfrastructureError } from '../util/errors.ts';
import type { Platform } from '../machines/platforms/platform.ts';
import type { Progress } from '../util/progress.ts';
import { providerCapabilities, type Lab, type LabRequest, type Provider } from '../provider.ts';
import { makeFolder } from '../util/files/make-folder.ts';
import { together } from '../util/concurrent.ts';
import type { PackageSource } from '../machines/platforms/package-source.ts';
import { blamingTheHost } from './restore-failure.ts';
import { rememberLab } from './vagrant/all-labs.ts';
import { keepRulesOverReboots } from './vagrant/guest-network/rules.ts';
import { hasPower, type Hypervisor, type MachineId } from './vagrant/hypervisor.ts';
import { startFencing, stopFencing, untilFencingWorks } from './vagrant/fencing/client.ts';
import { fencingFiles } from './vagrant/fencing/files.ts';
import { fenceConfigOf, openVagrantLab, type VagrantSetup } from './vagrant/lab.ts';
import { makeMachines } from './vagrant/make.ts';
import { machineId, readState } from './vagrant/state.ts';
import { destroyMachines, existingMachines, removeProject } from './vagrant/unmake.ts';
import { rememberStart } from '../machines/host/started.ts';

/** The options of the libvirt and VirtualBox providers. */
export interface BoxProviderOptions {
  home: string;
  boxFor: (platform: Platform) => Box | undefined;
  packages?: PackageSource;
}

export interface VagrantProviderOptions {
  /** Folder that holds the labs' folders. */
  home: string;
  hypervisor: Hypervisor;
  /** Whether the guests will run on software emulation. */
  emulated: (platform: Platform, progress: Progress, signal: AbortSignal) => Promise<boolean>;
  /** Returns the box from which the nodes are cloned, after making it available to Vagrant. */
  box: (platform: Platform, progress: Progress, signal: AbortSignal, emulated: boolean) => Promise<Box>;
}

/**
 * Returns true for a port that lab's Vagrantfile or its `auto_correct` may have chosen. Other ports come from
 * a user's `config.ssh.port`.
 */
const isForwardedPort = (port: number): boolean =>
  (port >= 20_000 && port < 30_000) || (port >= 2200 && port <= 2250);

/**
 * Runs labs on machines that Vagrant makes. Power, cables and snapshots are controlled through virsh or
 * VBoxManage.
 */
export function vagrantProvider({ home, hypervisor, emulated, box }: VagrantProviderOptions): Provider {
  const idsOf = async ({ name, topology }: LabRequest): Promise<MachineId[]> => {
    const found: MachineId[] = [];
    for (const node of topology.nodes) {
      const id = await machineId(join(home, name), node.name, hypervisor.name);
      if (id !== undefined) found.push({ node, id });
    }
    return found;
  };

  /** Returns undefined if a machine is missing or incomplete. */
  const loadSetup = async (request: LabRequest): Promise<VagrantSetup | undefined> => {
    const directory = join(home, request.name);
    const state = await readState(directory, hypervisor.name, request.topology);
    const ids = await idsOf(request);
    const [first] = ids;
    if (state === undefined || first === undefined || ids.length < request.topology.nodes.length)
      return undefined;
    const states = await Promise.all(ids.map(({ id }) => hypervisor.state(id)));
    if (states.includes('missing')) return undefined;
    return {
      ...request,
      directory,
      state,
      hypervisor,
      ids: new Map(ids.map(({ node, id }) => [node.name, id])),
      accelerator: await hypervisor.accelerator(first.id),
      hostFacts: {
        ...cpuFacts(),
        box: state.box,
        ...state.versions,
        ...(await hypervisor.facts()),
      },
    };
  };

  const open = async (setup: VagrantSetup, options?: { checkEveryMs: number }): Promise<Lab> => {
    // Vagrant changes a port that is in use when it starts a machine, and restoring a snapshot changes it
    // back.
    for (const [node, id] of setup.ids) {
      const ssh = setup.state.nodes[node]?.ssh;
      if (ssh !== undefined && isForwardedPort(ssh.port))
        ssh.port = (await hypervisor.sshPort?.(id)) ?? ssh.port;
    }
    // Start the fencing process if it is not running, e.g. because the machines were started with plain
    // `vagrant up`.
    await startFencing(setup.directory, fenceConfigOf(setup));
    return openVagrantLab(setup, options);
  };

  /** Opens the lab and waits until every node answers. If one does not, the machines are left running. */
  const openAndWait = async (
    setup: VagrantSetup,
    signal: AbortSignal,
    prepare?: typeof keepRulesOverReboots,
  ): Promise<Lab> => {
    const lab = await open(setup, { checkEveryMs: 3000 });
    try {
      await together(
        lab.topology.nodes.map(({ name, role }) => async (inner) => {
          await lab.reachable(name, 300_000, inner);
          await prepare?.(lab.machine(name), inner);
          if (role === 'server') await untilFencingWorks(setup.directory, lab.machine(name), inner);
        }),
        signal,
      );
      return lab;
    } catch (error) {
      lab.close();
      throw error;
    }
  };

  return {
    name: hypervisor.name,
    capabilities: providerCapabilities[hypervisor.name],
    resumesUp: true,
    up: async (request, progress, signal) => {
      const directory = join(home, request.name);
      // If the state file exists, the machines may already be provisioned, so replace them. Otherwise resume
      // creating them.
      if ((await readState(directory, hypervisor.name, request.topology)) !== undefined)
        await progress.step('remove the old machines', (inner) =>
          destroyMachines(directory, { progress: inner, signal }),
        );
      await rememberLab({ directory, provider: hypervisor.name });
      const isEmulated = await emulated(request.platform, progress, signal);
      await makeMachines({
        request,
        directory,
        hypervisor,
        emulated: isEmulated,
        box: await box(request.platform, progress, signal, isEmulated),
        progress,
        signal,
      });
      const setup = await loadSetup(request);
      if (setup === undefined)
        throw new InfrastructureError(
          `vagrant up succeeded, but machines are missing in ${directory}`,
          'run lab down --purge, then lab up',
        );
      if (request.fences === true) await makeFolder(fencingFiles(directory).folder, { mode: 0o700 });
      await rememberStart(hypervisor.name, process.env);
      const prepare = request.platform.init === 'systemd' ? keepRulesOverReboots : undefined;
      return await openAndWait(setup, signal, prepare);
    },
    attach: async (request, _signal, { evenBroken = false } = {}) => {
      const setup = await loadSetup(request);
      const states = new Map<string, string>();
      for (const { node, id } of await idsOf(request)) states.set(node.name, await hypervisor.state(id));
      const all = [...states.values()];
      if (!(evenBroken ? all.some(hasPower) : all.every((state) => state === 'running'))) return undefined;
      if (setup === undefined) {
        if (!evenBroken) return undefined;
        const lost = request.topology.nodes.find(({ name }) => (states.get(name) ?? 'missing') === 'missing');
        const why = lost ? `the machine ${lost.name} is missing` : 'its vagrant.json is missing or invalid';
        throw new InfrastructureError(`cluster '${request.name}' is incomplete: ${why}`, 'run lab up');
      }
      return await open(setup);
    },
    restore: async (request, snapshot, progress, signal) => {
      const setup = await loadSetup(request);
      const ids = await idsOf(request);
      if (setup === undefined || !(await hypervisor.hasSnapshot(ids, snapshot))) return undefined;
      return await progress.step('restore the snapshot of all nodes', async () => {
        // Restart the fencing process: its SSH sessions would not survive the restore, and it might exit
        // while all machines are off.
        await stopFencing(setup.directory);
        await hypervisor.restoreSnapshot(ids, snapshot).catch(blamingTheHost(request.name));
        return await openAndWait(setup, signal);
      });
    },
    destroy: async (name, { purge }) => {
      const directory = join(home, name);
      if (purge) return removeProject(directory);
      await stopFencing(directory);
      const ids = await existingMachines(directory, hypervisor.name);
      await together(ids.map((id) => () => hypervisor.powerOff(id)));
    },
  };
}

/** True when at least one machine of the lab is running or paused. */
export async function runsOnVagrant(home: string, name: string, hypervisor: Hypervisor): Promise<boolean> {
  for (const id of await existingMachines(join(home, name), hypervisor.name))
    if (hasPower(await hypervisor.state(id))) return true;
  return false;
}
