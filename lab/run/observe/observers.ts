import { serversOf } from '../../machines/topology.ts';
import type { Lab } from '../../provider.ts';
import type { Service } from '../../stack.ts';
import { addressWatch } from '../../stack/address-watch.ts';
import { together } from '../../util/concurrent.ts';
import type { LabSpec } from '../cluster/spec.ts';
import { keepCalibrating } from './calibration.ts';
import { watchSelfResets } from './consoles.ts';
import type { Journal } from './journal.ts';
import { networkEventRecorder } from './network-events.ts';
import { watchedNodes, type WatchedNodes } from './watched-nodes.ts';

/**
 * Observes a run: the network, the monitors that the stack runs inside the nodes, and the clocks of the
 * nodes.
 */
export interface Observers extends Pick<WatchedNodes, 'leave' | 'rejoin'> {
  /** Safe to call twice. With `hurry`, the clocks are not read a last time. */
  stop(options?: { hurry: boolean }): Promise<void>;
}

export async function startObservers(
  lab: Lab,
  { stack, settings }: Pick<LabSpec, 'stack' | 'settings'>,
  service: Pick<Service, 'address' | 'furtherAddresses' | 'tcpPort'>,
  journal: Journal,
): Promise<Observers> {
  // Captured frames carry guest timestamps, so calibrate the guests' clocks before the first frame arrives.
  if (lab.network.observer !== 'fabric')
    await Promise.all(lab.machines.map((machine) => machine.calibrate(8)));
  const addresses = [service.address, ...(service.furtherAddresses ?? [])];
  const nodes = watchedNodes({
    lab,
    journal,
    resets: await watchSelfResets(lab, journal),
    listMonitors: () => [
      ...stack.monitors(lab, settings),
      ...serversOf(lab.topology).map(({ name }) => addressWatch(name, addresses)),
    ],
  });
  const network = await observeNetwork(lab, journal, { addresses, tcpPort: service.tcpPort }, nodes.onFenced);
  const calibration = keepCalibrating(lab.machines, nodes.isIgnored);

  let isStopped = false;
  const stop: Observers['stop'] = async ({ hurry } = { hurry: false }) => {
    if (isStopped) return;
    isStopped = true;
    calibration.cancel();
    await nodes.stopRejoining();
    if (!hurry) await calibration.readLast();
    await network.stop().catch(() => undefined);
    await nodes.stopMonitors(hurry ? 1000 : 5000);
  };
  try {
    await together(lab.machines.map((machine) => () => nodes.watch(machine.name)));
    return { leave: nodes.leave, rejoin: nodes.rejoin, stop };
  } catch (error) {
    await stop({ hurry: true });
    throw error;
  }
}

/** Records who uses the service's addresses, retransmissions, and fencing. */
function observeNetwork(
  lab: Lab,
  journal: Journal,
  { addresses, tcpPort }: Pick<Service, 'tcpPort'> & { addresses: string[] },
  onFenced: (node: string) => void,
): ReturnType<Lab['network']['observe']> {
  const noteNetworkEvent = networkEventRecorder(lab, journal, addresses);
  const filter = {
    arp: true,
    holderOf: addresses,
    announcerOf: addresses,
    serverOf: addresses,
    tcpPort,
    fencing: true,
  };
  return lab.network.observe(filter, (event) => {
    if (event.kind === 'fencing' && event.outcome === 'done' && event.action !== 'on') onFenced(event.target);
    noteNetworkEvent(event);
  });
}
