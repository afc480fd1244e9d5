require "json"
require_relative "host"
require_relative "mirror"

module Lab
  # The one boot in which scripts/first-boot.sh turns a cloud image into a box. It reports on the serial console.
  class FirstBoot
    DISK_GIB = 10
    MEMORY_MIB = 1024
    LIMIT_S = 3600
    START_LIMIT_S = 900
    IMAGE_HINT = "use Debian's \"generic\" image for this processor, and check LAB_CLOUD_IMAGE".freeze

    attr_reader :seed, :console

    def initialize(job, work, suite)
      @job = job
      @work = work
      @suite = suite
      @seed = work.join("seed.iso")
      @console = work.join("console.log")
      @steps = 0
    end

    # Writes the CD from which cloud-init takes its orders.
    def write_seed
      @work.join("meta-data").binwrite("instance-id: base-box\n")
      @work.join("user-data").binwrite("#cloud-config\n#{JSON.generate(cloud_config)}\n")
      @work.join("logins").binwrite(logins_script, perm: 0o600)
      iso = %w[--format iso9660 --options volume-id=cidata]
      @job.run("bsdtar", "-cf", seed.basename, *iso, "meta-data", "user-data", "logins", workdir: @work.to_s)
    end

    # Shows new steps. Called again and again while the machine runs.
    def watch
      @started ||= @job.clock
      steps = output.scan(/^lab-step: (.*)\n/).flatten
      steps.drop(@steps).each { |step| @job.ui.detail(step) }
      @steps = steps.size
      failed("its kernel crashed", IMAGE_HINT) if output.include?("Kernel panic")
      failed("cloud-init has not begun within #{START_LIMIT_S} s", IMAGE_HINT) if steps.empty? && seconds > START_LIMIT_S
    end

    # Called when the machine is off.
    def verify
      watch
      return if output.match?(/^lab-done$/)

      failed("it did not get to its end", output[/^lab-hint: (.*)/, 1] || IMAGE_HINT)
    end

    def seconds
      @job.clock - @started
    end

    def output
      console.file? ? console.binread.force_encoding("UTF-8").scrub.delete("\r") : ""
    end

    private

    def failed(why, hint)
      lines = output.scan(/^lab-log: (.*)/).flatten
      lines = output.lines(chomp: true).last(8) if lines.empty?
      Lab.refuse(["the first boot of the image failed: #{why}", *lines].join("\n  "), hint)
    end

    def cloud_config
      {
        users: [],
        ssh_genkeytypes: ["ed25519"],
        apt: { preserve_sources_list: true },
        write_files: [{ path: "/run/first-boot.sh", permissions: "0600", encoding: "b64", content: [script].pack("m0") }],
        # The script removes cloud-init, so it runs afterwards.
        runcmd: [%w[systemd-run --no-block --property=After=cloud-final.service sh /run/first-boot.sh]]
      }
    end

    # cloud-init copies this to the disk, where it could be read even after its removal. So it has no password.
    def script
      # Before 2.4, Vagrant replaces only the RSA one of its well-known keys.
      key = Vagrant.source_root.join("keys", "vagrant.pub").read[/^ssh-rsa .*\S/]
      values = { "SUITE" => @suite, "MIRROR" => Mirror.address, "KEY" => key, "HAS_LOGINS" => logins.any?.to_s }
      Host.exports(values.merge(Host.proxies).except(*logins.keys)) + Lab.script("first-boot.sh")
    end

    def logins
      Host.proxies.select { |_, address| address.include?("@") }.merge(Mirror.login)
    end

    def logins_script
      Host.exports(logins) + (Mirror.login.empty? ? "" : Mirror::SAVE_LOGIN)
    end
  end
end
