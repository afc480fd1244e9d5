# -*- mode: ruby -*-
# vi: set ft=ruby :

# Lab heartbeat-sarge: 3 machines with Debian 3.1 (sarge), under VirtualBox.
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

  config.vm.provider "virtualbox" do |vb|
    # The machines share the disk of the box; each stores only its changes.
    vb.linked_clone = true
    vb.memory = 512
    vb.cpus = 1
    vb.default_nic_type = "82540EM"
    # default_nic_type does not apply to the first adapter. With two types, eth0 would be the one whose driver loads first.
    vb.customize ["modifyvm", :id, "--nictype1", "82540EM"]
    # Guest additions are only needed for shared folders.
    vb.check_guest_additions = false
  end

  config.vm.define "client" do |node|
    node.vm.hostname = "client"
    node.vm.network "private_network",
                    ip: "192.168.0.100", netmask: "255.255.255.0",
                    virtualbox__intnet: "heartbeat-sarge-lan"
    # By default, Vagrant reuses the SSH ports of stopped machines, which their snapshots still need.
    node.vm.network "forwarded_port", id: "ssh", guest: 22, host: 27802, host_ip: "127.0.0.1", auto_correct: true
    node.vm.provider "virtualbox" do |vb|
      vb.name = "heartbeat-sarge-client"
    end
  end

  config.vm.define "server1" do |node|
    node.vm.hostname = "server1"
    node.vm.network "private_network",
                    ip: "192.168.0.172", netmask: "255.255.255.0",
                    virtualbox__intnet: "heartbeat-sarge-lan"
    # By default, Vagrant reuses the SSH ports of stopped machines, which their snapshots still need.
    node.vm.network "forwarded_port", id: "ssh", guest: 22, host: 24761, host_ip: "127.0.0.1", auto_correct: true
    node.vm.provider "virtualbox" do |vb|
      vb.name = "heartbeat-sarge-server1"
    end
  end

  config.vm.define "server2" do |node|
    node.vm.hostname = "server2"
    node.vm.network "private_network",
                    ip: "192.168.0.173", netmask: "255.255.255.0",
                    virtualbox__intnet: "heartbeat-sarge-lan"
    # By default, Vagrant reuses the SSH ports of stopped machines, which their snapshots still need.
    node.vm.network "forwarded_port", id: "ssh", guest: 22, host: 21229, host_ip: "127.0.0.1", auto_correct: true
    node.vm.provider "virtualbox" do |vb|
      vb.name = "heartbeat-sarge-server2"
    end
  end
end
