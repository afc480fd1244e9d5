import { join } from 'node:path';
import { z } from 'zod';
import { UsageError } from '../../util/errors.ts';
import { didYouMean } from '../../util/did-you-mean.ts';
import type { Platform } from '../../machines/platforms/platform.ts';
import type { Topology } from '../../machines/topology.ts';
import { hardwareOf, macAddress, type Accelerator, type MachineSpec } from './arguments.ts';
import { managementMac } from './base.ts';
import {
  commandSockets,
  fenceSocket,
  gateSocket,
  machineSockets,
  nicSocket,
  nodeFiles,
  serialSocket,
} from './paths.ts';
import { VirtualHardware } from './virtual-time/hardware.ts';

/** What a later process needs to attach: `.lab/<name>/machines.json`. Holds the keys of the lab, mode 0600. */
export const Machines = z.strictObject({
  /** Version of the machines' build and of QEMU: a state saved under another one is not loaded. */
  stateVersion: z.string(),
  kernel: z.string(),
  initrd: z.string(),
  accelerator: z.strictObject({
    name: z.enum(['kvm', 'tcg']),
    threads: z.enum(['multi', 'single']),
    gateVersion: z.number().optional(),
    ...VirtualHardware.shape,
  }),
  privateKey: z.string(),
  publicKey: z.string(),
  hostKeys: z.record(z.string(), z.string()),
});
export type Machines = z.infer<typeof Machines>;

export interface LabPlace {
  name: string;
  topology: Topology;
  platform: Platform;
  isTemporary?: boolean | undefined;
  /** `.lab/<name>` */
  state: string;
  runtime: string;
  machines: Machines;
  hostFacts: Readonly<Record<string, string>>;
}

/** The command line of a node's machine. */
export function machineSpec(place: LabPlace, node: string): MachineSpec {
  const definition = place.topology.nodes.find((each) => each.name === node);
  if (definition === undefined) throw noSuchNode(place.topology, node);
  const files = nodeFiles(place.state, node);
  const hardware = hardwareOf(definition, place.topology);
  return {
    name: `${place.name}-${node}`,
    hardware,
    accelerator: place.machines.accelerator satisfies Accelerator,
    files: {
      kernel: place.machines.kernel,
      initrd: place.machines.initrd,
      disk: files.disk,
      console: files.console,
      ...machineSockets(place.runtime, node),
    },
    macs: {
      management: managementMac,
      nics: definition.nics.map((nic) => macAddress(place.name, node, nic.name)),
    },
    nicSockets: definition.nics.map((nic) => nicSocket(place.runtime, node, nic.name)),
    ...(hardware.secondSerial ? { serialSocket: serialSocket(place.runtime, node) } : {}),
    commandSocket: commandSockets(place.runtime, node).guest,
    ...(place.machines.accelerator.gateVersion !== undefined
      ? { gateSocket: gateSocket(place.runtime, node) }
      : {}),
    ...(definition.role === 'server' ? { fenceSocket: fenceSocket(place.runtime, node) } : {}),
  };
}

/** File into which a node's machine can be saved. */
export function outgoingFile(place: LabPlace, node: string): string {
  return join(nodeFiles(place.state, node).directory, 'saved');
}

export function noSuchNode(topology: Topology, node: string): UsageError {
  const names = topology.nodes.map((each) => each.name);
  return new UsageError(`there is no node ${JSON.stringify(node)} in this lab`, didYouMean(node, names));
}
