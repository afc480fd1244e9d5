import { posix } from 'node:path';
import type { Duplex } from 'node:stream';
import { createFenceQueue, type PressPower } from '../../../machines/fabric/fence-channel.ts';
import { fenceDevice } from '../../../machines/fabric/fencing.ts';
import { InfrastructureError, messageOf } from '../../../util/errors.ts';
import { hostClock } from '../../../util/lab-clock.ts';
import { pause } from '../../../util/wait.ts';
import type { Hypervisor } from '../hypervisor.ts';
import type { FenceEvent, FenceConfig } from './files.ts';

type Server = FenceConfig['servers'][number];

/**
 * A shell command that links the fence device, which is a serial port under qemu, to the terminal of this SSH session. An old session may
 * end after a new one has begun, so each session removes only its own link.
 */
export const offerTerminal = [
  'stty raw -echo',
  'own=$(tty)',
  `trap '[ "$(readlink ${fenceDevice})" != "$own" ] || rm ${fenceDevice}' EXIT`,
  "trap 'exit' HUP",
  `mkdir -p ${posix.dirname(fenceDevice)}`,
  `ln -sfn "$own" ${fenceDevice}`,
  'sleep infinity',
].join('; ');

const maxHypervisorSilenceMs = 120_000;

const hasPower = (state: string): boolean => state === 'running' || state === 'paused';

export interface FenceServer {
  config: FenceConfig;
  hypervisor: Hypervisor;
  /** Logs in to a server, and returns the terminal that it has offered to the fence agent. */
  login: (server: Server) => Promise<Duplex>;
  record: (event: FenceEvent) => void;
  log: (line: string) => void;
  /** The pause before the next login to a server that is disconnected. Default: 1000. */
  retryMs?: number;
}

/**
 * Serves the fence agents of a cluster until none of its machines runs. The host logs in to each server over the provider's own
 * network, so it opens no port, and no fault of the cluster's networks stops a request.
 */
export async function serveFencing(server: FenceServer): Promise<void> {
  const { config, hypervisor, login, record, log, retryMs = 1000 } = server;
  let isOver = false;
  const terminals = new Map<string, Duplex>();
  const switchedOff = new Set<string>();

  const press: PressPower = async (node, action) => {
    const id = config.servers.find((each) => each.node === node)?.id ?? '';
    const before = await hypervisor.state(id);
    const wasOn = hasPower(before);
    if (action === 'status') return { state: wasOn ? 'on' : 'off', atMs: hostClock.nowMs() };
    // As under qemu, fencing does not give power to a machine that a fault or a person has switched off.
    if (!wasOn && !switchedOff.has(node)) {
      if (action === 'on') throw new InfrastructureError(`${node} was not switched off by fencing`);
      return { state: 'off', atMs: hostClock.nowMs() };
    }
    // VirtualBox refuses to reset a paused machine, and it must not run again before its reset.
    const isReset = action === 'reboot' && before === 'running';
    if (action !== 'on') {
      await (isReset ? hypervisor.reset(id) : hypervisor.powerOff(id));
      terminals.get(node)?.destroy();
      switchedOff.add(node);
    }
    const atMs = hostClock.nowMs();
    if (action === 'off') return { state: 'off', atMs };
    if (!isReset) await hypervisor.powerOn(id);
    switchedOff.delete(node);
    return { state: 'on', atMs };
  };
  const queue = createFenceQueue(
    config.servers.map(({ node }) => node),
    log,
    press,
  );
  queue.watch((networkEvent) => {
    const result = queue.fencings().find(({ node }) => node === networkEvent.target);
    record({ sighting: networkEvent, ...(networkEvent.outcome === 'done' && { result }) });
  });

  const serveOnce = async (each: Server): Promise<void> => {
    const terminal = await login(each);
    terminals.set(each.node, terminal);
    switchedOff.delete(each.node);
    queue.serve(each.node, terminal);
    log(`${each.node} is connected`);
    await new Promise((resolve) => terminal.once('close', resolve));
    terminals.delete(each.node);
    log(`${each.node} is disconnected`);
  };
  /** When the hypervisor stopped answering. That is tolerated for a while, because it may be restarting while its machines keep running. */
  let silentSinceMs: number | undefined;
  const haveEnded = async (): Promise<boolean> => {
    try {
      const states = await Promise.all(config.machines.map((id) => hypervisor.state(id)));
      silentSinceMs = undefined;
      return !states.some(hasPower);
    } catch (error) {
      log(messageOf(error));
      return hostClock.nowMs() - (silentSinceMs ??= hostClock.nowMs()) > maxHypervisorSilenceMs;
    }
  };
  await Promise.all(
    config.servers.map(async (each) => {
      while (!isOver) {
        // The login fails for as long as the server is down.
        await serveOnce(each).catch(() => undefined);
        if (terminals.size === 0 && (await haveEnded())) isOver = true;
        else await pause(retryMs, undefined, hostClock);
      }
    }),
  );
}
