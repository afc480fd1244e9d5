require "digest"
require "json"
require_relative "first_boot"
require_relative "job"

module Lab
  # Makes the files of a box for VirtualBox, with VBoxManage alone.
  class VirtualboxBox
    # ARM machines have no other disk controller. "--default" gives them that one, EFI and a screen.
    INTEL = { create: %w[--ostype Debian_64], controller: "SATA" }.freeze
    ARM = { create: %w[--platform-architecture arm --ostype Debian12_arm64 --default], controller: "VirtioSCSI" }.freeze

    def initialize(job, work)
      @job = job
      @work = work
      @kind = Host.arm? ? ARM : INTEL
      @name = "lab-base-#{Digest::SHA256.hexdigest(work.to_s)[0, 8]}"
      @disk = work.join("disk.vdi")
    end

    def architecture
      @kind == ARM ? "arm64" : "amd64"
    end

    def build(image, boot, box)
      convert(image)
      create(boot)
      start(boot)
      boot.verify
      export(box)
    end

    def clean_up
      try("controlvm", @name, "poweroff")
      # VirtualBox keeps a machine locked for a moment after it has stopped.
      @job.wait_for("VirtualBox to remove #{@name}", 60) { state.nil? || try("unregistervm", @name, "--delete") }
      try("closemedium", "disk", @disk)
      try("closemedium", "dvd", @work.join("seed.iso"))
    end

    private

    def convert(image)
      manage("clonemedium", "disk", image, @disk, "--format", "VDI", hint: "#{image} may be damaged; download it again")
      manage("modifymedium", "disk", @disk, "--resizebyte", FirstBoot::DISK_GIB * (1024**3))
    ensure
      Job.new(@job.ui).try(Host.vboxmanage, "closemedium", "disk", image)
    end

    def create(boot)
      manage("createvm", "--name", @name, "--basefolder", @work, "--register", *@kind[:create])
      manage("modifyvm", @name, "--memory", FirstBoot::MEMORY_MIB, *%w[--rtcuseutc on --nic1 nat --nictype1 virtio])
      # With an enlarged disk and no serial port, the image would crash at its first boot.
      manage("modifyvm", @name, *%w[--uart1 0x3F8 4 --uartmode1 file], boot.console)
      # For a proxy on 127.0.0.1. Before 7.0 the option does not exist, and is not needed.
      try("modifyvm", @name, "--nat-localhostreachable1", "on")
      manage("storagectl", @name, "--name", @kind[:controller], *(%w[--add sata] if @kind == INTEL), "--portcount", 2)
      attach(0, "--type", "hdd", "--medium", @disk)
      attach(1, "--type", "dvddrive", "--medium", boot.seed)
    end

    def start(boot)
      manage("startvm", @name, "--type", "headless", hint: "check that VirtualBox can start other machines")
      @job.wait_for("the first boot to end", FirstBoot::LIMIT_S, every: 3) do
        boot.watch
        state != "running"
      end
      @job.wait_for("VirtualBox to release #{@name}", 60) do
        now = state
        Lab.refuse("the first boot has stopped: the machine is #{now}", "run the command again") unless %w[stopping poweroff].include?(now)
        try("modifyvm", @name, "--uart1", "off")
      end
    end

    def export(box)
      attach(1, "--medium", "none")
      manage("storagectl", @name, "--name", @kind[:controller], "--portcount", 1)
      manage("export", @name, "--output", box.join("box.ovf"), "--options", "nomacs")
      box.join("metadata.json").write(JSON.generate(provider: "virtualbox"))
    end

    def attach(port, *words)
      manage("storageattach", @name, "--storagectl", @kind[:controller], "--port", port, "--device", 0, *words)
    end

    # nil if there is no such machine.
    def state
      @job.try(Host.vboxmanage, "showvminfo", @name, "--machinereadable").stdout[/^VMState="(.*)"/, 1]
    end

    def manage(*words, **options)
      @job.run(Host.vboxmanage, *words, **options)
    end

    def try(*words)
      @job.try(Host.vboxmanage, *words).exit_code.zero?
    end
  end
end
