import type { Hardware } from '../vagrant/hypervisor.ts';
import { parseMachineInfo, parseMachineReadable } from './machine-info.ts';
import { retryWhileRefused } from './machines.ts';
import type { VirtualBoxTools } from './tools.ts';

/** The key that has the name of a NIC's network, by the NIC's attachment (VBoxManageInfo.cpp). */
const networkKeys: ReadonlyMap<string, string> = new Map([
  ['intnet', 'intnet'],
  ['hostonly', 'hostonlyadapter'],
  ['hostonlynetwork', 'hostonly-network'],
  ['natnetwork', 'nat-network'],
  ['bridged', 'bridgeadapter'],
  ['cloudnetwork', 'cloud-network'],
]);

export async function hardwareOf(tools: VirtualBoxTools, id: string): Promise<Hardware> {
  const ask = (...words: string[]): Promise<string> => retryWhileRefused('busy', () => tools.manage(words));
  const info = await ask('showvminfo', id, '--machinereadable');
  // Throws for a machine that VirtualBox cannot read, which would seem to have no hardware.
  parseMachineInfo(info);
  const values = parseMachineReadable(info);
  return { nics: nicsOf(values), unsaved: unsavedDisks(values, await ask('list', 'hdds')) };
}

function nicsOf(values: ReadonlyMap<string, string>): Hardware['nics'] {
  return [...values].flatMap(([key, attachment]) => {
    const adapter = /^nic(\d+)$/.exec(key)?.[1];
    if (adapter === undefined || attachment === 'none') return [];
    const digits = values.get(`macaddress${adapter}`) ?? '';
    const networkKey = networkKeys.get(attachment);
    return {
      name: `eth${Number(adapter) - 1}`,
      mac: digits.toLowerCase().replaceAll(/..(?!$)/g, '$&:'),
      network: networkKey && values.get(`${networkKey}${adapter}`),
      isBridged: attachment === 'bridged' || attachment === 'cloudnetwork',
    };
  });
}

/** @param list the output of `VBoxManage list hdds`: a paragraph for each disk, and none for DVDs */
function unsavedDisks(values: ReadonlyMap<string, string>, list: string): string[] {
  const attached = [...values].flatMap(([key, uuid]) => (/-ImageUUID-\d+-\d+$/.test(key) ? uuid : []));
  return list.split(/\r?\n\r?\n/).flatMap((paragraph) => {
    const field = (name: string): string => new RegExp(`^${name}: +(.*)$`, 'm').exec(paragraph)?.[1] ?? '';
    if (!attached.includes(field('UUID'))) return [];
    const type = field('Type');
    const disk = `its disk ${field('Location')}`;
    if (type === 'writethrough' || type === 'shareable') return `${disk} has the type ${type}`;
    return field('Storage format') === 'iSCSI' ? `${disk} is an iSCSI target` : [];
  });
}
