import { addressOf } from './lab/machines/topology.ts';
import { baseBoxLines, boxSource, defaultBootTimeoutSeconds } from './lab/vagrantfile/box.ts';
import { dialects } from './lab/vagrantfile/dialects.ts';
import { block, hashComment, rubyString } from './lab/vagrantfile/ruby.ts';
import { addressOptions, nicsInOrder } from './lab/vagrantfile/machine.ts';
import { networkName } from './lab/vagrantfile/names.ts';
import { oldSshPreamble, oldSshSettings } from './lab/vagrantfile/old-ssh.ts';
import type { VagrantProvider, VagrantfileRequest } from './lab/vagrantfile/request.ts';
import { asFolder, asOneFile, type Draft, type VagrantFolderFile } from './lab/vagrantfile/ruby-files.ts';

const providerTitles: Readonly<Record<VagrantProvider, string>> = {
  virtualbox: 'VirtualBox',
  libvirt: 'libvirt',
};

/**
 * Returns a Vagrantfile (for Vagrant 2.3 or later) that starts the nodes of a topology. The text depends only
 * on the request. Strings from the request are quoted, so they never run as Ruby.
 * @throws UsageError unless the NICs are numbered consecutively from eth1
 */
export function vagrantfile(request: VagrantfileRequest): string {
  return asOneFile(draftOf(request));
}

/** Like `vagrantfile`, but puts the Ruby helper code into separate files next to the Vagrantfile. */
export function vagrantFolder(request: VagrantfileRequest): VagrantFolderFile[] {
  return asFolder(draftOf(request));
}

function draftOf(request: VagrantfileRequest): Draft {
  const { topology, provider, options = {} } = request;
  const dialect = dialects[provider];
  const heading = [
    '# -*- mode: ruby -*-',
    '# vi: set ft=ruby :',
    '',
    ...headerComment(request),
    ...oldSshPreamble(request.platform),
  ];
  const body = block('Vagrant.configure("2") do |config|', [
    `config.vm.box = ${rubyString(request.box.name)}`,
    ...boxSource(request),
    ...baseBoxLines(request),
    ...hashComment('Keep the version of the box, so that results stay comparable.'),
    'config.vm.box_check_update = false',
    '',
    `config.vm.boot_timeout = ${options.bootTimeoutSeconds ?? defaultBootTimeoutSeconds}`,
    ...hashComment('No folders are shared with the host.'),
    'config.vm.synced_folder ".", "/vagrant", disabled: true',
    ...hashComment("At the first boot, each machine gets its own key instead of Vagrant's well-known one."),
    'config.ssh.insert_key = true',
    ...oldSshSettings(request.platform),
    '',
    ...dialect.shared(request),
    ...topology.nodes.flatMap((node) => [
      '',
      ...block(`config.vm.define ${rubyString(node.name)} do |node|`, [
        `node.vm.hostname = ${rubyString(node.name)}`,
        ...nicsInOrder(node).flatMap((nic) => [
          'node.vm.network "private_network",',
          `                ${addressOptions(nic)},`,
          `                ${dialect.networkOptions(networkName(request.lab, nic.network))}`,
        ]),
        ...dialect.machine(request, node),
      ]),
    ]),
    ...(options.lastLines ?? []),
  ]);
  return { heading, body };
}

function headerComment({ lab, topology, platform, provider }: VagrantfileRequest): string[] {
  return [
    ...hashComment(
      `Lab ${lab}: ${topology.nodes.length} machines with ${platform.title}, under ${providerTitles[provider]}.`,
    ),
    '#',
    ...topology.networks.flatMap(({ name, cidr, purpose }) =>
      hashComment(`Network ${name}, ${cidr}: ${purpose}.`),
    ),
    ...topology.serviceAddresses.flatMap(({ address, network }) =>
      hashComment(
        `Address ${addressOf(address)} on ${network} is the service address. The cluster sets it on the active server.`,
      ),
    ),
  ];
}
