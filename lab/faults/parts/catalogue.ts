import { z } from 'zod';
import type { Fault } from '../../fault.ts';
import { named } from '../../util/did-you-mean.ts';
import { UsageError } from '../../util/errors.ts';
import { complaints, oneOf, strictShape } from '../../util/strict-schema.ts';
import { clockJump } from '../clock-jump.ts';
import { diskError } from '../disk-error.ts';
import { diskFull } from '../disk-full.ts';
import { diskStall } from '../disk-stall.ts';
import { fenceDevice } from '../fence-device.ts';
import { flap } from '../flap.ts';
import { freeze } from '../freeze.ts';
import { halt } from '../halt.ts';
import { interfaceDown } from '../interface-down.ts';
import { killDaemon } from '../kill-daemon.ts';
import { linkCut } from '../link-cut.ts';
import { memoryPressure } from '../memory-pressure.ts';
import { partition } from '../partition.ts';
import { portCut } from '../port-cut.ts';
import { powerOff } from '../power-off.ts';
import { reboot } from '../reboot.ts';
import { reset } from '../reset.ts';
import { delayed, lossy, throttled } from '../slow-link.ts';
import { stopService } from '../stop-service.ts';
import { betweenOf, nicOf, type FaultSite } from './fault-site.ts';

/** How long a fault lasts if nobody heals it; only some faults end like this. */
export interface Standing {
  ttlMs: number;
}

/** A fault for `lab inject`: a name, and options of the form name=value. */
export interface NamedFault {
  readonly name: string;
  /** What happens, in one line. */
  readonly summary: string;
  /** What shows that it has taken effect. */
  readonly proof: string;
  /** Names of the options, with a description. */
  readonly options: Readonly<Record<string, string>>;
  /** Needs a process that keeps switching it on and off, so it ends with the command. */
  readonly needsCompany?: true;
  /** @throws UsageError for an unknown option or a wrong value */
  readonly make: (given: Readonly<Record<string, string>>, place: FaultSite, standing: Standing) => Fault;
}

function faultOf<Shape extends z.ZodRawShape>(
  name: string,
  summary: string,
  proof: string,
  shape: Shape,
  make: (values: z.output<z.ZodObject<Shape>>, place: FaultSite, standing: Standing) => Fault,
): NamedFault {
  const schema = strictShape(shape);
  return {
    name,
    summary,
    proof,
    options: Object.fromEntries(
      Object.entries(schema.shape).map(([option, type]) => [
        option,
        z.globalRegistry.get(type)?.description ?? '',
      ]),
    ),
    make: (given, place, standing) => {
      const parsed = schema.safeParse(given);
      if (!parsed.success)
        throw new UsageError(`${name}: ${complaints(parsed.error).join('; ')}`, 'lab list faults');
      return make(parsed.data, place, standing);
    },
  };
}

const amount = (least: number, most: number) =>
  z
    .string()
    .regex(/^-?\d+(?:\.\d+)?$/, 'must be a number')
    .transform(Number)
    .pipe(z.number().min(least).max(most));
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

const unitName = z
  .string()
  .regex(/^[a-z0-9][a-z0-9.-]{0,40}$/, 'must consist of lower-case letters, digits, dots and hyphens');

export const namedFaults: readonly NamedFault[] = [
  faultOf(
    'halt',
    'stop the kernel at once (halt -f); the machine stays on',
    'console output; no frame for 3 s',
    {},
    () => halt,
  ),
  faultOf('power-off', 'cut the power', 'power state; no frame for 1.5 s', {}, () => powerOff()),
  faultOf('reboot', 'reboot in order: services stop first', 'console output', {}, () => reboot()),
  faultOf('reset', 'press the reset button', 'power state', {}, () => reset()),
  faultOf(
    'freeze',
    'pause the machine; it does not notice when it continues',
    'power state; no frame for 1.5 s',
    {},
    () => freeze(),
  ),
  faultOf(
    'link-cut',
    'unplug a network cable; the node sees that the link is down',
    'no carrier; no frame for 1.5 s',
    nic,
    (values, place) => linkCut(nicOf(values, place)),
  ),
  {
    ...faultOf(
      'flap',
      'unplug a network cable and plug it in again, repeatedly',
      'four changes of carrier',
      {
        ...nic,
        out: amount(0.1, 3600).default(2).describe('seconds unplugged, each time (default: 2)'),
        in: amount(0.1, 3600).default(2).describe('seconds plugged in, each time (default: 2)'),
      },
      (values, place) => flap(nicOf(values, place), { outMs: values.out * 1000, inMs: values.in * 1000 }),
    ),
    needsCompany: true,
  },
  faultOf(
    'partition',
    'drop network traffic; the link stays up',
    'active rules; number of dropped frames',
    between,
    (values, place, standing) => partition(betweenOf(values, place), standing),
  ),
  faultOf(
    'delay',
    'delay network traffic',
    'active rules; number of frames that they changed',
    {
      ms: amount(1, 60_000).describe('milliseconds in each direction'),
      jitter: amount(0, 60_000)
        .default(0)
        .describe('random variation, plus or minus milliseconds (default: 0)'),
      ...between,
    },
    (values, place, standing) =>
      delayed(betweenOf(values, place), { delayMs: values.ms, jitterMs: values.jitter }, standing),
  ),
  faultOf(
    'loss',
    'drop some of the network traffic',
    'active rules; number of frames that they changed',
    { percent: amount(0.1, 100).describe('share of the frames to drop'), ...between },
    (values, place, standing) => lossy(betweenOf(values, place), values.percent / 100, standing),
  ),
  faultOf(
    'rate',
    'limit the network bandwidth',
    'active rules; number of frames that they changed',
    { kbit: amount(1, 10_000_000).describe('kilobits per second'), ...between },
    (values, place, standing) => throttled(betweenOf(values, place), values.kbit * 125, standing),
  ),
  faultOf(
    'port-cut',
    'block a TCP port; other traffic passes',
    'active rules; number of dropped packets',
    {
      port: amount(1, 65_535)
        .refine(Number.isInteger, 'must be a whole number')
        .optional()
        .describe('port number (default: the replication port)'),
    },
    ({ port }, { anatomy }, standing) => portCut(port ?? anatomy.replication.tcpPort, standing),
  ),
  faultOf(
    'interface-down',
    'take a network interface down inside the node, like ifdown',
    'the state of the interface',
    nic,
    (values, place, standing) => interfaceDown(nicOf(values, place), standing),
  ),
  faultOf(
    'stop-service',
    'stop a service cleanly',
    'state in systemd',
    { service: unitName.optional().describe('systemd unit (default: the cluster manager)') },
    ({ service }, { anatomy }, standing) => stopService(service ?? anatomy.clusterService, standing),
  ),
  faultOf(
    'kill-daemon',
    'kill or stop all processes of a daemon',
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
    ({ daemon, signal }, { anatomy }, standing) =>
      killDaemon(
        named(
          'daemon',
          daemon ?? anatomy.daemons[0]?.process ?? '',
          anatomy.daemons.map((each) => ({ ...each, name: each.process })),
        ),
        signal,
        standing,
      ),
  ),
  faultOf(
    'disk-error',
    'return I/O errors from the replicated disk',
    'a direct read fails with EIO',
    {},
    (_values, { anatomy }, standing) => diskError(anatomy.replication.backingDisk, standing),
  ),
  faultOf(
    'disk-stall',
    'make the replicated disk hang',
    'a direct read gets no answer for 2 s',
    {},
    (_values, { anatomy }, standing) => diskStall(anatomy.replication.backingDisk, standing),
  ),
  faultOf(
    'disk-full',
    'fill the replicated file system',
    'a write fails with ENOSPC',
    {},
    (_values, { anatomy }, standing) => diskFull(anatomy.replication.mountPoint, standing),
  ),
  faultOf(
    'fence-device',
    'make the fence device fail when this node uses it, or only take its time',
    'the fence agent reports it',
    {
      act: amount(0.1, 3600).optional().describe('seconds until it cuts the power'),
      answer: amount(0.1, 3600).optional().describe('seconds from then until it answers'),
      device: z
        .string()
        .regex(/^\w[\w.-]*$/, 'must be the id of a resource')
        .optional()
        .describe('only this device of a twin (default: all)'),
    },
    ({ act = 0, answer = 0, device = '*' }, _place, standing) =>
      fenceDevice({ actSeconds: act, answerSeconds: answer, fails: act + answer === 0 }, [device], standing),
  ),
  faultOf(
    'clock-jump',
    'change the system clock',
    'the wall clock, compared with the monotonic clock',
    { seconds: amount(-1e9, 1e9).describe('seconds to add; negative to set it back') },
    ({ seconds }, _place, standing) => clockJump(seconds, standing),
  ),
  faultOf(
    'memory-pressure',
    'use up the memory',
    'available memory',
    { leave: amount(1, 1e6).default(16).describe('MiB to leave free (default: 16)') },
    ({ leave }, _place, standing) => memoryPressure(leave, standing),
  ),
];

/** @throws UsageError with the nearest names */
export function faultNamed(name: string): NamedFault {
  return named('fault', name, namedFaults);
}
