// Reads the live XML of a domain (https://libvirt.org/formatdomain.html).
import { childrenOf, type Element } from '../../util/xml/element.ts';
import { parseXml } from '../../util/xml/parse.ts';
import type { Hardware } from '../vagrant/hypervisor.ts';
import { parseDomain } from './domain.ts';

/**
 * The types of interfaces that are on no real network; any other type counts as bridged. In the live XML, a
 * network that forwards to a bridge or a device of the host has the type `bridge`, `direct` or `hostdev`.
 */
const virtualTypes = ['network', 'user', 'mcast', 'udp', 'server', 'client', 'internal', 'null'];

/** @throws InfrastructureError for text that is not a domain definition */
export function hardwareOf(xml: string): Hardware {
  const { nics } = parseDomain(xml);
  const root = parseXml(xml);
  const [devices] = childrenOf(root, 'devices');
  const interfaces = childrenOf(devices, 'interface');
  return {
    nics: nics.map(({ mac }, index) => ({
      name: `eth${index}`,
      mac,
      network: networkOf(interfaces[index]),
      isBridged: !virtualTypes.includes(interfaces[index]?.attributes['type'] ?? ''),
    })),
    unsaved: [...unsavedDisks(devices), ...unsavedFirmware(root), ...unsavedDevices(devices)],
  };
}

function attributesOf(parent: Element | undefined, tag: string): Partial<Record<string, string>> {
  return childrenOf(parent, tag)[0]?.attributes ?? {};
}

function networkOf(nic: Element | undefined): string | undefined {
  const source = attributesOf(nic, 'source');
  switch (nic?.attributes['type'] ?? '') {
    case 'user':
      return undefined;
    case 'mcast':
      return `mcast ${source['address']}:${source['port']}`;
    case 'server':
    case 'client':
      // The ends may have different addresses, e.g. 0.0.0.0 and 127.0.0.1.
      return `tcp ${source['port']}`;
    case 'udp': {
      // Each end sends to the local port of the other.
      const local = attributesOf(childrenOf(nic, 'source')[0], 'local');
      const ports = [Number(source['port']), Number(local['port'])];
      return `udp ${Math.min(...ports)}-${Math.max(...ports)}`;
    }
    default:
      return source['network'] ?? source['bridge'] ?? source['dev'] ?? source['name'];
  }
}

function unsavedDisks(devices: Element | undefined): string[] {
  const writable = childrenOf(devices, 'disk').filter(
    (disk) => disk.attributes['device'] !== 'cdrom' && childrenOf(disk, 'readonly').length === 0,
  );
  if (writable.length === 0) return ['it has no writable disk that could hold a snapshot'];
  return writable.flatMap((disk) => {
    const flaw = flawOf(disk);
    return flaw === undefined ? [] : `its disk ${attributesOf(disk, 'target')['dev']} ${flaw}`;
  });
}

function flawOf(disk: Element): string | undefined {
  const { type = 'file', snapshot = 'internal' } = disk.attributes;
  const format = attributesOf(disk, 'driver')['type'] ?? 'raw';
  if (childrenOf(disk, 'shareable').length > 0) return 'is shareable';
  if (type !== 'file' && type !== 'volume') return `has the type ${type}, and is not a file`;
  if (format !== 'qcow2') return `is in the format ${format}`;
  if (snapshot !== 'internal') return `has the setting snapshot='${snapshot}'`;
  return undefined;
}

/** libvirt takes no snapshot with memory while UEFI's variables are in a raw file. */
function unsavedFirmware(root: Element | undefined): string[] {
  const [os] = childrenOf(root, 'os');
  const isFlash = attributesOf(os, 'loader')['type'] === 'pflash';
  const format = attributesOf(os, 'nvram')['format'] ?? 'raw';
  return isFlash && format !== 'qcow2' ? [`its UEFI firmware is in the format ${format}`] : [];
}

/** QEMU cannot save the memory of a machine with a mounted folder or a device of the host, except for USB. */
function unsavedDevices(devices: Element | undefined): string[] {
  const folders = childrenOf(devices, 'filesystem').map((folder) => {
    const kind = attributesOf(folder, 'driver')['type'] === 'virtiofs' ? 'virtiofs' : '9p';
    const source = attributesOf(folder, 'source');
    return `it shares ${source['dir'] ?? source['socket'] ?? 'a folder'} with the host through ${kind}`;
  });
  const hostDevices = childrenOf(devices, 'hostdev')
    .map(({ attributes }) => attributes['type'])
    .filter((type) => type !== 'usb')
    .map((type) => `it uses a device of the host (${type})`);
  const hostNics = childrenOf(devices, 'interface').flatMap(({ attributes }, index) =>
    attributes['type'] === 'hostdev' ? `its NIC eth${index} is a device of the host` : [],
  );
  return [...folders, ...hostDevices, ...hostNics];
}
