import { rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { shortLivedFabricSettings } from '../../machines/fabric/config.ts';
import { startFabric, stopFabric } from '../../machines/fabric/start.ts';
import { serversOf } from '../../machines/topology.ts';
import { together } from '../../util/concurrent.ts';
import { gateOf } from './arguments.ts';
import { fabricSockets, machineSockets, makePrivateFolder, nicSocket, runtimePointerFile } from './paths.ts';
import { machineSpec, type LabPlace } from './place.ts';
import { endMachine, killNow, nodesIn, strayProcesses } from './process.ts';

/** Makes the folder of a lab's sockets, and starts its fabric (the virtual switch). */
export async function prepareRuntime(place: LabPlace): Promise<void> {
  await makePrivateFolder(dirname(place.runtime));
  await makePrivateFolder(place.runtime);
  await writeFile(join(place.runtime, 'state-folder'), place.state);
  await writeFile(runtimePointerFile(place.state), place.runtime);
  const { topology, runtime } = place;
  const isVirtual = place.machines.accelerator.gateVersion !== undefined;
  // The fabric takes socket names relative to `directory`, so the helpers below get '' as their folder.
  await startFabric({
    directory: runtime,
    networks: topology.networks.map((network) => network.name),
    ports: topology.nodes.flatMap((node) =>
      node.nics.map((nic) => ({
        node: node.name,
        nic: nic.name,
        network: nic.network,
        socket: nicSocket('', node.name, nic.name),
      })),
    ),
    powerSwitch: serversOf(topology).map(({ name }) => ({
      node: name,
      channel: fabricSockets('', name).fence,
      monitor: machineSockets('', name).switchQmp,
    })),
    commands: topology.nodes.map(({ name }) => ({ node: name, ...fabricSockets('', name).commands })),
    ...(topology.serialLines && {
      serialLines: topology.serialLines.map(({ between: [one, other] }) => [
        fabricSockets('', one).serial,
        fabricSockets('', other).serial,
      ]),
    }),
    ...(isVirtual
      ? { gates: topology.nodes.map((node) => gateOf(machineSpec(place, node.name), node.name)) }
      : {}),
    controlSocket: 'fabric.sock',
    ...(place.isTemporary === true && isVirtual ? shortLivedFabricSettings : {}),
  });
}

/** Ends all processes of a lab, and removes the folder of its sockets. */
export async function endRuntime(runtime: string): Promise<void> {
  const nodes = await nodesIn(runtime);
  await together(nodes.map((node) => () => endMachine(machineSockets(runtime, node))));
  await together((await strayProcesses(runtime)).map((pid) => () => killNow(pid)));
  await stopFabric(runtime);
  await rm(runtime, { recursive: true, force: true });
}
