require "json"
require_relative "first_boot"

module Lab
  # Makes the files of a box for libvirt. QEMU runs the first boot by itself, so that nothing is left in libvirt.
  class LibvirtBox
    # KVM shows the first line of the kernel within seconds.
    KVM_LIMIT_S = 60
    # Without a graphics card, the boot loader of the image may restart the machine.
    DEVICES = %w[-nodefaults -display none -device VGA -no-reboot -nic user,model=virtio-net-pci -device virtio-rng-pci].freeze

    def initialize(job, work)
      @job = job
      @work = work
    end

    def architecture
      Lab.refuse("machines of libvirt need a host with x86-64", "use VirtualBox") if Host.arm?
      "amd64"
    end

    def build(image, boot, box)
      disk = box.join("box.img")
      IO.copy_stream(image.to_s, disk.to_s)
      @job.run("qemu-img", "check", "-q", "-f", "qcow2", disk, hint: "#{image} is incomplete or damaged; download it again")
      @job.run("qemu-img", "resize", "-q", "-f", "qcow2", disk, "#{FirstBoot::DISK_GIB}G")
      start(disk, boot)
      boot.verify
      box.join("metadata.json").write(JSON.generate(provider: "libvirt", format: "qcow2", virtual_size: FirstBoot::DISK_GIB))
    end

    # QEMU has ended with Vagrant.
    def clean_up; end

    private

    def start(disk, boot)
      kvm = Host.kvm? && File.writable?("/dev/kvm")
      words = [
        *(kvm ? %w[-accel kvm -cpu host] : %w[-accel tcg]), "-m", FirstBoot::MEMORY_MIB, *DEVICES,
        "-drive", "file=#{disk.relative_path_from(@work)},format=qcow2,if=virtio,cache=unsafe,discard=unmap,werror=report",
        "-drive", "file=#{boot.seed.basename},format=raw,if=virtio,readonly=on",
        "-serial", "file:#{boot.console.basename}"
      ]
      @job.run(Host.qemu, *words, workdir: @work.to_s, seconds: FirstBoot::LIMIT_S) do
        boot.watch
        next unless kvm && boot.seconds > KVM_LIMIT_S && !boot.output.include?("Linux version")

        Lab.refuse("Linux has not started under KVM within #{KVM_LIMIT_S} s", "set LAB_KVM=off to emulate the machines")
      end
    end
  end
end
