# Takes the lock, waiting for it if necessary, holds it, and releases it when a line arrives. Prints
#
#     M <options of the mount>
#     H <start> <end> <errno or ->    locked
#     R <start> <end> <errno or ->    released
#
# with times in ms of the monotonic clock.

sub report_lock {
  my ($what, $start, $errno) = @_;
  printf "%s %.3f %.3f %s\n", $what, $start, now(), $errno ? errno_name($errno) : '-' or exit 0;
}
my ($point, $options) = ('', '');
if (open my $mounts, '<', '/proc/mounts') {
  while (<$mounts>) {
    my (undef, $directory, $type, $given) = split ' ';
    next unless $type =~ /^nfs4?$/ and index($path, "$directory/") == 0 and length $directory > length $point;
    ($point, $options) = ($directory, $given);
  }
}
print "M $options\n";
my $start = now();
my $errno = 0;
sysopen my $file, $path, O_RDWR | O_CREAT, 0644 or $errno = $! + 0;
$errno or fcntl $file, F_SETLKW, lock_of(F_WRLCK) or $errno = $! + 0;
report_lock('H', $start, $errno);
exit 0 if $errno;
while (1) {
  defined line_within(60) or next;
  $start = now();
  $errno = fcntl($file, F_SETLK, lock_of(F_UNLCK)) ? 0 : $! + 0;
  report_lock('R', $start, $errno);
}
