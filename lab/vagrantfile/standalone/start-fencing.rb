# Starts fence.rb for a server, and waits until it has connected. It ends by itself when no server runs.
def start_fencing(machine)
  return unless SERVERS.include?(machine.name.to_s) && machine.provider.state.id == :running
  program, settings, log = %w[fence.rb fence.json fence.log].map { |file| machine.data_dir.join(file).to_s }
  File.write(program, SCRIPTS["fence.rb"])
  File.write(settings, JSON.generate(servers: SERVERS, **machine.ssh_info.slice(:host, :port, :username, :private_key_path)))
  group = Vagrant::Util::Platform.windows? ? :new_pgroup : :pgroup
  Process.detach(spawn(RbConfig.ruby, program, :in => File::NULL, %i[out err] => [log, "a"], group => true))
  connected = Thread.new { machine.communicate.test("timeout 120 sh -c 'until [ -c __device__ ]; do sleep 1; done'") }
  return if connected.join(300)&.value
  refuse("fencing has not connected to #{machine.name} within 120 s", "see #{log}")
end
