# -*- mode: ruby -*-
# vi: set ft=ruby :

# Lab everything: 3 machines with Debian 12, under VirtualBox.
#
# Network lan, 10.20.0.0/16: clients and service.
# Network crossover, 172.16.5.0/30: replication, over a cable between the servers.
# Network bonded, 192.168.77.0/24: two links that the servers bond.
# Address 10.20.0.20 on lan is the service address. The cluster sets it on the active server.

require_relative "lib/virtualbox_disks"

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

  config.vm.provider "virtualbox" do |vb|
    # The machines share the disk of the box; each stores only its changes.
    vb.linked_clone = true
    vb.default_nic_type = "virtio"
    # default_nic_type does not apply to the first adapter. With two types, eth0 would be the one whose driver loads first.
    vb.customize ["modifyvm", :id, "--nictype1", "virtio"]
    # Guest additions are only needed for shared folders.
    vb.check_guest_additions = false
  end

  config.vm.define "sv01" do |node|
    node.vm.hostname = "sv01"
    node.vm.network "private_network",
                    ip: "10.20.0.11", netmask: "255.255.0.0",
                    virtualbox__intnet: "everything-lan"
    # By default, Vagrant reuses the SSH ports of stopped machines, which their snapshots still need.
    node.vm.network "forwarded_port", id: "ssh", guest: 22, host: 25241, host_ip: "127.0.0.1", auto_correct: true
    node.vm.provider "virtualbox" do |vb|
      vb.name = "everything-sv01"
      vb.memory = 384
      vb.cpus = 1
      # ttyS0, the console
      console = "/var/tmp/lab/everything/nodes/sv01/console.log"
      vb.customize ["modifyvm", :id, "--uart1", "0x3F8", "4", "--uartmode1", "file", console]
    end
  end

  config.vm.define "nfs01" do |node|
    node.vm.hostname = "nfs01"
    node.vm.network "private_network",
                    ip: "10.20.0.21", netmask: "255.255.0.0",
                    virtualbox__intnet: "everything-lan"
    node.vm.network "private_network",
                    ip: "172.16.5.1", netmask: "255.255.255.252",
                    virtualbox__intnet: "everything-crossover"
    node.vm.network "private_network",
                    auto_config: false,
                    virtualbox__intnet: "everything-bonded"
    node.vm.network "private_network",
                    auto_config: false,
                    virtualbox__intnet: "everything-bonded"
    # By default, Vagrant reuses the SSH ports of stopped machines, which their snapshots still need.
    node.vm.network "forwarded_port", id: "ssh", guest: 22, host: 29352, host_ip: "127.0.0.1", auto_correct: true
    node.vm.provider "virtualbox" do |vb|
      vb.name = "everything-nfs01"
      vb.memory = 1024
      vb.cpus = 2
      Lab::VirtualboxDisks.attach(vb, __dir__, "nfs01", "nfs01-data.vdi" => 2048, "nfs01-meta.vdi" => 150) # MiB
      # eth1 also receives frames for other machines.
      vb.customize ["modifyvm", :id, "--nicpromisc2", "allow-all"]
      # eth4 also receives frames for other machines.
      vb.customize ["modifyvm", :id, "--nicpromisc5", "allow-all"]
      # ttyS0, the console
      console = "/var/tmp/lab/everything/nodes/nfs01/console.log"
      vb.customize ["modifyvm", :id, "--uart1", "0x3F8", "4", "--uartmode1", "file", console]
      # ttyS1, a null-modem cable to nfs02
      cable = File.join(__dir__, "nfs01-nfs02.serial")
      cable = File.join(Vagrant.user_data_path, "everything-nfs01-nfs02.serial") if cable.bytesize > 103
      cable = "\\\\.\\pipe\\everything-nfs01-nfs02" if Vagrant::Util::Platform.windows?
      vb.customize ["modifyvm", :id, "--uart2", "0x2F8", "3", "--uartmode2", "server", cable]
    end
  end

  config.vm.define "nfs02" do |node|
    node.vm.hostname = "nfs02"
    node.vm.network "private_network",
                    ip: "10.20.0.22", netmask: "255.255.0.0",
                    virtualbox__intnet: "everything-lan"
    node.vm.network "private_network",
                    ip: "172.16.5.2", netmask: "255.255.255.252",
                    virtualbox__intnet: "everything-crossover"
    node.vm.network "private_network",
                    auto_config: false,
                    virtualbox__intnet: "everything-bonded"
    node.vm.network "private_network",
                    auto_config: false,
                    virtualbox__intnet: "everything-bonded"
    # By default, Vagrant reuses the SSH ports of stopped machines, which their snapshots still need.
    node.vm.network "forwarded_port", id: "ssh", guest: 22, host: 23298, host_ip: "127.0.0.1", auto_correct: true
    node.vm.provider "virtualbox" do |vb|
      vb.name = "everything-nfs02"
      vb.memory = 1024
      vb.cpus = 2
      Lab::VirtualboxDisks.attach(vb, __dir__, "nfs02", "nfs02-data.vdi" => 2048) # MiB
      # eth1 also receives frames for other machines.
      vb.customize ["modifyvm", :id, "--nicpromisc2", "allow-all"]
      # ttyS0, the console
      console = "/var/tmp/lab/everything/nodes/nfs02/console.log"
      vb.customize ["modifyvm", :id, "--uart1", "0x3F8", "4", "--uartmode1", "file", console]
      # ttyS1, a null-modem cable to nfs01, which must be started first
      cable = File.join(__dir__, "nfs01-nfs02.serial")
      cable = File.join(Vagrant.user_data_path, "everything-nfs01-nfs02.serial") if cable.bytesize > 103
      cable = "\\\\.\\pipe\\everything-nfs01-nfs02" if Vagrant::Util::Platform.windows?
      vb.customize ["modifyvm", :id, "--uart2", "0x2F8", "3", "--uartmode2", "client", cable]
    end
  end
end
