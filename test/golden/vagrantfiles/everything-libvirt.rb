# -*- mode: ruby -*-
# vi: set ft=ruby :

# Lab everything: 3 machines with Debian 12, under libvirt.
#
# Network lan, 10.20.0.0/16: clients and service.
# Network crossover, 172.16.5.0/30: replication, over a cable between the servers.
# Network bonded, 192.168.77.0/24: two links that the servers bond.
# Address 10.20.0.20 on lan is the service address. The cluster sets it on the active server.

require_relative "lib/host"

Vagrant.configure("2") do |config|
  config.vm.box = "example.org/odd_box-1.0"
  config.vm.box_version = "~> 1.2, != 1.2.3"
  config.vm.box_url = "https://example.org/boxes/odd.json?token=a%20b"
  config.vm.box_download_checksum_type = "sha256"
  config.vm.box_download_checksum = "abababababababababababababababababababababababababababababababab"
  # Keep the version of the box, so that results stay comparable.
  config.vm.box_check_update = false

  config.vm.boot_timeout = 900
  # No folders are shared with the host.
  config.vm.synced_folder ".", "/vagrant", disabled: true
  # At the first boot, each machine gets its own key instead of Vagrant's well-known one.
  config.ssh.insert_key = true

  # The plugin does not escape paths in XML.
  require "cgi"

  # The host is not on these networks, so labs can share addresses. Spanning tree would block a NIC for seconds after link-up.
  isolated = { libvirt__forward_mode: "veryisolated", libvirt__dhcp_enabled: false, libvirt__bridge_stp: false }
  # QEMU 9.2 renamed the option that reconnects a serial cable.
  reconnect = Lab::Host.qemu_at_least?("9.2") ? "reconnect-ms=1000" : "reconnect=1"

  config.vm.provider "libvirt" do |libvirt|
    libvirt.default_prefix = "everything-"
    libvirt.driver, libvirt.cpu_mode, libvirt.cpu_model = "qemu", "custom", "qemu64"
    libvirt.nic_model_type = "virtio"
    libvirt.disk_bus = "virtio"
    # Keep flushed data in the host's memory; otherwise you would measure the disk of the host.
    libvirt.disk_driver cache: "unsafe"
    libvirt.graphics_type = "none"
    libvirt.video_type = "none"
    libvirt.usb_controller model: "none"
    libvirt.random model: "random"
    # The host can reach the machines; they cannot reach other networks.
    libvirt.management_network_name = "lab-management"
    libvirt.management_network_address = "192.168.124.0/24"
    libvirt.management_network_mode = "none"
    libvirt.management_network_guest_ipv6 = "no"
  end

  config.vm.define "sv01" do |node|
    node.vm.hostname = "sv01"
    node.vm.network "private_network",
                    ip: "10.20.0.11", netmask: "255.255.0.0",
                    libvirt__network_name: "everything-lan", **isolated
    node.vm.provider "libvirt" do |libvirt|
      libvirt.memory = 384
      libvirt.cpus = 1
      # ttyS0, the console
      console = "/var/tmp/lab/everything/nodes/sv01/console.log"
      libvirt.serial type: "file", source: { path: CGI.escapeHTML(console) }
    end
  end

  config.vm.define "nfs01" do |node|
    node.vm.hostname = "nfs01"
    node.vm.network "private_network",
                    ip: "10.20.0.21", netmask: "255.255.0.0",
                    libvirt__network_name: "everything-lan", **isolated
    node.vm.network "private_network",
                    ip: "172.16.5.1", netmask: "255.255.255.252",
                    libvirt__network_name: "everything-crossover", **isolated
    node.vm.network "private_network",
                    auto_config: false,
                    libvirt__network_name: "everything-bonded", **isolated
    node.vm.network "private_network",
                    auto_config: false,
                    libvirt__network_name: "everything-bonded", **isolated
    node.vm.provider "libvirt" do |libvirt|
      libvirt.memory = 1024
      libvirt.cpus = 2
      libvirt.storage :file, size: "2048M", bus: "virtio", serial: "data", cache: "unsafe"
      libvirt.storage :file, size: "150M", bus: "virtio", serial: "meta", cache: "unsafe"
      # ttyS0, the console
      console = "/var/tmp/lab/everything/nodes/nfs01/console.log"
      libvirt.serial type: "file", source: { path: CGI.escapeHTML(console) }
      # ttyS1, a null-modem cable to nfs02: port 20034 of the host
      libvirt.qemuargs value: "-chardev"
      libvirt.qemuargs value: "socket,id=cable,host=127.0.0.1,port=20034,server=on,wait=off"
      libvirt.qemuargs value: "-device"
      libvirt.qemuargs value: "isa-serial,chardev=cable,index=1"
    end
  end

  config.vm.define "nfs02" do |node|
    node.vm.hostname = "nfs02"
    node.vm.network "private_network",
                    ip: "10.20.0.22", netmask: "255.255.0.0",
                    libvirt__network_name: "everything-lan", **isolated
    node.vm.network "private_network",
                    ip: "172.16.5.2", netmask: "255.255.255.252",
                    libvirt__network_name: "everything-crossover", **isolated
    node.vm.network "private_network",
                    auto_config: false,
                    libvirt__network_name: "everything-bonded", **isolated
    node.vm.network "private_network",
                    auto_config: false,
                    libvirt__network_name: "everything-bonded", **isolated
    node.vm.provider "libvirt" do |libvirt|
      libvirt.memory = 1024
      libvirt.cpus = 2
      libvirt.storage :file, size: "2048M", bus: "virtio", serial: "data", cache: "unsafe"
      # ttyS0, the console
      console = "/var/tmp/lab/everything/nodes/nfs02/console.log"
      libvirt.serial type: "file", source: { path: CGI.escapeHTML(console) }
      # ttyS1, a null-modem cable to nfs01: port 20034 of the host
      libvirt.qemuargs value: "-chardev"
      libvirt.qemuargs value: "socket,id=cable,host=127.0.0.1,port=20034," + reconnect
      libvirt.qemuargs value: "-device"
      libvirt.qemuargs value: "isa-serial,chardev=cable,index=1"
    end
  end
end
