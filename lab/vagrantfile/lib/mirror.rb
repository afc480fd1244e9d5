require_relative "host"

module Lab
  # The mirror of Debian's packages. Boxes are passed around, so its login is only ever in the memory of a machine.
  module Mirror
    LOGIN = %r{(?<=://).*@}
    # apt finds the login through a link, which leads nowhere after a reboot.
    SAVE_LOGIN = "(umask 077; echo $MIRROR_LOGIN | base64 -d >/run/mirror-login) && " \
                 "ln -sf /run/mirror-login /etc/apt/auth.conf.d/mirror.conf".freeze

    module_function

    def address
      given.sub(LOGIN, "")
    end

    # Returns the variables for SAVE_LOGIN; none if there is no login.
    def login
      user, password = given[LOGIN]&.chop&.split(":", 2)&.map { |part| part.b.gsub(/%(\h\h)/) { [$1].pack("H2") } }
      return {} unless user

      if "#{user}#{password}".match?(/\s/)
        Lab.refuse("the login in LAB_MIRROR has a space, which apt's files cannot hold", "use another login")
      end
      line = ["machine", address, "login", user, *(["password", password] if password)].join(" ")
      { "MIRROR_LOGIN" => ["#{line}\n"].pack("m0") }
    end

    # Gives each machine the login whenever it starts.
    def provide(config)
      return if login.empty?

      config.vm.provision "mirror", type: "shell", run: "always", inline: SAVE_LOGIN, env: login, sensitive: true
    end

    def given
      mirror = Lab.variable("LAB_MIRROR") || "http://deb.debian.org/debian"
      Host.for_guest(mirror.chomp("/"))
    end
  end
end
