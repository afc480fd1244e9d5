import { z } from 'zod';
import { named } from '../../util/input/did-you-mean.ts';
import { oneOf } from '../../util/input/strict-schema.ts';
import { busyDevice } from '../busy-device.ts';
import { busyMount } from '../busy-mount.ts';
import { clockJump } from '../clock-jump.ts';
import { cpuLimit } from '../cpu-limit.ts';
import { diskError } from '../disk-error.ts';
import { diskFull } from '../disk-full.ts';
import { diskStall } from '../disk-stall.ts';
import { fenceDevice } from '../fence-device.ts';
import { flap } from '../flap.ts';
import { freeze } from '../freeze.ts';
import { halt } from '../halt.ts';
import { interfaceDown } from '../interface-down.ts';
import { killDaemon } from '../kill-daemon.ts';
import { largeFrames } from '../large-frames.ts';
import { linkCut } from '../link-cut.ts';
import { memoryPressure } from '../memory-pressure.ts';
import { partition } from '../partition.ts';
import { pause } from '../pause.ts';
import { portCut } from '../port-cut.ts';
import { powerOff } from '../power-off.ts';
import { reboot } from '../reboot.ts';
import { reset } from '../reset.ts';
import { slowDisk } from '../slow-disk.ts';
import { delayed, lossy, throttled } from '../slow-link.ts';
import { stopService } from '../stop-service.ts';
import {
  affectedTrafficOf,
  diskOf,
  mountOf,
  networkFor,
  replicationOf,
  targetsFor,
  nicOf,
} from './fault-site.ts';
import { numberOption, faultOf, type NamedFault } from './named-fault.ts';

export type { NamedFault };

const between = {
  peer: z.string().optional().describe('only traffic with this node (default: all nodes)'),
  network: z.string().optional().describe('only on this network (default: all networks they share)'),
  direction: oneOf(['both', 'out', 'in'])
    .optional()
    .describe('out for sent, in for received traffic (default: both)'),
};
const nic = {
  nic: z.string().optional().describe('network interface, e.g. eth1 (default: the one to the clients)'),
};

const mount = {
  path: z
    .string()
    .regex(/^\/[^\n]*$/, 'must begin with /')
    .optional()
    .describe('mount point, e.g. / (default: the data file system)'),
};
const disk = {
  path: z
    .string()
    .optional()
    .describe('selects the disk by its mount point (default: the disk of the first service)'),
};

const unitName = z
  .string()
  .regex(/^[a-z0-9][a-z0-9.-]{0,40}$/, 'must consist of lower-case letters, digits, dots and hyphens');

/**
 * Each fault has a name, a summary, the evidence that it has taken effect, its options, and a function that
 * creates it.
 */
export const namedFaults: readonly NamedFault[] = [
  faultOf(
    'halt',
    'sync, then stop the kernel (halt -f); the machine stays on',
    'console output; no frame for 3 s',
    {},
    () => halt,
  ),
  faultOf('power-off', 'cut the power', 'power state; no frame for 1.5 s', {}, () => powerOff()),
  faultOf('reboot', 'reboot cleanly: services stop first', 'console output', {}, () => reboot()),
  faultOf('reset', 'press the reset button', 'power state', {}, () => reset()),
  faultOf(
    'freeze',
    'pause the machine; afterwards it does not know that time has passed',
    'power state; no frame for 1.5 s',
    {},
    () => freeze(),
  ),
  faultOf(
    'pause',
    'stop all services and lose all frames, while the clock continues',
    'frozen control groups',
    {},
    (_values, _site, limits) => pause(limits),
  ),
  faultOf(
    'link-cut',
    'unplug a network cable; the node sees that the link is down',
    'no carrier; no frame for 1.5 s',
    nic,
    (values, site) => linkCut(nicOf(values, site)),
  ),
  {
    ...faultOf(
      'flap',
      'unplug a network cable and plug it in again, repeatedly',
      'four changes of carrier',
      {
        ...nic,
        out: numberOption(0.1, 3600).default(2).describe('seconds unplugged, each time (default: 2)'),
        in: numberOption(0.1, 3600).default(2).describe('seconds plugged in, each time (default: 2)'),
      },
      (values, site) => flap(nicOf(values, site), { outMs: values.out * 1000, inMs: values.in * 1000 }),
    ),
    endsWithProcess: true,
  },
  faultOf(
    'partition',
    'drop network traffic; the link stays up',
    'active rules; number of dropped frames',
    between,
    (values, site, limits) => partition(affectedTrafficOf(values, site), limits),
  ),
  faultOf(
    'delay',
    'delay network traffic',
    'active rules; number of affected frames',
    {
      ms: numberOption(1, 60_000).describe('milliseconds in each direction'),
      jitter: numberOption(0, 60_000)
        .default(0)
        .describe('random variation, plus or minus milliseconds (default: 0)'),
      ...between,
    },
    (values, site, limits) =>
      delayed(affectedTrafficOf(values, site), { delayMs: values.ms, jitterMs: values.jitter }, limits),
  ),
  faultOf(
    'loss',
    'drop some of the network traffic',
    'active rules; number of affected frames',
    { percent: numberOption(0.1, 100).describe('share of the frames to drop'), ...between },
    (values, site, limits) => lossy(affectedTrafficOf(values, site), values.percent / 100, limits),
  ),
  faultOf(
    'rate',
    'limit the network bandwidth',
    'active rules; number of affected frames',
    { kbit: numberOption(1, 10_000_000).describe('kilobits per second'), ...between },
    (values, site, limits) => throttled(affectedTrafficOf(values, site), values.kbit * 125, limits),
  ),
  faultOf(
    'port-cut',
    'block a TCP port; other traffic passes',
    'active rules; number of dropped packets',
    {
      port: numberOption(1, 65_535)
        .refine(Number.isInteger, 'must be a whole number')
        .optional()
        .describe('port number (default: the replication port)'),
    },
    ({ port }, site, limits) => portCut(port ?? replicationOf(site).tcpPort, limits),
  ),
  faultOf(
    'large-frames',
    'drop the large frames that the node receives; small ones pass',
    'active rule; number of dropped frames',
    {
      bytes: numberOption(100, 9000)
        .transform(Math.floor)
        .default(1000)
        .describe('largest packet that passes (default: 1000)'),
      network: z.string().optional().describe('network (default: the replication network)'),
    },
    ({ bytes, network }, site, limits) => {
      const { cidr } = named('network', network ?? networkFor('replication', site), site.topology.networks);
      return largeFrames(cidr, bytes, limits);
    },
  ),
  faultOf(
    'interface-down',
    'take a network interface down inside the node; it keeps its addresses',
    'the state of the interface',
    nic,
    (values, site, limits) => interfaceDown(nicOf(values, site), limits),
  ),
  faultOf(
    'stop-service',
    'stop a service cleanly',
    'state in systemd',
    { service: unitName.optional().describe('systemd unit (default: the cluster manager)') },
    ({ service }, site, limits) => {
      const hint = 'name a unit, e.g. service=patroni';
      return stopService(service ?? targetsFor('the cluster manager', hint, site).clusterService, limits);
    },
  ),
  faultOf(
    'kill-daemon',
    'kill or suspend all processes of a daemon',
    'state of its processes',
    {
      daemon: z
        .string()
        .optional()
        .describe('a daemon of the stack, e.g. rpc.mountd (default: heartbeat, corosync or keepalived)'),
      signal: oneOf(['KILL', 'STOP'])
        .default('KILL')
        .describe('KILL ends the processes, STOP freezes them (default: KILL)'),
    },
    ({ daemon, signal }, site, limits) => {
      const hint = 'use stop-service with service=<unit>; to kill a process, use a step with run, or lab ssh';
      const daemons = targetsFor('the daemons', hint, site).daemons.map((each) => ({
        ...each,
        name: each.process,
      }));
      return killDaemon(named('daemon', daemon ?? daemons[0]?.name ?? '', daemons), signal, limits);
    },
  ),
  faultOf(
    'disk-error',
    'return I/O errors from the replicated disk',
    'a direct read fails with EIO',
    disk,
    (values, site, limits) => diskError(diskOf(values, site), limits),
  ),
  faultOf(
    'disk-stall',
    'make the replicated disk hang',
    'a direct read gets no answer for 2 s',
    disk,
    (values, site, limits) => diskStall(diskOf(values, site), limits),
  ),
  faultOf('disk-full', 'fill a file system', 'a write fails with ENOSPC', mount, (values, site, limits) =>
    diskFull(mountOf(values, site), limits),
  ),
  faultOf(
    'slow-disk',
    'make every request to the replicated disk take longer',
    'the time of a direct read',
    {
      ...disk,
      ms: numberOption(5, 15_000).default(200).describe('milliseconds for each request (default: 200)'),
    },
    (values, site, limits) => slowDisk(diskOf(values, site), values.ms, limits),
  ),
  faultOf(
    'busy-mount',
    'keep a file system busy with processes that respawn when killed',
    'a process has it open',
    mount,
    (values, site, limits) => busyMount(mountOf(values, site), limits),
  ),
  faultOf(
    'busy-device',
    'keep the device of a file system open',
    'a process has it open',
    mount,
    (values, site, limits) => busyDevice(mountOf(values, site), limits),
  ),
  faultOf(
    'fence-device',
    'make the fence device fail when this node uses it; with the option act= or answer=, it works, but slowly',
    'the fence agent reports it',
    {
      act: numberOption(0.1, 3600).optional().describe('seconds until it cuts the power'),
      answer: numberOption(0.1, 3600).optional().describe('seconds from the power cut until it answers'),
      device: z
        .string()
        .regex(/^\w[\w.-]*$/, 'must be the id of a resource')
        .optional()
        .describe('only this device of a twin (default: all)'),
    },
    ({ act = 0, answer = 0, device = '*' }, _site, limits) =>
      fenceDevice({ actSeconds: act, answerSeconds: answer, fails: act + answer === 0 }, [device], limits),
  ),
  faultOf(
    'clock-jump',
    'change the system clock',
    'the wall clock, compared with the monotonic clock',
    { seconds: numberOption(-1e9, 1e9).describe('seconds to add; negative to set it back') },
    ({ seconds }, _site, limits) => clockJump(seconds, limits),
  ),
  faultOf(
    'memory-pressure',
    'use up the memory',
    'available memory',
    { leave: numberOption(1, 1e6).default(16).describe('MiB to leave free (default: 16)') },
    ({ leave }, _site, limits) => memoryPressure(leave, limits),
  ),
  faultOf(
    'cpu-limit',
    'starve the services of CPU time; the kernel and real-time processes are not affected',
    'the CPU time that a test process gets',
    {
      percent: numberOption(1, 80)
        .transform(Math.floor)
        .default(5)
        .describe('share of one processor (default: 5)'),
    },
    ({ percent }, _site, limits) => cpuLimit(percent, limits),
  ),
];

/** @throws UsageError for an unknown name, suggesting similar names */
export function faultNamed(name: string): NamedFault {
  return named('fault', name, namedFaults);
}
