import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { InfrastructureError, UsageError, messageOf } from '../../util/errors.ts';
import { consoleBytes, lastConsoleLines } from '../../machines/console-file.ts';
import { SshMachine } from '../../machines/ssh.ts';
import { alignClock } from '../../machines/wake.ts';
import { didYouMean } from '../../util/did-you-mean.ts';
import type { Platform } from '../../machines/platforms/platform.ts';
import type { Lab } from '../../provider.ts';
import { serversOf, type Node, type Topology } from '../../machines/topology.ts';
import { waitFor } from '../../util/wait.ts';
import { makeFolder } from '../../util/make-folder.ts';
import { isFencedOff, isFencingServed, startFencing, untilFencingWorks } from './fencing/client.ts';
import { fencingFiles, type FenceOrder } from './fencing/files.ts';
import { guestNetwork } from './guest-network.ts';
import type { Hypervisor, MachineId } from './hypervisor.ts';
import type { VagrantState } from './state.ts';

export interface VagrantPlace {
  name: string;
  topology: Topology;
  platform: Platform;
  /** `.lab/<name>` */
  directory: string;
  state: VagrantState;
  hypervisor: Hypervisor;
  /** By node. */
  ids: ReadonlyMap<string, string>;
  accelerator: string;
  hostFacts: Readonly<Record<string, string>>;
}

const bootTimeoutMs = 600_000;

/**
 * Attaches to machines that run.
 * @param checkEveryMs how often to check whether they still run; a machine that does not breaks the lab. Not checked by default
 */
export function openVagrantLab(place: VagrantPlace, { checkEveryMs }: { checkEveryMs?: number } = {}): Lab {
  const { topology, hypervisor, state, directory } = place;
  const names = topology.nodes.map((node) => node.name);
  const mayBeDown = new Set<string>();
  let closing = false;
  let tellBroken: (error: Error) => void = () => undefined;
  const broken = new Promise<never>((_, reject) => {
    tellBroken = reject;
  });
  broken.catch(() => undefined);

  const idOf = (node: string): MachineId => {
    const definition = topology.nodes.find((each) => each.name === node);
    const id = place.ids.get(node);
    if (definition === undefined || id === undefined) throw noSuchNode(topology.nodes, node);
    return { node: definition, id };
  };
  const everyId = names.map(idOf);
  const machines = names.map(
    (node) =>
      new SshMachine(node, () => {
        if (closing) throw new InfrastructureError(`the connection to ${place.name} is closed`);
        return Promise.resolve(endpointOf(place, node));
      }),
  );
  const machine = (node: string): SshMachine => {
    const found = machines.find((each) => each.name === node);
    if (found === undefined) throw noSuchNode(topology.nodes, node);
    return found;
  };
  const awaken = async (node: string, timeoutMs: number, signal?: AbortSignal): Promise<void> => {
    const target = machine(node);
    target.setAway(undefined);
    target.wallClock.reset();
    target.monotonicClock.reset();
    await waitFor(
      `${node} to answer SSH`,
      async () => {
        await target.exec(':', { timeoutMs: 20_000 });
        await alignClock(target, 20_000);
        return { done: true, value: true };
      },
      { timeoutMs, everyMs: 500, signal },
    );
  };
  const lastLines = (node: string, lines: number, fromByte?: number): Promise<string> =>
    lastConsoleLines(consoleFile(directory, node), lines, fromByte);
  let looking = false;
  const isDown = async ({ node, id }: MachineId): Promise<string | undefined> => {
    if (mayBeDown.has(node.name)) return undefined;
    const seen = await hypervisor.state(id);
    return seen === 'running' || seen === 'paused' || mayBeDown.has(node.name) ? undefined : seen;
  };
  const lookAround = async (): Promise<void> => {
    for (const each of everyId) {
      const { name } = each.node;
      if ((await isDown(each)) === undefined || (await isFencedOff(directory, name))) continue;
      // Fencing may have switched it on again meanwhile.
      const seen = await isDown(each);
      if (seen === undefined) continue;
      tellBroken(
        new InfrastructureError(
          `${name} is ${seen}; last lines of its console:\n${await lastLines(name, 15)}`,
        ),
      );
    }
    if (mayBeDown.size < names.length && !(await isFencingServed(directory)))
      tellBroken(new InfrastructureError('the fence server has ended', `see ${fencingFiles(directory).log}`));
  };
  const timer =
    checkEveryMs !== undefined
      ? setInterval(() => {
          if (looking) return;
          looking = true;
          lookAround()
            .catch((error: unknown) => {
              tellBroken(new InfrastructureError(`${hypervisor.name} does not answer: ${messageOf(error)}`));
            })
            .finally(() => {
              looking = false;
            });
        }, checkEveryMs).unref()
      : undefined;
  const network = guestNetwork(
    {
      topology,
      machine,
      macOf: (node, nic) => state.nodes[node]?.macs[nic] ?? '',
      isOff: (node) => mayBeDown.has(node),
    },
    directory,
  );

  return {
    name: place.name,
    provider: hypervisor.name,
    accelerator: place.accelerator,
    topology,
    platform: place.platform,
    machine,
    machines,
    network,
    fabric: undefined,
    hostFacts: place.hostFacts,
    broken,
    power: async (node, wanted) => {
      mayBeDown.add(node);
      const { id } = idOf(node);
      await hypervisor.powerOff(id);
      machine(node).setAway('its power is off');
      if (wanted === 'off') return;
      await hypervisor.powerOn(id);
      // It has ended if no machine had power.
      await startFencing(directory, fenceOrderOf(place));
      mayBeDown.delete(node);
    },
    powerState: async (node) => {
      const seen = await hypervisor.state(idOf(node).id);
      return seen === 'running' || seen === 'paused' ? seen : 'off';
    },
    pause: (node) => hypervisor.pause(idOf(node).id),
    resume: (node) => hypervisor.resume(idOf(node).id),
    link: (node, nic, wanted) => hypervisor.link(idOf(node), nic, wanted),
    reachable: awaken,
    console: lastLines,
    consoleBytes: (node) => consoleBytes(consoleFile(directory, node)),
    shellAccess: (node) => {
      const { host, port, user, privateKey, hostKey } = endpointOf(place, node);
      return Promise.resolve({ host, port, user, privateKey, hostKey });
    },
    snapshot: async (name, progress, signal) => {
      await progress.step('keep a snapshot of all nodes', async () => {
        for (const each of machines) each.disconnect();
        await hypervisor.takeSnapshot(everyId, name);
        await keepSnapshot(directory, name);
      });
      await Promise.all(names.map((node) => awaken(node, bootTimeoutMs, signal)));
      for (const server of serversOf(topology))
        await untilFencingWorks(directory, machine(server.name), signal);
    },
    close: () => {
      closing = true;
      clearInterval(timer);
      network.close();
      for (const each of machines) each.disconnect();
    },
  };
}

export function fenceOrderOf(place: VagrantPlace): FenceOrder {
  return {
    provider: place.hypervisor.name,
    machines: [...place.ids.values()],
    servers: serversOf(place.topology).map(({ name }) => ({
      node: name,
      id: place.ids.get(name) ?? '',
      ssh: endpointOf(place, name),
    })),
  };
}

function endpointOf(
  { state, platform }: VagrantPlace,
  node: string,
): { host: string; port: number; user: string; privateKey: string; hostKey: string } & {
  algorithms?: NonNullable<Platform['ssh']>;
} {
  const known = state.nodes[node];
  if (known === undefined) throw new InfrastructureError(`vagrant.json does not list ${node}`);
  return {
    ...known.ssh,
    user: 'root',
    privateKey: state.privateKey,
    hostKey: known.hostKey,
    ...(platform.ssh === undefined ? {} : { algorithms: platform.ssh }),
  };
}

/** The serial console of a node, which its hypervisor writes. */
export function consoleFile(directory: string, node: string): string {
  return join(directory, 'nodes', node, 'console.log');
}

function noSuchNode(nodes: readonly Node[], node: string): UsageError {
  return new UsageError(
    `there is no node ${JSON.stringify(node)} in this lab`,
    didYouMean(
      node,
      nodes.map((each) => each.name),
    ),
  );
}

/** Notes in the lab's folder that the hypervisor has a snapshot of this name of every node. */
async function keepSnapshot(directory: string, name: string): Promise<void> {
  const folder = join(directory, 'snapshots', name);
  await makeFolder(folder);
  await writeFile(join(folder, 'complete'), `${new Date().toISOString()}\n`);
}
