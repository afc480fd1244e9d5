# The power switch for the fence agent of one server. It runs on the host, in the folder that Vagrant has for that server.
# It logs in and offers its terminal to the agent, so the host opens no port, and a cut cluster network does not matter.
require "json"
require "open3"

DEVICE = "__device__"
# After a pause, an old login may end later than the new one begins, so each removes only its own link.
OFFER = "stty raw -echo; own=$(tty); sudo mkdir -p #{File.dirname(DEVICE)}; sudo ln -sf $own #{DEVICE}; " \
        "trap '[ $(readlink #{DEVICE}) != $own ] || sudo rm #{DEVICE}' EXIT; sleep infinity"
PROVIDER = File.basename(__dir__)
COMMANDS = if PROVIDER == "libvirt"
  { program: ["virsh", "-c", ENV.fetch("LIBVIRT_DEFAULT_URI", "qemu:///system")],
    list: "list --uuid", state: "domstate ID", reboot: "reset ID", off: "destroy ID", on: "start ID" }
else
  { program: [File.join(*ENV["VBOX_MSI_INSTALL_PATH"], "VBoxManage")],
    list: "list runningvms", state: "showvminfo ID --machinereadable",
    reboot: "controlvm ID reset", off: "controlvm ID poweroff", on: "startvm ID --type headless" }
end

def settings
  JSON.parse(File.read(File.join(__dir__, "fence.json")))
end

def hypervisor(action, id = "")
  words = COMMANDS[:program] + COMMANDS[action].sub("ID", id).split
  Open3.popen2e({ "LC_ALL" => "C" }, *words) do |_, output, process|
    text = Thread.new { output.read }
    Process.kill("KILL", process.pid) unless process.join(25)
    process.value.success? ? text.value : raise("#{words.join(" ")} failed: #{text.value}")
  end
end

# Returns nil for a server that was destroyed.
def id_of(server)
  file = File.join(__dir__, "..", "..", server, PROVIDER, "id")
  File.read(file).strip if File.file?(file)
end

def power_of(server)
  id = id_of(server)
  id && hypervisor(:list).include?(id) ? "on" : "off"
end

# VirtualBox refuses to reset a paused machine, and libvirt would leave it paused.
def press(action, id)
  is_paused = action == :reboot && hypervisor(:state, id).match?(/^(VMState=")?paused/)
  (is_paused ? %i[off on] : [action]).each { |each| hypervisor(each, id) }
end

# A reboot leaves a server off that you have halted.
def answer(action, server)
  return "ok #{settings["servers"].join(" ")}" if action == "list"
  raise "cannot #{action} #{server}" unless %w[status reboot off on].include?(action) && settings["servers"].include?(server)
  press(action.to_sym, id_of(server)) if action != "status" && power_of(server) == (action == "on" ? "off" : "on")
  "ok #{power_of(server)}"
rescue StandardError => e
  "error #{e.message.split.join(" ")}"
end

# A slow device carries a request out even if its sender dies meanwhile. The agent asks for the outcome later.
DELAYED = {}
def accept(action, server, delay_ms)
  DELAYED[server] = Thread.new do
    sleep delay_ms / 1000.0
    answer(action.sub("off-on", "reboot"), server).tap { |result| warn "#{Time.now} #{action} #{server}: #{result}" }
  end
  "ok accepted"
end

def reply_to(action, server, delay)
  return accept(action, server, delay.to_i) unless delay.empty?
  action == "outcome" && DELAYED.key?(server) ? DELAYED[server].value : answer(action, server)
end

def serve(login)
  options = %W[BatchMode=yes IdentitiesOnly=yes StrictHostKeyChecking=no UserKnownHostsFile=#{File::NULL} LogLevel=QUIET
               ConnectTimeout=20 ServerAliveInterval=5 ServerAliveCountMax=3].flat_map { |option| ["-o", option] }
  ssh = ["ssh", "-F", "none", "-tt", *options, "-i", login["private_key_path"].first, "-p", login["port"].to_s]
  IO.popen([*ssh, "#{login["username"]}@#{login["host"]}", OFFER], "r+") do |terminal|
    terminal.each_line(200) do |line|
      next unless line.scrub =~ /\A(\w{16}) ([\w-]+) ?(\S*) ?(\d*)/
      request, action, server, delay = $1, $2, $3, $4
      result = reply_to(action, server, delay)
      warn "#{Time.now} #{action} #{server}: #{result}" unless action == "list"
      terminal.puts("#{request} #{result}")
    end
  end
rescue Errno::EPIPE
  warn "#{Time.now} the server did not wait for the answer"
end

# A second copy ends at once. So does this one when Vagrant destroys its server, and with it the lock file.
lock = File.open(File.join(__dir__, "fence.lock"), File::RDWR | File::CREAT | File::BINARY | File::SHARE_DELETE)
exit unless lock.flock(File::LOCK_EX | File::LOCK_NB)
while File.identical?(lock, lock.path) && settings["servers"].any? { |server| power_of(server) == "on" }
  serve(settings) if power_of(File.basename(File.dirname(__dir__))) == "on"
  sleep 2
end
DELAYED.each_value(&:join)
