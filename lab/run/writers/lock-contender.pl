# Tries to get the lock every interval, and at once when a line arrives; releases it if it gets it. Prints
#
#     T <start> <end> <refused, granted, disputed or errno>
#
# `disputed`: F_GETLK reported no holder, yet the lock was refused.

sub try_lock {
  sysopen my $file, $path, O_RDWR or return errno_name($!);
  my $lock = lock_of(F_WRLCK);
  fcntl $file, F_GETLK, $lock or return errno_name($!);
  my $free = unpack('s', $lock) == F_UNLCK;
  fcntl $file, F_SETLK, lock_of(F_WRLCK) or return !($!{EAGAIN} || $!{EACCES}) ? errno_name($!) : $free ? 'disputed' : 'refused';
  fcntl $file, F_SETLK, lock_of(F_UNLCK);
  return 'granted';
}
while (1) {
  my $start = now();
  my $result = try_lock();
  printf "T %.3f %.3f %s\n", $start, now(), $result or exit 0;
  line_within($interval / 1e3);
}
