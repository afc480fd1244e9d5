import type { PlanStep } from '../../../../lab/stack/plans/plan.ts';
import { listed } from '../../../../lab/util/text/counted.ts';
import { file } from '../../../parts/guest/steps.ts';
import { NoTwinError } from '../../basics/input.ts';
import type { Layout } from '../../layout/layout.ts';
import { lvmSettingsOf, settingNamed, type LvmSetting } from './lvm-conf.ts';
import type { VolumeGroup } from './volume-groups.ts';
import { onActionOf } from '../../basics/occasions.ts';

const volumeList = 'activation/volume_list';
const systemIdSource = 'global/system_id_source';

/**
 * The lists that the twin copies from the user's files. They decide which volumes a server may activate, and
 * how.
 */
const copiedLists = [volumeList, 'activation/read_only_volume_list'];

const missingSettingHint = 'set it in lvm.conf on every server; if lvmlocal.conf sets it, add that file';

/**
 * Writes the configuration of LVM on each server. It scans only devices whose paths start with `devices`.
 * @throws NoTwinError if the user's lvm.conf keeps an agent from activating its volume group
 */
export function lvmConfSteps(layout: Layout, groups: readonly VolumeGroup[], devices: string): PlanStep[] {
  const byText = Map.groupBy(layout.servers, ({ configuration }) => {
    const own = lvmSettingsOf(configuration);
    reportUnused(layout, own, groups);
    const hasFile = configuration.sources.some(({ kind }) => kind === 'lvm');
    if (hasFile) for (const group of groups) ensureActivates(group, own);
    return lvmConf(devices, hasFile ? own : assumedSettings(layout, groups));
  });
  if (groups.length === 0) return [];
  return [...byText].map(([text, servers]) =>
    file(
      servers.map(({ node }) => node),
      '/etc/lvm/lvmlocal.conf',
      text,
    ),
  );
}

function lvmConf(devices: string, settings: readonly LvmSetting[]): string {
  const lists = copiedLists.flatMap((name) => {
    const items = settingNamed(settings, name)?.values.map((item) => JSON.stringify(item));
    return items === undefined ? [] : `${name.replace('activation/', '')} = [${items.join(', ')}]`;
  });
  return `devices { global_filter = [ "a|^${devices}|", "r|.*|" ] }
global { system_id_source = "uname" }
activation { ${['auto_activation_volume_list = []', ...lists].join(' ')} }
`;
}

/** Returns the settings that the agents need, for a user who gave no lvm.conf. */
function assumedSettings({ addCaveat }: Layout, groups: readonly VolumeGroup[]): LvmSetting[] {
  for (const { resource, access } of groups.filter((group) => group.access !== 'plain')) {
    const needed = access === 'tagging' ? 'volume_list' : 'system_id_source';
    addCaveat(
      resource.at,
      `Your files lack lvm.conf, so the twin sets the ${needed} that ${resource.id} needs.`,
      { what: `the ${needed} that lab has put into lvm.conf`, when: onActionOf(resource) },
    );
  }
  const tagged = groups.find(({ access }) => access === 'tagging');
  if (tagged === undefined) return [];
  const values = groups.filter(({ access }) => access !== 'tagging').map(({ name }) => name);
  return [{ name: volumeList, values, at: tagged.resource.at }];
}

function reportUnused(
  { addCaveat }: Layout,
  settings: readonly LvmSetting[],
  groups: readonly VolumeGroup[],
): void {
  const isUsed = ({ name, values }: LvmSetting): boolean =>
    copiedLists.includes(name) || (name === systemIdSource && values[0] === 'uname');
  const unused = groups.length === 0 ? settings : settings.filter((each) => !isUsed(each));
  if (unused[0] === undefined) return;
  const names = listed([...new Set(unused.map(({ name }) => name))]);
  addCaveat(
    unused[0].at,
    groups.length === 0
      ? 'The twin does not use your settings of LVM, because no resource activates a volume group.'
      : `The twin does not use these settings of LVM: ${names}. It has its own disks, takes system IDs from host names, and activates nothing at boot.`,
  );
}

/** Applies the tests of the agents LVM and LVM-activate, and LVM's own filter. */
function ensureActivates(group: VolumeGroup, settings: readonly LvmSetting[]): void {
  const { name, resource, access, tag, volumes } = group;
  const source = settingNamed(settings, systemIdSource);
  if (access === 'system_id' && (source?.values[0] ?? 'none') === 'none')
    throw new NoTwinError(
      source?.at ?? resource.at,
      `${resource.id} cannot activate ${name} without a system_id_source`,
      missingSettingHint,
    );
  const list = settingNamed(settings, volumeList);
  if (list === undefined) {
    if (access !== 'tagging') return;
    throw new NoTwinError(
      resource.at,
      `${resource.id} cannot activate ${name} without a volume_list`,
      missingSettingHint,
    );
  }
  if (access === 'tagging') {
    const forbidden = list.values.find((item) => item === name || item === `@${tag}`);
    if (forbidden === undefined) return;
    throw new NoTwinError(
      list.at,
      `${resource.id} refuses to activate ${name} while volume_list contains ${forbidden}`,
      'remove it from the list on every server',
    );
  }
  const isListed =
    list.values.includes(name) || volumes.every((each) => list.values.includes(`${name}/${each}`));
  if (!isListed)
    throw new NoTwinError(
      list.at,
      `${resource.id} cannot activate ${name}, because volume_list does not name it`,
      `add "${name}" to the list; a tag in the list does not count, because the twin's volume groups have none`,
    );
}

/** Returns the commands that create a volume group on `device`, with active volumes. */
export function createGroupCommands({ name, access, volumes }: VolumeGroup, device: string): string[] {
  // LVM-activate changes the system ID at a takeover, and refuses a group without one. Other agents cannot
  // use a group with one.
  const systemId = access === 'system_id' ? '' : "--systemid '' ";
  // The volume_list does not name a group that is activated by a tag.
  const filter = access === 'tagging' ? `--config 'activation{volume_list=["${name}"]}' ` : '';
  const percent = Math.floor(100 / volumes.length);
  return [
    `vgcreate -y -s 1M ${systemId}${name} ${device}`,
    ...volumes.map((volume) => `lvcreate -y ${filter}-l ${percent}%VG -n ${volume} ${name}`),
  ];
}
