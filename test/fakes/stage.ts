import type { FaultTargets } from '../../lab/stack/fault-targets.ts';
import type { Stage } from '../../lab/scenario.ts';
import { fakeTopology } from './lab.ts';

const order = (title: string) => (node: string) => ({ node, title: `${title} ${node}`, command: title });

export const fakeTargets: FaultTargets = {
  networks: { service: 'lan', replication: 'lan', heartbeat: ['lan'] },
  clusterService: 'heartbeat',
  revive: order('revive'),
  fences: false,
  sbd: { watchdogMs: 5000, disks: { node: 'storage', names: ['lab-sbd0'] } },
  bootAlone: { waitMs: 30_000, from: 'initdead' },
  daemons: [
    { process: 'heartbeat', service: 'heartbeat' },
    { process: 'rpc.mountd', service: 'nfs-mountd' },
    { process: 'corosync', service: 'pacemaker' },
    { process: 'pacemakerd', service: 'pacemaker' },
    { process: 'apache2', service: 'apache2' },
    { process: 'tgtd', service: 'tgt' },
  ],
  replication: {
    tcpPort: 7788,
    stateCommand: 'cat /proc/drbd',
    silenceMs: 10_500,
    backingDisk: 'lab-data',
    mountPoint: '/data',
    reattach: order('reattach'),
    discard: (victim, survivor) => [order('discard')(victim), order('connect')(survivor)],
  },
  clientReturns: order('mount'),
  moves: { standby: order('standby'), takeover: order('takeover') },
};

/** A stage that records what a scenario calls. */
export function fakeStage(changes: Partial<Stage> = {}): { stage: Stage; calls: string[] } {
  const calls: string[] = [];
  const call =
    (name: string) =>
    (...args: unknown[]): Promise<void> => {
      calls.push([name, ...args.filter((arg) => ['string', 'number'].includes(typeof arg))].join(' '));
      return Promise.resolve();
    };
  const stage: Stage = {
    settings: {},
    timeouts: { takeoverMs: 1, redundancyMs: 2, failbackMs: 3 },
    faultTargets: () => fakeTargets,
    nicsOf: () => ['eth1'],
    detectionMs: 10_000,
    failsBack: true,
    clients: ['sv01', 'sv02'],
    until: () => Promise.resolve({ servers: {} }),
    topology: fakeTopology,
    state: () => ({ servers: {} }),
    rest: call('rest'),
    baseline: call('baseline'),
    active: () => Promise.resolve('nfs02'),
    servers: ['nfs01', 'nfs02'],
    peerOf: (node) => (node === 'nfs01' ? 'nfs02' : 'nfs01'),
    inject: async ({ name }, node) => {
      await call('inject')(name, node);
      return { elapsedMs: 1800 };
    },
    heal: async ({ name }, node) => {
      await call('heal')(name, node);
    },
    window: async ({ name, title: _title, ...request }, during) => {
      const options = Object.entries(request).map(([key, value]) => `${key}=${String(value)}`);
      calls.push(['window', name, ...options.sort()].join(' '));
      await during();
      calls.push('end of window');
    },
    clientsWrite: call('clientsWrite'),
    serviceOn: call('serviceOn'),
    settled: async () => {
      await call('settled')();
      return 'nfs02';
    },
    bothActive: call('bothActive'),
    runCommand: async ({ node, command }) => {
      await call('order')(node, command);
    },
    read: () => Promise.resolve(''),
    see: async ({ node, prints }) => {
      await call('see')([node].flat().join(' '), String(prints));
      return '';
    },
    redundant: call('redundant'),
    caughtUp: call('caughtUp'),
    observe: call('observe'),
    writerReturns: call('writerReturns'),
    ...changes,
  };
  return { stage, calls };
}
