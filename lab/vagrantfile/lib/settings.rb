require "json"
require "securerandom"
require_relative "plan"
require_relative "support"

module Lab
  # What the user has chosen, and what .vagrant/cluster.json remembers of it while there are machines.
  class Settings
    # Existing machines would not get a change of these.
    FIXED = %w[box client_prefix servers network host_access].freeze

    # Names of the machines that existed, and that were complete, when the command began.
    attr_reader :created, :ready

    def initialize(folder, defaults)
      data = Pathname(folder).join(ENV.fetch("VAGRANT_DOTFILE_PATH", ".vagrant"))
      @created, @ready = %w[id ready].map { |file| machines_with(file, data) }
      @file = data.join("cluster.json")
      @state = created.any? && @file.file? ? JSON.parse(@file.read) : { "env" => {}, "fixed" => {} }
      @state["secrets"] ||= SECRETS.to_h { |name| [name, SecureRandom.hex] }
      @wanted = defaults.to_h { |name, default| [name.to_s, choice(name.to_s, default.to_s)] }
    end

    def to_h
      @wanted.merge(@state["fixed"], @state["secrets"])
    end

    # Refuses changes that the existing machines would not get, and remembers the others.
    def commit(script)
      commands = script.lines.map(&:strip).grep(/\A[^#]/)
      refuse("another Vagrantfile created #{created.join(", ")}") if created.any? && !@file.file?
      @state["fixed"].each do |name, was|
        refuse("the cluster was built with #{name} #{was}, not #{@wanted[name]}") if @wanted[name] != was
      end
      compare(@state["scripts"], commands) if ready.any?
      @state.update("scripts" => commands, "fixed" => @wanted.slice(*FIXED))
      @file.write(JSON.pretty_generate(@state), perm: 0o600)
    end

    private

    def machines_with(file, data)
      Dir.glob("machines/*/*/#{file}", base: data).map { |path| path.split("/")[1] }
    end

    def choice(name, default)
      variable = "LAB_#{name.upcase}"
      @state["env"].update(ENV.to_h.slice(variable))
      # A cluster keeps its box, unless another one is asked for.
      default = @state["fixed"].fetch(name, default) if name == "box" && default == BASE_BOX
      value = @state["env"].fetch(variable, default)
      pattern, expected = RULES.fetch(name)
      abort "#{variable} cannot be #{value.inspect}\nhint: give #{expected}" unless value.match?(/\A#{pattern}\z/)
      value
    end

    def compare(was, now)
      refuse("the cluster was built with other scripts: #{(was - now).first(3)} is now #{(now - was).first(3)}") if now != was
    end

    def refuse(problem)
      Lab.refuse(problem, "undo the change, or run 'vagrant destroy' and 'vagrant up', which deletes the cluster's data")
    end
  end
end
