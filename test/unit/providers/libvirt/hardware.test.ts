import { expect } from 'chai';
import { hardwareOf } from '../../../../lab/providers/libvirt/hardware.ts';

const mac = '52:54:00:ab:cd:01';
const nic = (type: string, source: string): string =>
  `<interface type='${type}'><mac address='${mac}'/>${source}</interface>`;
const disk = (attributes: string, format: string, more = ''): string =>
  `<disk ${attributes}><driver type='${format}'/><target dev='vdb'/>${more}</disk>`;
const rootDisk = "<disk type='volume'><driver type='qcow2'/><target dev='vda'/></disk>";
const domain = (devices: string, os = ''): string =>
  `<domain type='kvm'><name>db1</name><os>${os}</os><devices>${devices}</devices></domain>`;

describe('the hardware of a libvirt machine', () => {
  for (const [type, source, network, isBridged] of [
    ['network', "<source network='shop0' bridge='virbr1'/>", 'shop0', false],
    ['user', '', undefined, false],
    ['mcast', "<source address='239.255.1.1' port='5000'/>", 'mcast 239.255.1.1:5000', false],
    ['server', "<source address='0.0.0.0' port='5000'/>", 'tcp 5000', false],
    ['udp', "<source port='5001'><local port='5000'/></source>", 'udp 5000-5001', false],
    ['udp', "<source port='5000'><local port='5001'/></source>", 'udp 5000-5001', false],
    ['bridge', "<source bridge='br0'/>", 'br0', true],
    ['direct', "<source dev='eno1'/>", 'eno1', true],
    ['ethernet', '', undefined, true],
  ] as const)
    it(`has the network of a NIC of the type ${type} with ${source || 'no source'}`, () => {
      const { nics } = hardwareOf(domain(nic('user', '') + nic(type, source)));
      expect(nics[1]).to.deep.equal({ name: 'eth1', mac, network, isBridged });
    });

  for (const [device, clause] of [
    [disk("type='file'", 'raw'), 'its disk vdb is in the format raw'],
    [disk("type='block'", 'qcow2'), 'its disk vdb has the type block, and is not a file'],
    [disk("type='file'", 'raw', '<shareable/>'), 'its disk vdb is shareable'],
    [disk("type='file' snapshot='no'", 'qcow2'), "its disk vdb has the setting snapshot='no'"],
    ["<filesystem><source dir='/shop'/></filesystem>", 'it shares /shop with the host through 9p'],
    [
      "<filesystem><driver type='virtiofs'/><source dir='/shop'/></filesystem>",
      'it shares /shop with the host through virtiofs',
    ],
    ["<hostdev type='pci'/>", 'it uses a device of the host (pci)'],
    [nic('hostdev', ''), 'its NIC eth0 is a device of the host'],
  ] as const)
    it(`cannot be saved if ${clause}`, () => {
      expect(hardwareOf(domain(rootDisk + device)).unsaved).to.deep.equal([clause]);
    });

  it('cannot be saved without a disk, or with raw UEFI firmware', () => {
    expect(hardwareOf(domain('', "<loader type='pflash'/>")).unsaved).to.deep.equal([
      'it has no writable disk that could hold a snapshot',
      'its UEFI firmware is in the format raw',
    ]);
  });

  it('can be saved with read-only disks, CD-ROMs, USB devices and UEFI firmware in qcow2', () => {
    const devices = [
      rootDisk,
      disk("type='file'", 'raw', '<readonly/>'),
      disk("type='file' device='cdrom'", 'raw'),
      "<hostdev type='usb'/>",
    ];
    const os = "<loader type='pflash'/><nvram format='qcow2'/>";
    expect(hardwareOf(domain(devices.join(''), os)).unsaved).to.deep.equal([]);
  });
});
