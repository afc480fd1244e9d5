import { open } from 'node:fs/promises';
import { ovfDescriptor } from './ovf.ts';

export type BoxProvider = 'libvirt' | 'virtualbox';
export const boxProviders: readonly BoxProvider[] = ['libvirt', 'virtualbox'];

/** The files in a provider's box, and how its disk is converted. */
export interface BoxFormat {
  /** Name of the disk in the box. */
  disk: string;
  /**
   * Options for `qemu-img convert`. They compress the disk, since boxes are downloaded, copied and imported.
   */
  conversion: readonly string[];
  /** The other files, by name. */
  texts: Readonly<Record<string, string>>;
}

/**
 * A MAC address from VirtualBox's range. All machines can use it for their NAT NIC, because each has its own
 * NAT network.
 */
const baseMac = '0800274C4142';
const vmdk = 'box-disk001.vmdk';

/**
 * @param diskBytes size of the disk as the guest sees it, a multiple of 1 GiB
 * @see https://developer.hashicorp.com/vagrant/docs/boxes/format and
 *   https://vagrant-libvirt.github.io/vagrant-libvirt/boxes.html
 */
export function boxFormat(provider: BoxProvider, machineName: string, diskBytes: number): BoxFormat {
  if (provider === 'libvirt')
    return {
      disk: 'box.img',
      conversion: ['-O', 'qcow2', '-c'],
      texts: {
        'metadata.json': json({ provider, format: 'qcow2', virtual_size: diskBytes / 2 ** 30 }),
        Vagrantfile: vagrantfile([]),
      },
    };
  return {
    disk: vmdk,
    conversion: ['-O', 'vmdk', '-o', 'subformat=streamOptimized,adapter_type=lsilogic'],
    texts: {
      'metadata.json': json({ provider }),
      Vagrantfile: vagrantfile([
        `  config.vm.base_mac = "${baseMac}"`,
        '  config.vm.provider :virtualbox do |virtualbox|',
        '    virtualbox.check_guest_additions = false',
        '    virtualbox.functional_vboxsf = false',
        '    # The BIOS would search 29 empty ports at every boot.',
        '    virtualbox.customize ["storagectl", :id, "--name", "SATA", "--portcount", "1"]',
        '  end',
      ]),
      'box.ovf': ovfDescriptor({ name: machineName, disk: vmdk, diskBytes, memoryMib: 512 }),
    },
  };
}

/** The Vagrantfile in the box; the user's Vagrantfile overrides it. */
function vagrantfile(lines: readonly string[]): string {
  return [
    'Vagrant.configure("2") do |config|',
    '  # The guest has neither rsync nor guest additions.',
    '  config.vm.synced_folder ".", "/vagrant", disabled: true',
    ...lines,
    'end',
    '',
  ].join('\n');
}

function json(value: unknown): string {
  return `${JSON.stringify(value)}\n`;
}

/**
 * Returns whether a file looks like a box that lab packed: a tar archive in gzip level 0, with metadata.json
 * first.
 */
export async function isBox(file: string): Promise<boolean> {
  await using handle = await open(file);
  const { buffer, bytesRead } = await handle.read(Buffer.alloc(64), 0, 64, 0);
  return buffer.readUInt16BE() === 0x1f8b && buffer.subarray(0, bytesRead).includes('metadata.json');
}
