require_relative "plan"

module Lab
  # One machine of a cluster, while the Vagrantfile defines it.
  class Machine
    attr_reader :name, :vm

    def initialize(cluster, name, vm)
      @cluster = cluster
      @name = name
      @vm = vm
      # Vagrant would set the name and the addresses at every boot, and remove the service address with that.
      @is_new = !cluster.settings.ready.include?(name)
      vm.hostname = name if @is_new
    end

    # Adds the next network interface, beginning with eth1.
    def nic(network, **options)
      vm.network "private_network", auto_config: @is_new, **options, **wiring(network)
    end

    private

    # Without the host in their networks, clusters can use the same addresses.
    def wiring(network)
      with_host = @cluster[:host_access] == "on" && network == CLIENT_NETWORK
      {
        virtualbox__intnet: (network unless with_host),
        libvirt__network_name: network,
        libvirt__forward_mode: with_host ? "none" : "veryisolated",
        libvirt__dhcp_enabled: false,
        libvirt__bridge_stp: false # spanning tree would block a new cable for seconds
      }.compact
    end
  end
end
