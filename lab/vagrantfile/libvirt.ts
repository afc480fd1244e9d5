import type { Disk, Node } from '../machines/topology.ts';
import { reconnectEachSecond } from '../machines/host/qemu-versions.ts';
import { serialConsole, nodeCpusAndRam, commonCpusAndRam, type Dialect } from './machine.ts';
import { block, indented, hashComment, rubyString } from './ruby.ts';
import { machineName, safeName, serialCableEnd } from './names.ts';
import type { VagrantfileRequest } from './request.ts';

export const libvirt: Dialect = {
  rubyVarName: 'libvirt',
  devices,

  // The lines for all machines. Only a standalone Vagrantfile has `userChoices`: Ruby expressions for the
  // hardware that its user picks.
  shared: (request, userChoices) => [
    ...xmlPreamble(request),
    ...(userChoices === undefined ? isolatedNetworkOptions : []),
    ...reconnectOption(request),
    ...block('config.vm.provider "libvirt" do |libvirt|', [
      `libvirt.default_prefix = ${rubyString(machineName(request.lab, ''))}`,
      ...cpuSettings(request.options?.accelerator),
      ...commonCpusAndRam(request.topology, 'libvirt', userChoices),
      `libvirt.nic_model_type = ${rubyString(request.platform.nicModel ?? 'virtio')}`,
      `libvirt.disk_bus = ${rubyString(request.platform.diskBus ?? 'virtio')}`,
      "# Keep flushed data in the host's memory; otherwise you would measure the disk of the host.",
      'libvirt.disk_driver cache: "unsafe"',
      `libvirt.graphics_type = ${userChoices === undefined ? '' : `${userChoices.hasScreen} ? "vnc" : `}"none"`,
      ...(userChoices === undefined ? ['libvirt.video_type = "none"'] : []),
      'libvirt.usb_controller model: "none"',
      'libvirt.random model: "random"',
      ...managementNetwork(request),
    ]),
  ],

  networkOptions: (network) => `libvirt__network_name: ${rubyString(network)}, **isolated`,

  machine: (request, node) => {
    const settings = [...nodeCpusAndRam(request.topology, node, 'libvirt'), ...devices(request, node)];
    return settings.length === 0 ? [] : block('node.vm.provider "libvirt" do |libvirt|', settings);
  },
};

function devices(request: VagrantfileRequest, node: Node): string[] {
  return [
    ...(node.disks ?? []).map((disk) => storage(request, disk)),
    ...serialConsole(request, node, 'libvirt.serial type: "file", source: { path: CGI.escapeHTML(console) }'),
    ...serialCable(request, node),
  ];
}

/** The options of the lab's networks, each of which is a separate bridge. */
const isolatedNetworkOptions = [
  '# The host is not on these networks, so labs can share addresses. Spanning tree would block a NIC for seconds after link-up.',
  'isolated = { libvirt__forward_mode: "veryisolated", libvirt__dhcp_enabled: false, libvirt__bridge_stp: false }',
];

function cpuSettings(accelerator: 'kvm' | 'tcg' | undefined): string[] {
  const kvm = ['libvirt.driver, libvirt.cpu_mode = "kvm", "host-passthrough"'];
  const emulated = ['libvirt.driver, libvirt.cpu_mode, libvirt.cpu_model = "qemu", "custom", "qemu64"'];
  if (accelerator !== undefined) return accelerator === 'kvm' ? kvm : emulated;
  return ['if Lab::Host.kvm?', ...indented(kvm), 'else', ...indented(emulated), 'end'];
}

/**
 * If the machines must not reach the Internet, isolates the management network, over which Vagrant reaches
 * eth0 of each machine.
 */
function managementNetwork({ options }: VagrantfileRequest): string[] {
  if (options?.internet !== false) return [];
  return [
    '# The host can reach the machines; they cannot reach other networks.',
    'libvirt.management_network_name = "lab-management"',
    'libvirt.management_network_address = "192.168.124.0/24"',
    'libvirt.management_network_mode = "none"',
    'libvirt.management_network_guest_ipv6 = "no"',
  ];
}

function storage({ platform }: VagrantfileRequest, disk: Disk): string {
  const bus = rubyString(platform.diskBus ?? 'virtio');
  const serial = rubyString(safeName(disk.name));
  return `libvirt.storage :file, size: "${disk.sizeMib}M", bus: ${bus}, serial: ${serial}, cache: "unsafe"`;
}

/**
 * Loads Ruby's CGI to escape the console's path: vagrant-libvirt 0.11.2 leaves it unescaped
 * (templates/domain.xml.erb).
 */
function xmlPreamble({ options }: VagrantfileRequest): string[] {
  if (options?.consoleDirectory === undefined) return [];
  return ['# The plugin does not escape paths in XML.', 'require "cgi"', ''];
}

/**
 * Returns the serial cable as raw QEMU arguments, because vagrant-libvirt cannot make a serial port listen.
 * This uses TCP, because libvirt's AppArmor profile allows QEMU neither datagrams nor sockets in the lab's
 * folder. The connecting end reconnects after the other machine has lost power.
 */
function serialCable({ lab, topology }: VagrantfileRequest, node: Node): string[] {
  const end = serialCableEnd(lab, topology, node);
  if (end === undefined) return [];
  const listens = end.first;
  const socket = `socket,id=cable,host=127.0.0.1,port=${end.port},`;
  return [
    ...hashComment(`ttyS1, a null-modem cable to ${end.peer}: port ${end.port} of the host`),
    'libvirt.qemuargs value: "-chardev"',
    `libvirt.qemuargs value: ${listens ? rubyString(`${socket}server=on,wait=off`) : `${rubyString(socket)} + reconnect`}`,
    'libvirt.qemuargs value: "-device"',
    'libvirt.qemuargs value: "isa-serial,chardev=cable,index=1"',
  ];
}

/**
 * Returns Ruby that picks the reconnect option when Vagrant runs, because Vagrant may run on another host,
 * with another QEMU version.
 */
function reconnectOption({ topology }: VagrantfileRequest): string[] {
  if ((topology.serialLines ?? []).length === 0) return [];
  const { renamedIn, before: oldOption, since: newOption } = reconnectEachSecond;
  return [
    `# QEMU ${renamedIn} renamed the option that reconnects a serial cable.`,
    `reconnect = Lab::Host.qemu_at_least?(${rubyString(renamedIn)}) ? ${rubyString(newOption)} : ${rubyString(oldOption)}`,
    '',
  ];
}
