# Wakes up at a fixed interval and reports how late it was: at the first wake, then every ten seconds, and whenever it was later
# than the limit. Ends with its input.
# Arguments: interval and limit in seconds. Output: pace <wall clock in ms> <wakes since the last line> <latest of them in ms>
use strict;
use warnings;
use Time::HiRes qw(clock_gettime CLOCK_MONOTONIC CLOCK_REALTIME);

$| = 1;
setpriority(0, 0, -20);
my ($every, $limit) = @ARGV;
my ($wakes, $worst) = (0, 0);
my $next = clock_gettime(CLOCK_MONOTONIC) + $every;
my $report_at = $next;

for (;;) {
  my $wait = $next - clock_gettime(CLOCK_MONOTONIC);
  if ($wait > 0) {
    my $in = '';
    vec($in, fileno(STDIN), 1) = 1;
    if (select($in, undef, undef, $wait) > 0) {
      exit 0 if !sysread(STDIN, my $byte, 1);
      next;
    }
  }
  my $now = clock_gettime(CLOCK_MONOTONIC);
  my $late = $now > $next ? $now - $next : 0;
  $wakes++;
  $worst = $late if $late > $worst;
  if ($late > $limit || $now > $report_at) {
    printf "pace %.3f %d %.3f\n", clock_gettime(CLOCK_REALTIME) * 1e3, $wakes, $worst * 1e3;
    ($wakes, $worst) = (0, 0);
    $report_at = $now + 10;
  }
  $next = $now + $every;
}
