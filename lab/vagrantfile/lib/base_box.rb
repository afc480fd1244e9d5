require "fileutils"
require_relative "cloud_image"
require_relative "job"
require_relative "libvirt_box"
require_relative "mirror"
require_relative "virtualbox_box"

module Lab
  # A box that is made on this host from Debian's cloud image, once for each provider.
  class BaseBox
    BUILDERS = { libvirt: LibvirtBox, virtualbox: VirtualboxBox }.freeze

    # Lets "vagrant up" make the box when a new machine needs it.
    def self.provide(config, name, system:, suite:)
      Mirror.provide(config)
      config.trigger.before(:up) do |trigger|
        trigger.ruby do |env, machine|
          next if machine.id || machine.box || machine.config.vm.box != name || !BUILDERS.key?(machine.provider_name)

          machine.box = Job.start(machine.ui) { |job| new(job, env, name, machine.provider_name).find_or_make(system, suite) }
        end
      end
    end

    def initialize(job, env, name, provider)
      @job = job
      @boxes = env.boxes
      @name = name
      @provider = provider
      @folder = env.home_path.join("lab")
      @work = @folder.join("work-#{provider}")
    end

    def find_or_make(system, suite)
      find || alone { find || make(system, suite) }
    end

    private

    def find
      @boxes.find(@name, @provider, nil)
    end

    # The system releases the lock when the process ends, however it ends.
    def alone
      @folder.mkpath
      @folder.join("lock").open(File::RDWR | File::CREAT) do |file|
        lock = -> { file.flock(File::LOCK_EX | File::LOCK_NB) }
        @job.ui.info("Waiting for another command or machine that is making a box") unless lock.call
        @job.wait_for("the other one", 4 * 3600, &lock)
        yield
      end
    end

    def make(system, suite)
      clean_up
      builder = BUILDERS.fetch(@provider).new(@job, @work)
      @job.ui.info("Making the box #{@name} from Debian's cloud image, once for all clusters")
      image = CloudImage.new(@job, @folder, suite, "#{system}-generic-#{builder.architecture}.qcow2").fetch
      add(build(builder, image, suite))
    rescue Vagrant::Errors::VagrantError, SystemCallError => e
      raise unless e.is_a?(Errno::ENOSPC) || disk_full?

      Lab.refuse("the disk of #{@folder} is full", "free 5 GB there, or set VAGRANT_HOME to a folder on another disk")
    ensure
      clean_up
    end

    def build(builder, image, suite)
      @work.join("box").tap do |box|
        box.mkpath
        boot = FirstBoot.new(@job, @work, suite)
        boot.write_seed
        @job.ui.info("Booting the image to prepare it for Vagrant")
        builder.build(image, boot, box)
      end
    end

    def add(box)
      @job.ui.info("Adding the box to Vagrant")
      @job.run("bsdtar", "-cf", "../base.box", *box.children(false), workdir: box.to_s)
      box.rmtree
      @boxes.add(@work.join("base.box"), @name, "0", providers: @provider)
    end

    # Also removes what a killed Vagrant has left. It is a job of its own, because Ctrl-C ends the other one.
    def clean_up
      return unless @work.exist?

      BUILDERS.fetch(@provider).new(Job.new(@job.ui), @work).clean_up
      FileUtils.rm_rf(@work)
    end

    # Each program says it in its own words, or not at all.
    def disk_full?
      probe = @folder.join("probe")
      probe.binwrite(Random.bytes(16_000_000))
      false
    rescue Errno::ENOSPC, Errno::EDQUOT
      true
    ensure
      FileUtils.rm_f(probe)
    end
  end
end
