import type { Duplex } from 'node:stream';
import { createFenceQueue, type SwitchPower } from '../../../machines/fabric/fence-channel.ts';
import { fenceDevice } from '../../../machines/fabric/fencing.ts';
import { InfrastructureError, messageOf } from '../../../util/errors.ts';
import { hostClock } from '../../../util/time/lab-clock.ts';
import { pause } from '../../../util/time/wait.ts';
import { hasPower, type Hypervisor } from '../hypervisor.ts';
import type { FenceEvent, FenceConfig } from './files.ts';
import { guestScript } from '../../../util/programs/guest-program.ts';

type Server = FenceConfig['servers'][number];

export const fenceTerminalCommand = guestScript(new URL('terminal.sh', import.meta.url), {
  device: fenceDevice,
});

const maxHypervisorSilenceMs = 120_000;

export interface FenceServer {
  config: FenceConfig;
  hypervisor: Hypervisor;
  /**
   * Logs in to a server over SSH, runs `fenceTerminalCommand` there, and returns the stream of that terminal.
   */
  login: (server: Server) => Promise<Duplex>;
  record: (event: FenceEvent) => void;
  log: (line: string) => void;
  /** The pause before the next login to a server that is disconnected. Default: 1000. */
  retryMs?: number;
}

/**
 * Handles requests from the fence agents until all machines are off. The host logs in to each server over the
 * management network, so it needs no listening port, and faults on the cluster's networks cannot block
 * fencing.
 */
export async function serveFencing(server: FenceServer): Promise<void> {
  const { config, hypervisor, login, record, log, retryMs = 1000 } = server;
  let shouldExit = false;
  const terminals = new Map<string, Duplex>();
  const fencedOff = new Set<string>();

  const switchPower: SwitchPower = async (node, action) => {
    const id = config.servers.find((each) => each.node === node)?.id ?? '';
    const before = await hypervisor.state(id);
    const wasOn = hasPower(before);
    if (action === 'status') return { state: wasOn ? 'on' : 'off', atMs: hostClock.nowMs() };
    // Do not power on a machine that a fault or the user switched off. The qemu provider behaves the same
    // way.
    if (!wasOn && !fencedOff.has(node)) {
      if (action === 'on') throw new InfrastructureError(`${node} was not switched off by fencing`);
      return { state: 'off', atMs: hostClock.nowMs() };
    }
    // Power-cycle a paused machine instead: VirtualBox refuses to reset it, and resuming it first would let
    // it run unfenced.
    const isReset = action === 'reboot' && before === 'running';
    if (action !== 'on') {
      await (isReset ? hypervisor.reset(id) : hypervisor.powerOff(id));
      terminals.get(node)?.destroy();
      fencedOff.add(node);
    }
    const atMs = hostClock.nowMs();
    if (action === 'off') return { state: 'off', atMs };
    if (!isReset) await hypervisor.powerOn(id);
    fencedOff.delete(node);
    return { state: 'on', atMs };
  };
  const queue = createFenceQueue(
    config.servers.map(({ node }) => node),
    log,
    switchPower,
  );
  queue.watch((networkEvent) => {
    const result = queue.fencings().find(({ node }) => node === networkEvent.target);
    record({ event: networkEvent, ...(networkEvent.outcome === 'done' && { result }) });
  });

  const serveOnce = async (each: Server): Promise<void> => {
    const terminal = await login(each);
    terminals.set(each.node, terminal);
    fencedOff.delete(each.node);
    queue.serve(each.node, terminal);
    log(`${each.node} is connected`);
    await new Promise((resolve) => terminal.once('close', resolve));
    terminals.delete(each.node);
    log(`${each.node} is disconnected`);
  };
  /**
   * When the hypervisor stopped answering. It may just be restarting, so its machines count as running for
   * two more minutes.
   */
  let silentSinceMs: number | undefined;
  const allMachinesStopped = async (): Promise<boolean> => {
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
      while (!shouldExit) {
        // Ignore errors and retry: the login fails for as long as the server is down.
        await serveOnce(each).catch(() => undefined);
        if (terminals.size === 0 && (await allMachinesStopped())) shouldExit = true;
        else await pause(retryMs, undefined, hostClock);
      }
    }),
  );
}
