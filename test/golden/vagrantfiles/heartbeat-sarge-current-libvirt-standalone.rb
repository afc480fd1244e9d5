# A highly available NFS server with DRBD and heartbeat, on Debian 12. "vagrant up" builds it.

require_relative "lib/base_box"
require_relative "lib/cluster"
require_relative "lib/host"

Vagrant.configure("2") do |config|
  # Change a default here, or in the environment: LAB_MEMORY=1024 vagrant up. That lasts until "vagrant destroy".
  cluster = Lab::Cluster.new(
    config, __dir__,
    memory: 512,                # MiB for each machine, 300 to 99999
    cpus: 1,                    # processors for each machine, 1 to 99
    box: "lab-base-debian-12",  # the name of a box
    console: "off",             # on or off: a screen for each machine
    clients: 2,                 # the number of clients, 1 to 9
    client_prefix: "sv",        # the start of host names, in lower case
    servers: "nfs01,nfs02",     # two host names, like alpha,beta
    network: "192.168.33",      # a /24, like 192.168.56
    host_access: "off",         # on or off: the host joins that network as .1
  )

  config.vm.box = cluster[:box]
  # The first "vagrant up" on a host makes this box from Debian's cloud image.
  Lab::BaseBox.provide(config, "lab-base-debian-12", system: "debian-12", suite: "bookworm")
  config.vm.box_check_update = false
  config.vm.boot_timeout = 600
  # Otherwise the plugin answers "vagrant halt -f" with the power button instead of a power cut.
  config.vm.graceful_halt_timeout = 0 if ARGV.include?("-f") || ARGV.include?("--force")
  config.vm.synced_folder ".", "/vagrant", disabled: true
  config.vm.provider "libvirt" do |libvirt|
    libvirt.default_prefix = "heartbeat-sarge-"
    if Lab::Host.kvm?
      libvirt.driver, libvirt.cpu_mode = "kvm", "host-passthrough"
    else
      libvirt.driver, libvirt.cpu_mode, libvirt.cpu_model = "qemu", "custom", "qemu64"
    end
    libvirt.memory = cluster[:memory].to_i
    libvirt.cpus = cluster[:cpus].to_i
    libvirt.nic_model_type = "virtio"
    libvirt.disk_bus = "virtio"
    # Keep flushed data in the host's memory; otherwise you would measure the disk of the host.
    libvirt.disk_driver cache: "unsafe"
    libvirt.graphics_type = cluster[:console] == "on" ? "vnc" : "none"
    libvirt.usb_controller model: "none"
    libvirt.random model: "random"
  end

  # The disks of DRBD on each server: sparse files behind loop devices.
  cluster.loop_disk "loop0", "/var/lib/lab/drbd-r0.img", mib: 64
  cluster.loop_disk "loop1", "/var/lib/lab/drbd-meta.img", mib: 1

  # Vagrant halts machines in reverse order, so the clients unmount while the servers still run.
  cluster.machine(cluster.servers[0]) do |machine|
    machine.nic "heartbeat-sarge-cluster", ip: "#{cluster[:network]}.21"
  end
  cluster.machine(cluster.servers[1]) do |machine|
    machine.nic "heartbeat-sarge-cluster", ip: "#{cluster[:network]}.22"
  end
  cluster.clients.each do |name|
    cluster.machine(name) do |machine|
      machine.nic "heartbeat-sarge-cluster", ip: cluster.client_addresses[machine.name]
    end
  end
end
