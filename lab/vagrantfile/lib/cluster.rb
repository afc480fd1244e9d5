require_relative "machine"
require_relative "provisioner"
require_relative "settings"

module Lab
  # The words with which the Vagrantfile describes a cluster.
  class Cluster
    SECTORS_PER_MIB = 2048

    attr_reader :settings

    def initialize(config, folder, **defaults)
      @config = config
      @settings = Settings.new(folder, defaults)
      @disks = {}
      names = servers + client_addresses.keys
      abort "two machines have the same name\nhint: change LAB_SERVERS" if names.uniq != names
      Provisioner.new(self).install(config)
    end

    def [](name)
      settings.to_h[name.to_s]
    end

    def servers
      self[:servers]&.split(",") || SERVERS
    end

    # A client that exists stays, also if fewer are asked for.
    def clients
      return CLIENTS unless self[:clients]

      names = client_addresses.keys
      names.first(self[:clients].to_i) | (names & settings.created)
    end

    def client_addresses
      return {} unless self[:clients]

      (1..9).to_h { |n| ["#{self[:client_prefix]}0#{n}", "#{self[:network]}.1#{n}"] }
    end

    # Describes a file on each server, which the scripts create and attach as /dev/<device>.
    def loop_disk(device, file, mib:)
      @disks.update("#{device}.file" => file, "#{device}.mib" => mib, "#{device}.sectors" => mib * SECTORS_PER_MIB)
    end

    def machine(name)
      @config.vm.define(name) { |node| yield Machine.new(self, name, node.vm) }
    end

    # Replaces the {{placeholders}} in a text.
    def fill_in(text)
      hosts = client_addresses.map { |name, address| "#{address} #{name}.#{DOMAIN} #{name}" }
      values = settings.to_h.merge(@disks, "server1" => servers[0], "server2" => servers[1], "client_hosts" => hosts.join("\n"))
      text.gsub(/\{\{([\w.-]+)\}\}/) { |placeholder| values.fetch(Regexp.last_match(1), placeholder) }
    end
  end
end
