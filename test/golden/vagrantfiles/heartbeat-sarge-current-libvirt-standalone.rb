# A highly available NFS server with DRBD and heartbeat, on Debian 12. "vagrant up" builds it.
require "json"
require "securerandom"

# Change a default here, or in the environment: LAB_MEMORY=1024 vagrant up. That is remembered until "vagrant destroy".
VARIABLES = {
  "memory"        => ["512",         /[3-9]\d\d|[1-9]\d{3,4}/, "MiB for each machine, 300 to 99999"],
  "cpus"          => ["1",           /[1-9]\d?/, "processors for each machine, 1 to 99"],
  "box"           => ["debian/bookworm64", /[\w.\/-]+/, "the name of a box"],
  "console"       => ["off",         /on|off/, "on or off: a screen for each machine"],
  "clients"       => ["2",           /[1-9]/, "the number of clients, 1 to 9"],
  "client_prefix" => ["sv",          /[a-z][a-z0-9-]{0,28}/, "the start of host names, in lower case"],
  "servers"       => ["nfs01,nfs02", /[a-z]([a-z0-9-]{0,28}[a-z0-9])?,[a-z]([a-z0-9-]{0,28}[a-z0-9])?/, "two host names, like alpha,beta"],
  "network"       => ["192.168.33",  /(25[0-5]|(2[0-4]|1\d|[1-9])?\d)(\.(25[0-5]|(2[0-4]|1\d|[1-9])?\d)){2}/, "a /24, like 192.168.56"],
  "host_access"   => ["off",         /on|off/, "on or off: the host joins that network as .1"],
}

# Functions of the scripts, in order. All machines finish a stage before the next one begins.
STAGES = %w[
  set_up_tools set_up_machines set_up_disks_of_the_servers set_up_clocks_and_logs wait_for_the_clocks_to_agree_with_sv01
  set_up_nfs_server set_up_drbd first_start_of_drbd declare_both_replicas_equal create_the_file_system
  set_up_state_of_the_nfs_server create_the_export_and_move_var_lib_nfs link_var_lib_nfs_to_the_same_place set_up_heartbeat
  check_the_cluster set_up_clients wait_for_the_mount_to_respond set_up_mount_at_boot
]
SCRIPTS = %w[common.sh server.sh client.sh].to_h { |name| [name, File.read(File.join(__dir__, "scripts", name), mode: "rt:bom|utf-8")] }

DATA_DIR = File.expand_path(ENV.fetch("VAGRANT_DOTFILE_PATH", ".vagrant"), __dir__)
CREATED, READY = %w[id ready].map { |file| Dir.glob("machines/*/*/#{file}", base: DATA_DIR).map { |path| path.split("/")[1] } }
STATE_FILE = File.join(DATA_DIR, "cluster.json")
STATE = CREATED.any? && File.file?(STATE_FILE) ? JSON.parse(File.read(STATE_FILE)) : { "env" => {}, "fixed" => {} }
STATE["env"].update(ENV.to_h.slice(*VARIABLES.keys.map { |name| "LAB_#{name.upcase}" }))
WANTED = VARIABLES.to_h do |name, (default, pattern, expected)|
  value = STATE["env"].fetch("LAB_#{name.upcase}", default)
  abort "LAB_#{name.upcase} cannot be #{value.inspect}\nhint: give #{expected}" unless value.match?(/\A#{pattern}\z/)
  [name, value]
end
VALUES = WANTED.merge(STATE["fixed"], STATE["secrets"] ||= ["authkeys"].to_h { |name| [name, SecureRandom.hex] })
NETWORK = VALUES["network"]
SERVERS = VALUES["servers"].split(",")
ADDRESSES = (1..9).to_h { |n| ["#{VALUES["client_prefix"]}0#{n}", "#{NETWORK}.1#{n}"] }
CLIENTS = ADDRESSES.keys.first(VALUES["clients"].to_i) | (ADDRESSES.keys & CREATED)
abort "two machines have the same name\nhint: change LAB_SERVERS" if (SERVERS + ADDRESSES.keys).uniq!
VALUES["server1"], VALUES["server2"] = SERVERS
VALUES["client_hosts"] = ADDRESSES.map { |name, ip| "#{ip} #{name}.lab.example #{name}" }.join("\n")

ENV["VAGRANT_NO_PARALLEL"] = "yes"
Vagrant.configure("2") do |config|
  config.vm.box = VALUES["box"]
  config.vm.box_check_update = false
  config.vm.boot_timeout = 600
  # Otherwise the plugin answers "vagrant halt -f" with the power button instead of a power cut.
  config.vm.graceful_halt_timeout = 0 if ARGV.include?("-f") || ARGV.include?("--force")
  config.vm.synced_folder ".", "/vagrant", disabled: true
  # Without the host in them, labs can use the same addresses. Spanning tree would block a new cable for seconds.
  isolated = { libvirt__forward_mode: "veryisolated", libvirt__dhcp_enabled: false, libvirt__bridge_stp: false }
  config.vm.provider "libvirt" do |libvirt|
    libvirt.default_prefix = "heartbeat-sarge-"
    if File.exist?("/dev/kvm") && ENV["LAB_KVM"] != "off"
      libvirt.driver, libvirt.cpu_mode = "kvm", "host-passthrough"
    else
      libvirt.driver, libvirt.cpu_mode, libvirt.cpu_model = "qemu", "custom", "qemu64"
    end
    libvirt.memory = VALUES["memory"].to_i
    libvirt.cpus = VALUES["cpus"].to_i
    libvirt.nic_model_type = "virtio"
    libvirt.disk_bus = "virtio"
    # Keep flushed data in the host's memory; otherwise you would measure the disk that the machines share.
    libvirt.disk_driver cache: "unsafe"
    libvirt.graphics_type = VALUES["console"] == "on" ? "vnc" : "none"
    libvirt.usb_controller model: "none"
    libvirt.random model: "random"
  end

  define = lambda do |name, *nics, &devices|
    config.vm.define name do |node|
      # Vagrant would set the name and the addresses at every boot, and remove the service address with that.
      node.vm.hostname = name unless READY.include?(name)
      nics.each do |network, nic|
        shared = VALUES["host_access"] == "on" && network == "heartbeat-sarge-cluster"
        wiring = { libvirt__network_name: network, **isolated, **(shared ? { libvirt__forward_mode: "none" } : {}) }
        node.vm.network "private_network", auto_config: !READY.include?(name), **nic, **wiring
      end
      node.vm.provider("libvirt") { |libvirt| devices&.(libvirt) }
    end
  end
  # Vagrant halts machines in reverse order, so the clients unmount while the servers still run.
  define.(SERVERS[0], ["heartbeat-sarge-cluster", { ip: "#{NETWORK}.21" }])
  define.(SERVERS[1], ["heartbeat-sarge-cluster", { ip: "#{NETWORK}.22" }])
  CLIENTS.each { |name| define.(name, ["heartbeat-sarge-cluster", { ip: ADDRESSES[name] }]) }

  config.trigger.before(:up, :reload, :provision) { |trigger| trigger.ruby { |_, machine| check_changes(machine) } }
  config.trigger.before(:suspend) { |trigger| trigger.ruby { |_, machine| call_function("before_suspend", [machine]) if in_service?(machine) } }
  config.trigger.after(:up, :reload, :resume, :provision) { |trigger| trigger.ruby { |env, machine| provision_cluster(env, machine) } }
end

def script_of(role)
  SCRIPTS.values_at("common.sh", "#{role}.sh").join("\n").gsub(/\{\{([\w.-]+)\}\}/) { |text| VALUES.fetch($1, text) }
end

def refuse(problem, hint = "undo the change, or run 'vagrant destroy' and 'vagrant up', which deletes the cluster's data")
  raise Vagrant::Errors::VagrantError.new, "#{problem}\nhint: #{hint}"
end

# machine.state would need a lock that Vagrant sometimes keeps after a boot.
def in_service?(machine)
  machine.data_dir.join("ready").file? && machine.provider.state.id == :running
end

# Refuses changes that the existing machines would not get, and remembers the others.
def check_changes(machine)
  refuse("another Vagrantfile created #{CREATED.join(", ")}") if CREATED.any? && !File.file?(STATE_FILE)
  refuse("#{machine.name} was deleted outside Vagrant", "run 'vagrant up' again") if READY.include?(machine.name.to_s) && !machine.id
  STATE["fixed"].each { |name, was| refuse("the cluster was built with #{name} #{was}, not #{WANTED[name]}") if WANTED[name] != was }
  now = (script_of("server") + script_of("client")).lines.map(&:strip).grep(/\A[^#]/)
  was = READY.any? ? STATE["scripts"] : now
  refuse("the cluster was built with other scripts: #{(was - now).first(3)} is now #{(now - was).first(3)}") if now != was
  STATE.update("scripts" => now, "fixed" => WANTED.slice("box", "client_prefix", "servers", "network", "host_access"))
  File.write(STATE_FILE, JSON.pretty_generate(STATE), perm: 0o600)
end

# Calls a function of the scripts on all machines that have it, at the same time.
def call_function(name, machines, new_cluster: false)
  threads = machines.to_h do |machine|
    script = script_of(SERVERS.include?(machine.name.to_s) ? "server" : "client")
    [machine.name, Thread.new do
      next true unless script.include?("\n#{name}() {")
      machine.ui.info(name.tr("_", " ")) if STAGES.include?(name)
      script = "(\nset -e\nMACHINE=#{machine.name} NEW_CLUSTER=#{new_cluster}\n#{script}\n#{name}\nsync -f /\n) </dev/null"
      status = machine.communicate.sudo(script, error_check: false) { |_, text| machine.ui.detail(text.strip) if text =~ /\S/ }
      status == 0 && (!block_given? || yield(machine))
    end]
  end
  failed = threads.reject { |_, thread| thread.join(1800)&.value }.keys
  refuse("#{name} failed on #{failed.join(", ")}", "see the messages above; 'vagrant provision' continues here") if failed.any?
end

# Builds the cluster once all machines run. Later on, a new machine joins the cluster and leaves the others alone.
def provision_cluster(env, current)
  machines = (SERVERS + CLIENTS).map { |name| env.machine(name.to_sym, current.provider_name) }
  down = machines.reject { |machine| machine.provider.state.id == :running }.map { |machine| machine.name.to_s }
  ready, fresh = machines.partition { |machine| machine.data_dir.join("ready").file? }
  if in_service?(current)
    clock = Thread.new { current.communicate.sudo("[ $(date +%s) -gt #{Time.now.to_i - 5} ] || date -s @#{Time.now.to_i}") } # it may have slept
    refuse("#{current.name} has not answered for 300 s", "run 'vagrant reload #{current.name}'") unless clock.join(300)
    call_function("after_resume", ready) if SERVERS.include?(current.name.to_s) && (SERVERS & down).empty?
    call_function("after_boot", [current]) if (SERVERS & down).empty? && fresh.empty?
  end
  return if fresh.empty? || ARGV.include?("--no-provision")
  return current.ui.info("Provisioning begins when these machines run too: #{down.join(", ")}") if down.any?
  refuse("the clients belong to servers that are gone", "run 'vagrant destroy', then 'vagrant up'") if ready.any? && (SERVERS & READY).empty?
  STAGES.each do |stage|
    due = fresh.reject { |machine| machine.data_dir.join("done-#{stage}").file? }
    call_function(stage, due, new_cluster: ready.empty?) { |machine| machine.data_dir.join("done-#{stage}").write("") }
  end
  fresh.each { |machine| machine.data_dir.join("ready").write("") }
  current.ui.success("The cluster is ready. It serves at #{NETWORK}.20.")
end
