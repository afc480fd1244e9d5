# Prints whether each of these folders is a mount point, and then every change: "<ms since the epoch> <1 or 0> <folder>".
# It ends with its input.
use strict; use warnings;
use Time::HiRes qw(time);

$| = 1;
open my $mounts, '<', '/proc/self/mounts' or die "/proc/self/mounts: $!\n";
my %known;
while (1) {
    my $table = '';
    sysseek $mounts, 0, 0;
    1 while sysread $mounts, $table, 65536, length $table;
    for my $folder (@ARGV) {
        my $is = index($table, " $folder ") < 0 ? 0 : 1;
        printf "%.3f %d %s\n", 1000 * time, $is, $folder if ($known{$folder} // -1) != $is;
        $known{$folder} = $is;
    }
    # The kernel reports a change as an exceptional condition (proc(5)).
    my ($input, $changed) = ('', '');
    vec($input, 0, 1) = 1;
    vec($changed, fileno $mounts, 1) = 1;
    exit if select($input, undef, $changed, undef) > 0 and vec $input, 0, 1;
}
