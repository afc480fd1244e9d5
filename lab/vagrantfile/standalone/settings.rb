DATA_DIR = File.expand_path(ENV.fetch("VAGRANT_DOTFILE_PATH", ".vagrant"), __dir__)
CREATED, READY = %w[id ready].map { |file| Dir.glob("machines/*/*/#{file}", base: DATA_DIR).map { |path| path.split("/")[1] } }
STATE_FILE = File.join(DATA_DIR, "cluster.json")
STATE = CREATED.any? && File.file?(STATE_FILE) ? JSON.parse(File.read(STATE_FILE)) : { "env" => {}, "fixed" => {} }
STATE["env"].update(ENV.to_h.slice(*VARIABLES.keys.map { |name| "LAB_#{name.upcase}" }))
WANTED = VARIABLES.to_h do |name, (default, pattern, expected)|
  value = STATE["env"].fetch("LAB_#{name.upcase}", default)
  abort "LAB_#{name.upcase} cannot be #{value.inspect}\nhint: give #{expected}" unless value.match?(/\A#{pattern}\z/)
  [name, value]
end
VALUES = WANTED.merge(STATE["fixed"], STATE["secrets"] ||= __secrets__.to_h { |name| [name, SecureRandom.hex] })
