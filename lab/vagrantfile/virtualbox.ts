import type { Node } from '../machines/topology.ts';
import { serialConsole, nicsInOrder, nodeCpusAndRam, commonCpusAndRam, type Dialect } from './machine.ts';
import { block, hashComment, rubyString } from './ruby.ts';
import { machineName, networkName, portOf, safeName, serialCableEnd } from './names.ts';
import type { VagrantfileRequest } from './request.ts';

/** 82540EM is VirtualBox's name for the Intel NIC that QEMU calls e1000. */
const nicTypes = { virtio: 'virtio', e1000: '82540EM' } as const;

export const virtualbox: Dialect = {
  rubyVarName: 'vb',
  devices,

  shared: ({ platform, topology }, chosen) =>
    block('config.vm.provider "virtualbox" do |vb|', [
      '# The machines share the disk of the box; each stores only its changes.',
      'vb.linked_clone = true',
      ...commonCpusAndRam(topology, 'vb', chosen),
      ...(chosen === undefined ? [] : [`vb.gui = ${chosen.hasScreen}`]),
      `vb.default_nic_type = ${rubyString(nicTypes[platform.nicModel ?? 'virtio'])}`,
      '# default_nic_type does not apply to the first adapter. With two types, eth0 would be the one whose driver loads first.',
      customize('--nictype1', rubyString(nicTypes[platform.nicModel ?? 'virtio'])),
      '# Guest additions are only needed for shared folders.',
      'vb.check_guest_additions = false',
    ]),

  networkOptions: (network) => `virtualbox__intnet: ${rubyString(network)}`,

  machine: (request, node) => [
    '# By default, Vagrant reuses the SSH ports of stopped machines, which their snapshots still need.',
    `node.vm.network "forwarded_port", id: "ssh", guest: 22, host: ${portOf(machineName(request.lab, node.name))}, host_ip: "127.0.0.1", auto_correct: true`,
    ...block('node.vm.provider "virtualbox" do |vb|', [
      `vb.name = ${rubyString(machineName(request.lab, node.name))}`,
      ...nodeCpusAndRam(request.topology, node, 'vb'),
      ...devices(request, node, rubyString(node.name)),
    ]),
  ],
};

function devices(request: VagrantfileRequest, node: Node, name: string): string[] {
  const uart = customize('--uart1', '"0x3F8"', '"4"', '"--uartmode1"', '"file"', 'console');
  const console = serialConsole(request, node, uart);
  return [...disks(node, name), ...promiscuity(node), ...console, ...cable(request, node)];
}

function disks({ name: node, disks = [] }: Node, name: string): string[] {
  if (disks.length === 0) return [];
  const files = disks.map((disk) => `${rubyString(safeName(`${node}-${disk.name}.vdi`))} => ${disk.sizeMib}`);
  return [`Lab::VirtualboxDisks.attach(vb, __dir__, ${name}, ${files.join(', ')}) # MiB`];
}

/** Enables promiscuous mode on the NICs that need it. Adapter 1 is Vagrant's own, so eth1 is adapter 2. */
function promiscuity(node: Node): string[] {
  return nicsInOrder(node).flatMap((nic, i) =>
    nic.promiscuous === true
      ? [
          ...hashComment(`${nic.name} also receives frames for other machines.`),
          customize(`--nicpromisc${i + 2}`, '"allow-all"'),
        ]
      : [],
  );
}

/**
 * The serial cable is a named pipe on Windows, and otherwise a socket beside the Vagrantfile. If that path
 * exceeds the macOS limit of 103 bytes, the socket goes into Vagrant's data folder.
 */
function cable({ lab, topology }: VagrantfileRequest, node: Node): string[] {
  const end = serialCableEnd(lab, topology, node);
  if (end === undefined) return [];
  const pipe = rubyString(`\\\\.\\pipe\\${networkName(lab, end.cable)}`);
  return [
    ...hashComment(
      `ttyS1, a null-modem cable to ${end.peer}${end.first ? '' : ', which must be started first'}`,
    ),
    `cable = File.join(__dir__, ${rubyString(`${end.cable}.serial`)})`,
    `cable = File.join(Vagrant.user_data_path, ${rubyString(`${networkName(lab, end.cable)}.serial`)}) if cable.bytesize > 103`,
    `cable = ${pipe} if Vagrant::Util::Platform.windows?`,
    customize('--uart2', '"0x2F8"', '"3"', '"--uartmode2"', end.first ? '"server"' : '"client"', 'cable'),
  ];
}

/**
 * Returns a line that runs `VBoxManage modifyvm` before the machine starts. The values are Ruby expressions.
 */
function customize(option: string, ...values: string[]): string {
  return `vb.customize ["modifyvm", :id, ${[rubyString(option), ...values].join(', ')}]`;
}
