require "json"
require_relative "plan"
require_relative "support"

module Lab
  # Starts scripts/fence.rb for a server, and waits until it has connected. It ends by itself when no server runs.
  module Fencing
    CONNECT_LIMIT_S = 120

    module_function

    def start(machine, servers)
      program, settings, log = %w[fence.rb fence.json fence.log].map { |file| machine.data_dir.join(file).to_s }
      login = machine.ssh_info.slice(:host, :port, :username, :private_key_path)
      File.write(program, Lab.script("fence.rb"))
      File.write(settings, JSON.generate(servers: servers, **login))
      group = Vagrant::Util::Platform.windows? ? :new_pgroup : :pgroup
      Process.detach(spawn(RbConfig.ruby, program, :in => File::NULL, %i[out err] => [log, "a"], group => true))
      return if connected?(machine)

      Lab.refuse("fencing has not connected to #{machine.name} within #{CONNECT_LIMIT_S} s", "see #{log}")
    end

    def connected?(machine)
      wait = "timeout #{CONNECT_LIMIT_S} sh -c 'until [ -c #{FENCE_DEVICE} ]; do sleep 1; done'"
      Thread.new { machine.communicate.test(wait) }.join(CONNECT_LIMIT_S + 180)&.value
    end
  end
end
