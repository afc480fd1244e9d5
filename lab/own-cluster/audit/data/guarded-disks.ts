// A fence agent that uses reservations leaves the server running. It protects only the disks that it is given.
import { listed } from '../../../util/text/counted.ts';
import type { Configuration } from '../../cluster.ts';
import { isFencingOff } from '../../fencing.ts';
import type { Resource } from '../../model/resource.ts';
import { hasPlaceholder } from '../../placeholders.ts';
import { resourcesOf } from '../../resources.ts';
import { optionOf, valueOf, type Line } from '../../source.ts';
import { finding, type AuditFinding } from '../finding.ts';
import { mainChainsOf } from './chain-text.ts';
import { identityOf } from './devices.ts';

export const reservesDisks = ({ type }: Resource): boolean => /^fence_(?:scsi|mpath|nvme)$/.test(type);

/** Returns the disk that has a partition. */
const diskOf = (identity: string): string =>
  identity.replace(
    /-part\d+$|(?<=nvme\d+n\d+|\/mpath[a-z]+|^wwid:\w{16,})p\d+$|(?<=\/(?:(?:[shv]|xv)d|mpath)[a-z]+)\d+$/,
    '',
  );

/** Within one of these ways to name disks, different names mean different disks. */
const namings = [/^wwid:/, /^\/dev\/(?:[shv]|xv)d[a-z]+$/, /^\/dev\/nvme/, /^\/dev\/mapper\/mpath[a-z]+$/];

type Guard = 'guarded' | 'unguarded' | 'unknown';

function guardOf(configuration: Configuration, device: string, reserved: readonly string[]): Guard {
  const disk = diskOf(identityOf(configuration, device));
  const others = reserved.map((each) => diskOf(identityOf(configuration, each)));
  if (others.includes(disk)) return 'guarded';
  const naming = namings.find((each) => each.test(disk));
  return naming !== undefined && others.every((each) => naming.test(each)) ? 'unguarded' : 'unknown';
}

const devicesOf = ({ params }: Resource): string[] =>
  (valueOf(params, 'devices') ?? '').split(/[\s,]+/).filter(Boolean);

/** Returns the findings and the assumptions. A disk can have several names, so some comparisons are uncertain. */
export function reservationsOf(configuration: Configuration): { findings: AuditFinding[]; assumed: Line[] } {
  const agents = isFencingOff(configuration) ? [] : resourcesOf(configuration, 'fence').filter(reservesDisks);
  const [agent] = agents;
  const result: ReturnType<typeof reservationsOf> = { findings: [], assumed: [] };
  if (agent === undefined) return result;
  const reserved = agents.flatMap(devicesOf);
  const { at } = optionOf(agent.params, 'devices') ?? agent;
  const hasOtherAgent = resourcesOf(configuration, 'fence').length > agents.length;
  for (const { links, end } of mainChainsOf(configuration)) {
    const device = links.at(-1) ?? '';
    if (!['disk', 'hidden-disks', 'drbd'].includes(end.kind) || [device, ...reserved].some(hasPlaceholder))
      continue;
    const isReplicated = end.kind === 'drbd' || (end.kind === 'hidden-disks' && end.disks.length > 0);
    // Without devices, the agent takes the disks of the shared volume groups.
    const isLeftOut = isReplicated || (end.kind === 'disk' && reserved.length === 0);
    const guard = isLeftOut ? 'unguarded' : guardOf(configuration, device, reserved);
    if (guard === 'guarded') continue;
    if (guard === 'unknown') {
      result.assumed.push({ text: `${agent.id} reserves every disk that ${device} is on.`, at });
      continue;
    }
    const message = `${agent.id} reserves ${reserved.length > 0 ? listed(reserved) : 'only the disks of shared volume groups'}, but the data is on ${device}.`;
    const remedy = isReplicated
      ? 'Use a fence device that switches the server off.'
      : `Add the disk of ${device} to devices. Do that while the service is stopped, because a server cannot write to a reserved disk until it is unfenced. lab has not tried this change.`;
    const words = { message, remedy, isKinderInTwin: true };
    result.findings.push(
      isLeftOut || hasOtherAgent
        ? finding('not-checked', 'warning', at, {
            ...words,
            consequence: 'lab cannot tell whether anything else keeps a fenced server from writing.',
          })
        : finding('unguarded-disk', 'serious', at, {
            ...words,
            consequence:
              'A fenced server keeps running, so both servers write to that disk, which destroys its file system.',
          }),
    );
  }
  return result;
}

export const unguardedDisks = (configuration: Configuration): AuditFinding[] =>
  reservationsOf(configuration).findings;
