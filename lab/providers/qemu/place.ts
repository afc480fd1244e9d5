import { existsSync } from 'node:fs';
import { z } from 'zod';
import { nodeNamed } from '../../machines/topology.ts';
import { Accelerator, hardwareOf, macAddress, type MachineSpec } from './arguments.ts';
import { fabricSockets, machineSockets, nicSocket, nodeFiles } from './paths.ts';
import type { LabRequest } from '../../provider.ts';

/**
 * `.lab/<name>/machines.json`, which later commands read to reach the machines. It has mode 0600, as it holds
 * SSH keys.
 */
export const Machines = z.strictObject({
  /**
   * The format of the saved machine states, including the QEMU version. States in a different format are not
   * loaded.
   */
  stateVersion: z.string(),
  kernel: z.string(),
  initrd: z.string(),
  /** The kernel and ram disk of each node that runs another system. */
  otherBootFiles: z.record(z.string(), z.strictObject({ kernel: z.string(), initrd: z.string() })).optional(),
  accelerator: Accelerator,
  privateKey: z.string(),
  publicKey: z.string(),
  hostKeys: z.record(z.string(), z.string()),
});
export type Machines = z.infer<typeof Machines>;

/** Returns false if an image that a node boots from has been removed from the cache. */
export function hasKernels(machines: Machines): boolean {
  return [machines, ...Object.values(machines.otherBootFiles ?? {})].every(({ kernel }) =>
    existsSync(kernel),
  );
}

/** A lab with its folders and machines. */
export interface LabPlace extends LabRequest {
  /** The folder `.lab/<name>`. */
  state: string;
  /** The folder with the sockets. */
  runtime: string;
  machines: Machines;
  hostFacts: Readonly<Record<string, string>>;
}

/** Returns the settings from which the QEMU command line of a node is built. */
export function machineSpec(place: LabPlace, node: string): MachineSpec {
  const { runtime, machines } = place;
  const definition = nodeNamed(place.topology.nodes, node);
  const hardware = hardwareOf(definition, place.topology);
  const sockets = fabricSockets(runtime, node);
  const { kernel, initrd } = machines.otherBootFiles?.[node] ?? machines;
  return {
    name: `${place.name}-${node}`,
    hardware,
    accelerator: machines.accelerator,
    files: {
      kernel,
      initrd,
      ...nodeFiles(place.state, node),
      ...machineSockets(runtime, node),
    },
    nicMacs: definition.nics.map((nic) => macAddress(place.name, node, nic.name)),
    nicSockets: definition.nics.map((nic) => nicSocket(runtime, node, nic.name)),
    ...(hardware.secondSerial ? { serialSocket: sockets.serial } : {}),
    commandSocket: sockets.commands.guest,
    ...(machines.accelerator.gateVersion !== undefined ? { gateSocket: sockets.gate } : {}),
    ...(definition.role === 'server' ? { fenceSocket: sockets.fence } : {}),
  };
}
