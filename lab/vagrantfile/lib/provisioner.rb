require_relative "fencing"
require_relative "host"
require_relative "plan"

module Lab
  # Calls the functions of the scripts: the stages once all machines run, and the others at a boot, a suspend or a resume.
  class Provisioner
    STAGE_LIMIT_S = 1800
    CLOCK_LIMIT_S = 300

    def initialize(cluster)
      @cluster = cluster
    end

    def install(config)
      ENV["VAGRANT_NO_PARALLEL"] = "yes"
      config.trigger.before(:up, :reload, :provision) do |trigger|
        trigger.ruby { |_, machine| check_changes(machine) }
      end
      config.trigger.before(:suspend) do |trigger|
        trigger.ruby { |_, machine| call("before_suspend", [machine]) if in_service?(machine) }
      end
      config.trigger.after(:up, :reload, :resume, :provision) do |trigger|
        trigger.ruby { |env, machine| after_start(env, machine) }
      end
    end

    private

    def check_changes(machine)
      if @cluster.settings.ready.include?(machine.name.to_s) && !machine.id
        Lab.refuse("#{machine.name} was deleted outside Vagrant", "run 'vagrant up' again")
      end
      @cluster.settings.commit(script_of("server") + script_of("client"))
    end

    def after_start(env, current)
      machines = (@cluster.servers + @cluster.clients).map { |name| env.machine(name.to_sym, current.provider_name) }
      Fencing.start(current, @cluster.servers) if FENCE_DEVICE && server?(current) && running?(current)
      rejoin(current, machines) if in_service?(current)
      build(current, machines) unless machines.all? { |machine| ready?(machine) } || ARGV.include?("--no-provision")
    end

    def rejoin(current, machines)
      correct_clock(current)
      return unless machines.all? { |machine| !server?(machine) || running?(machine) }

      ready, fresh = machines.partition { |machine| ready?(machine) }
      call("after_resume", ready) if server?(current)
      call("after_boot", [current]) if fresh.empty?
    end

    # The machine may have slept.
    def correct_clock(machine)
      now = Time.now.to_i
      command = Thread.new { machine.communicate.sudo("[ $(date +%s) -gt #{now - 5} ] || date -s @#{now}") }
      return if command.join(CLOCK_LIMIT_S)

      Lab.refuse("#{machine.name} has not answered for #{CLOCK_LIMIT_S} s", "run 'vagrant reload #{machine.name}'")
    end

    # Builds the cluster. Later on, a new machine joins the cluster and leaves the others alone.
    def build(current, machines)
      down = machines.reject { |machine| running?(machine) }.map(&:name)
      return current.ui.info("Provisioning begins when these machines run too: #{down.join(", ")}") if down.any?

      ready, fresh = machines.partition { |machine| ready?(machine) }
      if ready.any? && (@cluster.servers & @cluster.settings.ready).empty?
        Lab.refuse("the clients belong to servers that are gone", "run 'vagrant destroy', then 'vagrant up'")
      end
      STAGES.each { |stage| run_stage(stage, fresh, new_cluster: ready.empty?) }
      fresh.each { |machine| mark(machine, "ready").write("") }
      current.ui.success(@cluster.fill_in(READY_MESSAGE))
    end

    def run_stage(stage, machines, new_cluster:)
      due = machines.reject { |machine| mark(machine, "done-#{stage}").file? }
      call(stage, due, new_cluster: new_cluster) { |machine| mark(machine, "done-#{stage}").write("") }
    end

    # Calls a function on all machines that have it, at the same time, and yields each one on which it succeeds.
    def call(function, machines, new_cluster: false)
      threads = machines.select { |machine| script_for(machine).include?("\n#{function}() {") }.map do |machine|
        thread = Thread.new do
          execute(machine, function, new_cluster).tap { |succeeded| yield machine if succeeded && block_given? }
        end
        [machine.name, thread]
      end
      failed = threads.reject { |_, thread| thread.join(STAGE_LIMIT_S)&.value }.map(&:first)
      return if failed.empty?

      Lab.refuse("#{function} failed on #{failed.join(", ")}", "see the messages above; 'vagrant provision' continues here")
    end

    def execute(machine, function, new_cluster)
      machine.ui.info(function.tr("_", " ")) if STAGES.include?(function)
      script = <<~SCRIPT
        (
        set -e
        #{Host.exports(Host.proxies(machine.provider_name))}MACHINE=#{machine.name} NEW_CLUSTER=#{new_cluster}
        #{script_for(machine)}
        #{function}
        sync -f /
        ) </dev/null
      SCRIPT
      status = machine.communicate.sudo(script, error_check: false) do |_, text|
        machine.ui.detail(text.strip) if text.match?(/\S/)
      end
      status.zero?
    end

    def script_for(machine)
      script_of(server?(machine) ? "server" : "client")
    end

    def script_of(role)
      @cluster.fill_in("#{Lab.script("common.sh")}\n#{Lab.script("#{role}.sh")}")
    end

    def mark(machine, name)
      machine.data_dir.join(name)
    end

    def server?(machine)
      @cluster.servers.include?(machine.name.to_s)
    end

    def ready?(machine)
      mark(machine, "ready").file?
    end

    # machine.state would need a lock that Vagrant sometimes keeps after a boot.
    def running?(machine)
      machine.provider.state.id == :running
    end

    def in_service?(machine)
      ready?(machine) && running?(machine)
    end
  end
end
