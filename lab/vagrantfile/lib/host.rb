require "shellwords"
require_relative "support"

module Lab
  # Facts about the computer on which Vagrant runs.
  module Host
    LOOPBACK = %r{(?<=\A|//|@)(localhost|127\.[\d.]+|\[::1\])(?=[:/]|\z)}

    module_function

    # Vagrant may be an Intel program that macOS or Windows emulates, so Ruby's own answer is not enough.
    def arm?
      return true if RbConfig::CONFIG["host_cpu"].match?(/arm|aarch64/)
      return `/usr/sbin/sysctl -in hw.optional.arm64`.strip == "1" if Vagrant::Util::Platform.darwin?

      ENV.fetch("PROCESSOR_IDENTIFIER", "").start_with?("ARM")
    end

    def vboxmanage
      folders = Lab.variable("VBOX_INSTALL_PATH", "VBOX_MSI_INSTALL_PATH").to_s.split(";")
      folders << "C:/Program Files/Oracle/VirtualBox" if Vagrant::Util::Platform.windows?
      Vagrant::Util::Which.which("VBoxManage") ||
        folders.map { |folder| File.join(folder, "VBoxManage.exe") }.find { |file| File.file?(file) } ||
        "VBoxManage"
    end

    # RHEL and its rebuilds have only the second one.
    def qemu
      Vagrant::Util::Which.which("qemu-system-x86_64") || "/usr/libexec/qemu-kvm"
    end

    def qemu_at_least?(version)
      found = File.executable?(qemu) && Vagrant::Util::Subprocess.execute(qemu, "--version").stdout[/version ([\d.]*\d)/, 1]
      !found || Gem::Version.new(found) >= Gem::Version.new(version)
    end

    def kvm?
      return ENV["LAB_KVM"] == "on" if %w[on off].include?(ENV["LAB_KVM"])
      return @kvm unless @kvm.nil?

      @kvm = kvm_works?
      warn "KVM does not work here, so new machines are emulated, which is slow. LAB_KVM=on tries it anyway." if !@kvm && ARGV.include?("up")
      @kvm
    end

    # In a virtual machine /dev/kvm often exists and does not work. It also fails while VirtualBox runs a machine.
    def kvm_works?(device = "/dev/kvm", processor = "/proc/cpuinfo")
      return false unless File.exist?(device) && File.read(processor).match?(/\b(vmx|svm)\b/)
      return true unless File.writable?(device) && File.executable?(qemu) # libvirt may have rights that we lack

      # The firmware finds nothing to boot, which ends QEMU within a second.
      firmware = %w[-accel kvm -cpu host -nodefaults -display none -boot reboot-timeout=0 -no-reboot]
      Vagrant::Util::Subprocess.execute("timeout", "--signal=KILL", "10", qemu, *firmware).exit_code.zero?
    end

    # Returns the proxy variables for a guest. One of libvirt cannot reach 127.0.0.1 of the host.
    def proxies(provider = nil)
      %w[http_proxy https_proxy no_proxy].filter_map do |name|
        value = Lab.variable(name, name.upcase) or next
        next [name, value] if name == "no_proxy"

        [name, for_guest(value)] unless provider == :libvirt && value.match?(LOOPBACK)
      end.to_h
    end

    # QEMU and VirtualBox let their guests reach 127.0.0.1 of the host as 10.0.2.2.
    def for_guest(address)
      address.sub(LOOPBACK, "10.0.2.2").sub(%r{\A(?!\w+://)}, "http://")
    end

    # Returns lines of a shell script that set these variables.
    def exports(variables)
      variables.map { |name, value| "export #{name}=#{value.shellescape}\n" }.join
    end
  end
end
