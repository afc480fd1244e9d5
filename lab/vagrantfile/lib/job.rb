require_relative "support"

module Lab
  # Long work on the host. It reports its progress, and ends at Ctrl-C or at a time limit.
  class Job
    def self.start(ui)
      job = new(ui)
      Vagrant::Util::Busy.busy(job.method(:interrupt)) { yield job }
    end

    attr_reader :ui

    def initialize(ui)
      @ui = ui
      @interrupted = false
    end

    def interrupt
      @interrupted = true
    end

    # Repeats the block until it is true.
    def wait_for(what, seconds, every: 1)
      deadline = clock + seconds
      loop do
        done = yield
        raise Vagrant::Errors::VagrantInterrupt if @interrupted
        return if done

        Lab.refuse("waited #{seconds} s for #{what}", "run the command again") if clock > deadline
        sleep every
      end
    end

    # Runs a program and returns its result. The block is called now and then meanwhile.
    def try(program, *words, seconds: 1800, **options)
      process = Vagrant::Util::Subprocess.new(*command(program), *words.map(&:to_s), options)
      worker = Thread.new { process.execute }
      wait_for("#{File.basename(program)} to end", seconds, every: 0) do
        yield if block_given?
        worker.join(0.5)
      end
      worker.value
    ensure
      process.stop if process&.running?
    end

    # The same for a program that has to succeed. Returns its output.
    def run(program, *words, hint: "run the command again", **options, &meanwhile)
      result = try(program, *words, **options, &meanwhile)
      return result.stdout if result.exit_code.zero?

      Lab.refuse("#{File.basename(program)} #{words.first} failed: #{result.stderr.strip.lines.last(6).join}", hint)
    end

    def clock
      Process.clock_gettime(Process::CLOCK_MONOTONIC)
    end

    private

    # On Linux, setpriv ends the program if Vagrant is killed. Programs that come with Vagrant need to be started by Vagrant itself.
    def command(program)
      path = File.file?(program) && program.match?(%r{[/\\]}) ? program : Vagrant::Util::Which.which(program)
      Lab.refuse("#{program} is not installed", "install it, or name a box that you have") unless path
      return [path] if Vagrant.in_installer? && path.start_with?(Vagrant.installer_embedded_dir)

      guard = %w[setpriv --pdeathsig KILL]
      @guarded = system(*guard, "true", err: File::NULL) if @guarded.nil?
      @guarded ? [*guard, path] : [path]
    end
  end
end
