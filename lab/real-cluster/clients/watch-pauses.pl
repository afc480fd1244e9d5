# Reports when lab's programs on this client could not run, until its input ends. A writer cannot tell that from a slow server.
# A pause is a time in which this program itself did not wake up, or in which another job of the keeper was stopped.
# For each, it prints the end on the monotonic clock, and the length, in ms. Arguments: the time between two looks, and the shortest pause.

use strict; use warnings;
use Time::HiRes qw(clock_gettime CLOCK_MONOTONIC);
my ($every_ms, $shortest_ms) = @ARGV;
$| = 1;

sub now { 1e3 * clock_gettime(CLOCK_MONOTONIC) }

sub text_of {
  open my $file, '<', $_[0] or return '';
  return readline($file) // '';
}

sub children_of { split ' ', text_of("/proc/$_[0]/task/$_[0]/children") }

sub has_stopped_process {
  my @pids = children_of(getppid);
  while (my $pid = shift @pids) {
    return 1 if text_of("/proc/$pid/stat") =~ /\) [Tt] [^)]*$/;
    push @pids, children_of($pid);
  }
  return 0;
}

my $running_at = now();
my $has_ended;
until ($has_ended) {
  my $input = '';
  vec($input, 0, 1) = 1;
  $has_ended = select($input, undef, undef, $every_ms / 1e3) > 0;
  next if !$has_ended and has_stopped_process();
  my $now = now();
  my $pause_ms = $now - $running_at - $every_ms;
  printf "%.3f %.0f\n", $now, $pause_ms if $pause_ms >= $shortest_ms;
  $running_at = $now;
}
