require_relative "host"

module Lab
  # Further disks of a machine in VirtualBox. Vagrant's own would need its experimental features, which a Vagrantfile cannot
  # turn on, and lose their names with the first snapshot.
  module VirtualboxDisks
    module_function

    # `disks` has the size in MiB for each file name.
    def attach(vb, folder, machine, disks)
      data = File.expand_path(ENV.fetch("VAGRANT_DOTFILE_PATH", ".vagrant"), folder)
      created = File.exist?(File.join(data, "machines", machine, "virtualbox", "id"))
      disks.each_with_index do |(name, mib), index|
        file = File.join(folder, name)
        next if created && File.exist?(file)

        vb.customize ["createmedium", "disk", "--filename", file, "--size", mib] unless File.exist?(file)
        vb.customize ["storagectl", :id, "--name", controller, *controller_options(disks.size)] if index.zero?
        port = Host.arm? ? index + 1 : index
        vb.customize ["storageattach", :id, "--storagectl", controller, "--port", port, "--type", "hdd", "--medium", file]
      end
    end

    # Each box calls its controller in another way, so the disks get their own. ARM machines have only one.
    def controller
      Host.arm? ? "VirtioSCSI" : "Disks"
    end

    def controller_options(count)
      Host.arm? ? ["--portcount", count + 1] : %w[--add scsi --controller LSILogic]
    end
  end
end
