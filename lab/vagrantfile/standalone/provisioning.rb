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
  current.ui.success(__ready__)
end
