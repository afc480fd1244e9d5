# Calls operate($n, $record) for one operation after the other, like a program that waits for its disk. operate returns an errno,
# 0 for an acknowledgement. An operation that is late starts as soon as the one before it has ended. Records are made before they
# are due, so that this takes no time from the operation. After an error, $file is closed.
#
# A writer that is more than a minute behind starts a new schedule. Making up thousands of operations would only prolong the run.

my $last_moment = $begin + $lifetime * 1e3;
for (my $n = $first; now() < $last_moment; $n++) {
  my $due = $begin + ($n - $first) * $interval;
  my $record = record($n);
  while (1) {
    my $wait = ($due - now()) / 1e3;
    my $ready = ''; vec($ready, 0, 1) = 1;
    if (select $ready, undef, undef, $wait > 0 ? $wait : 0) { check_input() }
    last if now() >= $due;
  }
  my $start = now();
  my $errno = operate($n, $record);
  my $end = now();
  if ($errno and $file) { close $file; undef $file }
  report($n, $due, $start, $end, $errno ? errno_name($errno) : '');
  ($begin, $first) = ($end, $n) if $end - $due > __maxLagMs__;
}
