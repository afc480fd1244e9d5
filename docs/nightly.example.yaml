# yaml-language-server: $schema=./nightly.schema.json
#
# Settings of `lab nightly`. Copy this file to nightly.yaml in the folder in which you run lab; every key is optional.
# docs/reference/nightly.md explains more.

# Clusters to test: names, or mappings with settings. Default: the stack of lab.yaml, with its settings; if it names none,
# all built-in stacks. The known failures of a built-in stack apply only with its default settings.
# stacks:
#   - heartbeat-sarge
#   - stack: pacemaker-nfs
#   # The same stack with other settings. It needs a label.
#   - stack: heartbeat-sarge
#     label: slow
#     settings:
#       deadtime: 30
#     # Replaces the list of scenarios below. All of them must apply to the stack.
#     scenarios: [hard-halt, link-flap]
#     # Replaces the number of repeats below.
#     repeats: 5

# Scenarios for every stack. Combinations that do not apply are skipped. Default: all scenarios, see `lab list scenarios`.
scenarios:
  - hard-halt
  - graceful-stop

# Cells that do not run, as stack/scenario. Either part can be *; quote an entry that begins with it.
# exclude: [heartbeat-etch-apache/link-flap, '*/standby-loss']

# Settings for every stack that has them. They override those of lab.yaml; settings of a stack above override both.
# settings:
#   deadtime: 15

# Number of runs of each scenario on each stack.
repeats: 1

# Seed for the timing of faults. Default: random, stored with the night; in virtual time the same every night.
# seed: 7

# Longest stall in seconds that passes. Default: calculated from the settings of each stack.
# maxStall: 30

# What runs the machines: qemu, virtualbox or libvirt. Default: as in lab.yaml, or see docs/reference/platforms.md.
# provider: qemu

# Time limit. The most important runs come first; runs that do not fit are skipped and listed.
budget: 6h

# Results directory. It also contains the history that nights are compared with.
out: lab-results

# What counts as a regression. These are the defaults.
rules:
  # A change of the median stall must be at least this large: relative ...
  shiftShare: 0.1
  # ... and in seconds.
  shiftSeconds: 0.5
  # The fraction by which stalls normally vary from night to night. Such a difference is ignored.
  nightShare: 0.02
  # Accepted probability of a false alarm per night.
  falseAlarmsPerNight: 0.01
  # A cell is compared once it has this many accepted runs.
  leastHistory: 2
  # Only this many of the newest accepted runs count.
  mostHistory: 50
  # A cell is run again if its p-value is below this, but not low enough to report a regression.
  suspicion: 0.05
  # The maximum number of such extra runs; 0 for none.
  confirmRepeats: 15
  # Client errors to ignore, e.g. [EIO].
  ignoredErrors: []

# With `unchanged`, the runs of unchanged and new cells are added to the accepted history. With `never`, you accept
# nights by hand.
accept: unchanged

# Webhook that gets the result as JSON. If the URL contains a secret, use the variable LAB_NOTIFY instead.
# notify: https://chat.example.org/hooks/nightly
