# Keeps a file or a folder open in a child, and starts another one whenever that is killed. The parent opens nothing, so an agent
# that kills the users of a file system does not find it.
# Argument: the path
use strict;
use warnings;

$0 = 'lab-keep-open';
my ($path) = @ARGV;
my $device = (stat $path)[0];

for (;;) {
  my $child = fork // die "fork: $!";
  if ($child == 0) {
    # After an unmount, the mount point is on another file system.
    open my $held, '<', $path or sleep 1, exit 1;
    sleep 1, exit 1 if (stat $held)[0] != $device;
    sleep;
  }
  waitpid $child, 0;
}
