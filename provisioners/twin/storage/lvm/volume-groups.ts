import type { Resource } from '../../../../lab/own-cluster/model/resource.ts';
import { metaOf, resourcesOf } from '../../../../lab/own-cluster/resources.ts';
import { isOn, valueOf } from '../../../../lab/own-cluster/source.ts';
import { NoTwinError, plainWord } from '../../basics/input.ts';
import type { Layout } from '../../layout/layout.ts';
import { volumeAccessModes } from '../../basics/real-agents.ts';

/**
 * How a volume group is kept from being active on two servers: not at all, by a tag, or by a server's system
 * ID.
 */
type Access = 'plain' | (typeof volumeAccessModes)[number];

/** A volume group, as one resource of the cluster activates it. */
export interface VolumeGroup {
  name: string;
  resource: Resource;
  access: Access;
  tag: string;
  /** The logical volumes that file systems or LUNs use. */
  volumes: string[];
  /** The number of the DRBD device or shared disk that holds the group. */
  minor: number;
}

/** The default of the agents LVM and LVM-activate. */
const defaultTag = 'pacemaker';

/**
 * Returns a volume group for each resource that activates one.
 * @throws NoTwinError if the twin cannot create it
 */
export function volumeGroupsOf({ configuration, storage }: Layout): VolumeGroup[] {
  return resourcesOf(configuration, 'volumes').flatMap((resource) => {
    const { id, at } = resource;
    const param = (name: string): string | undefined => valueOf(resource.params, name);
    const name = plainWord(param('volgrpname') ?? param('vgname'), 'the volume group', at);
    const devices = storage.devices.filter(({ logical }) => logical?.group === name);
    const volumes = [...new Set(devices.flatMap(({ logical }) => logical?.name ?? []))];
    const isStopped = /^stopped$/i.test(metaOf(configuration, resource, 'target-role')?.value ?? '');
    if (isStopped && devices.length === 0) return [];
    const access = accessOf(resource);
    const only = param('lvname');
    if (devices[0] === undefined || (only !== undefined && !volumes.includes(only)))
      throw new NoTwinError(
        at,
        `${id} activates ${only === undefined ? name : `${name}/${only}`}, but no file system or LUN is on it`,
        `use /dev/${name}/${only ?? '<volume>'} as a device, or remove ${id} in a copy of the files`,
      );
    return { name, resource, access, tag: param('tag') ?? defaultTag, volumes, minor: devices[0].minor };
  });
}

function accessOf(resource: Resource): Access {
  if (resource.type === 'LVM') return isOn(valueOf(resource.params, 'exclusive')) ? 'tagging' : 'plain';
  const mode = valueOf(resource.params, 'vg_access_mode');
  const supported = volumeAccessModes.find((each) => each === mode);
  if (supported !== undefined) return supported;
  throw new NoTwinError(
    resource.at,
    mode === undefined
      ? `${resource.id} has no vg_access_mode`
      : `twins do not support vg_access_mode=${mode}`,
    'use system_id or tagging in a copy of the files; twins run neither lvmlockd nor clvmd',
  );
}
