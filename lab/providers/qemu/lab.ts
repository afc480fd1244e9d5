import { rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { InterruptedError, InfrastructureError } from '../../util/errors.ts';
import { connectFabric, type FabricConnection } from '../../machines/fabric/client.ts';
import { consoleBytes, lastConsoleLines } from '../../machines/console-file.ts';
import { commandMachine } from '../../machines/commands/client.ts';
import type { RemoteMachine } from '../../machines/remote-machine.ts';
import { seedCommand, wake } from '../../machines/wake.ts';
import type { Lab, ShellAccess } from '../../provider.ts';
import { together } from '../../util/concurrent.ts';
import { hasVirtualTime } from '../../util/time/lab-clock.ts';
import { acceleratorName } from './arguments.ts';
import { withLastErrors } from './error-log.ts';
import { continueLoaded, createOverlay, quitMachine, saveState, sshPort, startMachine } from './machine.ts';
import { fabricSockets, machineSockets, nodeFiles } from './paths.ts';
import { machineSpec, type LabPlace } from './place.ts';
import { endMachine, killNow, processesIn, runningMachinePid } from './process.ts';
import { connectQmp, runState, type Qmp } from '../../machines/qmp.ts';
import { makeFolder } from '../../util/files/make-folder.ts';
import { nodeNamed } from '../../machines/topology.ts';

const bootTimeoutMs = 300_000;

/**
 * Attaches to running machines. With `watch`, `lab.broken` rejects if a machine dies. Without `watch`, the
 * QEMU monitors stay free for other commands, because a monitor serves only one client at a time.
 * @throws InfrastructureError if a machine's monitor does not answer
 */
export async function openLab(place: LabPlace, { watch: watchAll }: { watch: boolean }): Promise<Lab> {
  const { topology, state, runtime } = place;
  const names = topology.nodes.map((node) => node.name);
  const fabric: FabricConnection = await connectFabric(runtime);
  await fabric.takePart(); // Join the virtual clock, if there is one.
  const monitors = new Map<string, Qmp>();
  /**
   * Nodes that lab itself is stopping or has stopped, so that the end of their process does not count as a
   * crash.
   */
  const mayBeDown = new Set<string>();
  /** NICs with an unplugged cable, as `<node> <nic>`. */
  const unplugged = new Set<string>();
  let closing = false;
  const { promise: broken, reject } = Promise.withResolvers<never>();
  const reportBroken = (message: string, hint?: string): void => {
    reject(new InfrastructureError(message, hint));
  };
  broken.catch(() => undefined);
  void fabric.lost.then((error) => {
    reportBroken(`the fabric ended unexpectedly: ${error.message}`, `see ${join(runtime, 'fabric.log')}`);
  });

  const lastLines = (node: string, lines: number, fromByte?: number): Promise<string> =>
    lastConsoleLines(nodeFiles(state, node).console, lines, fromByte);
  const watch = (node: string, qmp: Qmp): void => {
    monitors.set(node, qmp);
    // Report I/O errors on the host. QEMU would pause the guest or pass the error on, and either looks like a
    // cluster failure.
    qmp.on('BLOCK_IO_ERROR', (data) => {
      const reason = z.object({ reason: z.string() }).safeParse(data).data?.reason ?? 'I/O error';
      reportBroken(`the host cannot store the disk of ${node} in ${state}: ${reason}`);
    });
    void qmp.ended.then(async () => {
      if (closing || mayBeDown.has(node) || monitors.get(node) !== qmp) return;
      const message = `${node} ended unexpectedly; last lines of its console:\n${await lastLines(node, 15)}`;
      reportBroken(withLastErrors(message, machineSockets(runtime, node)));
    });
  };
  const pidOf = (node: string) => runningMachinePid(runtime, nodeNamed(topology.nodes, node).name);
  const connecting = new Map<string, Promise<Qmp>>();
  const monitorOf = async (node: string): Promise<Qmp> => {
    const connected = monitors.get(node);
    if (connected !== undefined) return connected;
    return await connecting.getOrInsertComputed(node, () =>
      connectMonitor(node).finally(() => connecting.delete(node)),
    );
  };
  const connectMonitor = async (node: string): Promise<Qmp> => {
    if ((await pidOf(node)) === undefined)
      throw new InfrastructureError(`${node} is not running`, 'run lab up');
    const qmp = await connectQmp(machineSockets(runtime, node).qmp, node);
    watch(node, qmp);
    return qmp;
  };

  const accessTo = async (node: string): Promise<ShellAccess> => ({
    host: '127.0.0.1',
    port: await sshPort(machineSockets(runtime, node).qmp, node),
    user: 'root',
    privateKey: place.machines.privateKey,
    hostKey: place.machines.hostKeys[node] ?? '',
  });
  const machines = names.map((name) => commandMachine(name, fabricSockets(runtime, name).commands.clients));
  const machine = (node: string): RemoteMachine => nodeNamed(machines, node);
  const powerOff = async (node: string): Promise<void> => {
    mayBeDown.add(node);
    const pid = await pidOf(node);
    if (pid !== undefined) await killNow(pid);
    const qmp = monitors.get(node);
    monitors.delete(node);
    qmp?.close();
    await endMachine(machineSockets(runtime, node));
    machine(node).setAway('its power is off');
  };
  /**
   * Returns the current date on another machine. `node` boots with this date, so that its clock is not behind
   * the others.
   */
  const dateOfOthers = async (node: string): Promise<string | undefined> => {
    const answers = await Promise.all(
      machines
        .filter(({ name }) => name !== node)
        .map((each) => each.exec('date -u +%Y-%m-%dT%H:%M:%S', { timeoutMs: 5000 }).catch(() => undefined)),
    );
    return answers.find((answer) => answer !== undefined)?.stdout.trim();
  };
  const reachable: Lab['reachable'] = async (node, timeoutMs, signal) => {
    const options = { timeoutMs, everyMs: 300, signal };
    await wake(machine(node), `${node} to take commands`, () => seedCommand(node), options);
  };

  const lab: Lab = {
    name: place.name,
    provider: 'qemu',
    accelerator: acceleratorName(place.machines.accelerator),
    topology,
    platform: place.platform,
    machine,
    machines,
    network: fabric,
    fabric,
    hostFacts: place.hostFacts,
    hostProcesses: () => processesIn(place.runtime),
    broken,
    power: async (node, wanted) => {
      await powerOff(node);
      if (wanted === 'off') return;
      const date = hasVirtualTime() ? await dateOfOthers(node) : undefined;
      const qmp = await startMachine({ ...machineSpec(place, node), date });
      // Unplug the cables again, because a new QEMU process starts with all links up.
      for (const { name: nic } of nodeNamed(topology.nodes, node).nics)
        if (unplugged.has(`${node} ${nic}`)) await qmp.command('set_link', { name: nic, up: false });
      mayBeDown.delete(node);
      watch(node, qmp);
    },
    powerState: async (node) => {
      if ((await pidOf(node)) === undefined) return 'off';
      const status = await runState(await monitorOf(node));
      if (status === 'running') return 'running';
      // QEMU reports `prelaunch` for a node that was powered off by fencing.
      return ['shutdown', 'guest-panicked', 'prelaunch'].includes(status) ? 'off' : 'paused';
    },
    pause: async (node) => {
      await (await monitorOf(node)).command('stop');
    },
    resume: async (node) => {
      await (await monitorOf(node)).command('cont');
    },
    link: async (node, nic, wanted) => {
      await (await monitorOf(node)).command('set_link', { name: nic, up: wanted === 'up' });
      if (wanted === 'up') unplugged.delete(`${node} ${nic}`);
      else unplugged.add(`${node} ${nic}`);
    },
    reachable,
    shellAccess: accessTo,
    console: lastLines,
    consoleBytes: (node) => consoleBytes(nodeFiles(state, node).console),
    snapshot: async (name, progress, signal) => {
      await progress.step('freeze the cluster', async () => {
        const qmps = new Map<string, Qmp>();
        for (const node of names) qmps.set(node, await monitorOf(node));
        if (signal.aborted) throw new InterruptedError();
        for (const node of names) mayBeDown.add(node);
        await Promise.all([...qmps.values()].map((qmp) => qmp.command('stop')));
        await Promise.all([...qmps].map(([node, qmp]) => saveState(qmp, node)));
        await Promise.all(
          [...qmps].map(async ([node, qmp]) => {
            await quitMachine(qmp, machineSpec(place, node).files);
            monitors.delete(node);
            machine(node).disconnect();
          }),
        );
        await storeSnapshot(place, name);
      });
      await Promise.all(
        (await resumeFrom(place, name)).map(async ([node, qmp]) => {
          mayBeDown.delete(node);
          watch(node, qmp);
          await reachable(node, bootTimeoutMs, signal);
        }),
      );
    },
    close: () => {
      closing = true;
      for (const each of machines) each.setAway('the connection to its cluster is closed');
      for (const qmp of monitors.values()) qmp.close();
      monitors.clear();
      fabric.close();
    },
  };
  try {
    if (watchAll) await together(names.map((node) => () => monitorOf(node)));
  } catch (error) {
    lab.close();
    throw error;
  }
  return lab;
}

export function snapshotDirectory(state: string, name: string): string {
  return join(state, 'snapshots', name);
}

/**
 * Moves the disks and memory images of the stopped machines into the snapshot's folder, which gets its final
 * name once complete.
 */
async function storeSnapshot(place: LabPlace, name: string): Promise<void> {
  const target = snapshotDirectory(place.state, name);
  const incomplete = `${target}.new`;
  await rm(incomplete, { recursive: true, force: true });
  await makeFolder(incomplete);
  for (const { name: node } of place.topology.nodes) {
    await rename(nodeFiles(place.state, node).disk, join(incomplete, `${node}.qcow2`));
    await rename(nodeFiles(place.state, node).saved, join(incomplete, `${node}.memory`));
  }
  await writeFile(join(incomplete, 'complete'), `${new Date().toISOString()}\n`);
  await rm(target, { recursive: true, force: true });
  await rename(incomplete, target);
}

/**
 * Starts every machine from a snapshot, on a fresh overlay of its frozen disk, and resumes them together once
 * all are loaded.
 * @returns each node with its monitor
 */
export async function resumeFrom(place: LabPlace, name: string): Promise<(readonly [string, Qmp])[]> {
  const directory = snapshotDirectory(place.state, name);
  const started = await together(
    place.topology.nodes.map(({ name: node }) => async () => {
      const files = nodeFiles(place.state, node);
      await makeFolder(files.directory);
      await createOverlay(files.disk, join(directory, `${node}.qcow2`), 'qcow2');
      await writeFile(files.console, '');
      const qmp = await startMachine(machineSpec(place, node), join(directory, `${node}.memory`));
      return [node, qmp] as const;
    }),
  );
  await Promise.all(started.map(([, qmp]) => continueLoaded(qmp)));
  return started;
}
