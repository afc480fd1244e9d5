# What all other files use.
module Lab
  # Ends the command of Vagrant with a message.
  def self.refuse(problem, hint)
    raise Vagrant::Errors::VagrantError.new, "#{problem}\nhint: #{hint}"
  end

  # Returns the text of a file in scripts/. A Vagrantfile that is one file has them in SCRIPTS.
  def self.script(name)
    return SCRIPTS.fetch(name) if const_defined?(:SCRIPTS)

    # Editors may save it with CRLF or a byte order mark.
    File.read(File.join(__dir__, "..", "scripts", name), mode: "rt:bom|utf-8")
  end

  # Returns the first of these environment variables that is not empty.
  def self.variable(*names)
    ENV.values_at(*names).compact.map(&:strip).find { |value| !value.empty? }
  end
end
