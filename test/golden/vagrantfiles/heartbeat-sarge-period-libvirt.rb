# -*- mode: ruby -*-
# vi: set ft=ruby :

# Lab heartbeat-sarge: 3 machines with Debian 3.1 (sarge), under libvirt.
#
# Network lan, 192.168.0.0/24: everything: heartbeat, replication and NFS.
# Address 192.168.0.174 on lan is the service address. The cluster sets it on the active server.

# The SSH server of Debian 3.1 (sarge) supports only old algorithms. Net::SSH, which Vagrant uses,
# does not offer them by default.
require "net/ssh"
{
  kex: ["diffie-hellman-group-exchange-sha1", "diffie-hellman-group1-sha1"],
  host_key: ["ssh-rsa", "ssh-dss"],
  encryption: ["aes128-ctr", "aes128-cbc", "3des-cbc"],
}.each do |kind, names|
  offered = Net::SSH::Transport::Algorithms::DEFAULT_ALGORITHMS[kind]
  offered.concat(names - offered)
end

require_relative "lib/host"

Vagrant.configure("2") do |config|
  config.vm.box = "own/debian-sarge"
  config.vm.box_version = "1.0"
  # Keep the version of the box, so that results stay comparable.
  config.vm.box_check_update = false

  config.vm.boot_timeout = 600
  # No folders are shared with the host.
  config.vm.synced_folder ".", "/vagrant", disabled: true
  # At the first boot, each machine gets its own key instead of Vagrant's well-known one.
  config.ssh.insert_key = true
  config.ssh.extra_args = [
    "-o", "KexAlgorithms=+diffie-hellman-group-exchange-sha1,diffie-hellman-group1-sha1",
    "-o", "HostKeyAlgorithms=+ssh-rsa",
    "-o", "PubkeyAcceptedKeyTypes=+ssh-rsa",
    "-o", "Ciphers=+aes128-ctr,aes128-cbc,3des-cbc",
  ]

  # The host is not on these networks, so labs can share addresses. Spanning tree would block a NIC for seconds after link-up.
  isolated = { libvirt__forward_mode: "veryisolated", libvirt__dhcp_enabled: false, libvirt__bridge_stp: false }
  config.vm.provider "libvirt" do |libvirt|
    libvirt.default_prefix = "heartbeat-sarge-"
    if Lab::Host.kvm?
      libvirt.driver, libvirt.cpu_mode = "kvm", "host-passthrough"
    else
      libvirt.driver, libvirt.cpu_mode, libvirt.cpu_model = "qemu", "custom", "qemu64"
    end
    libvirt.memory = 512
    libvirt.cpus = 1
    libvirt.nic_model_type = "e1000"
    libvirt.disk_bus = "ide"
    # Keep flushed data in the host's memory; otherwise you would measure the disk of the host.
    libvirt.disk_driver cache: "unsafe"
    libvirt.graphics_type = "none"
    libvirt.video_type = "none"
    libvirt.usb_controller model: "none"
    libvirt.random model: "random"
  end

  config.vm.define "client" do |node|
    node.vm.hostname = "client"
    node.vm.network "private_network",
                    ip: "192.168.0.100", netmask: "255.255.255.0",
                    libvirt__network_name: "heartbeat-sarge-lan", **isolated
  end

  config.vm.define "server1" do |node|
    node.vm.hostname = "server1"
    node.vm.network "private_network",
                    ip: "192.168.0.172", netmask: "255.255.255.0",
                    libvirt__network_name: "heartbeat-sarge-lan", **isolated
  end

  config.vm.define "server2" do |node|
    node.vm.hostname = "server2"
    node.vm.network "private_network",
                    ip: "192.168.0.173", netmask: "255.255.255.0",
                    libvirt__network_name: "heartbeat-sarge-lan", **isolated
  end
end
