# Prints a line each time that the server of an NFS mount has answered on a new connection: the last moment at
# which it had not, in ms of the monotonic clock. Its argument is the mount point as /proc shows it. It reads
# only /proc, and ends with its input.

use strict; use warnings;
use Time::HiRes qw(clock_gettime CLOCK_MONOTONIC);
my ($point) = @ARGV;
$| = 1;

# A line "xprt: tcp" has the connections as its third number, and the answers as its seventh
# (xs_tcp_print_stats in net/sunrpc/xprtsock.c). A connection may be counted although it brought no answer.
sub counts {
  open my $statistics, '<', '/proc/self/mountstats' or exit 0;
  my ($connections, $answers, $is_ours) = (0, 0, 0);
  while (<$statistics>) {
    $is_ours = index($_, " mounted on $point with ") >= 0 if /^device /;
    next unless $is_ours && /^\s*xprt:\s+tcp (?:\d+ ){2}(\d+) (?:\d+ ){3}(\d+)/;
    $connections += $1;
    $answers += $2;
  }
  return ($connections, $answers);
}

my ($known_connections, $known_answers) = counts();
my $checked_ms = 1e3 * clock_gettime(CLOCK_MONOTONIC);
while (1) {
  my $input = '';
  vec($input, 0, 1) = 1;
  exit 0 if select($input, undef, undef, 0.2) > 0;
  my $now_ms = 1e3 * clock_gettime(CLOCK_MONOTONIC);
  my ($connections, $answers) = counts();
  if ($answers > $known_answers) {
    printf "%.3f\n", $checked_ms if $connections > $known_connections;
    ($known_connections, $known_answers) = ($connections, $answers);
  }
  $checked_ms = $now_ms;
}
