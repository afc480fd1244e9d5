# Locks with fcntl(2) on the whole file at the path. lock_of() packs struct flock as 64-bit Linux has it: two shorts, 4 bytes of
# padding, two 64-bit offsets, a process id and padding.

sub lock_of { pack 's s x4 q q l x4', $_[0], 0, 0, 0, 0 }
my $heard = '';
# The next line of standard input; undefined when none came in time. Exits when the input has ended.
sub line_within {
  my ($seconds) = @_;
  my $until = now() + $seconds * 1e3;
  while (1) {
    return $1 if $heard =~ s/^(.*)\n//;
    my $wait = ($until - now()) / 1e3;
    return undef if $wait <= 0;
    my $ready = ''; vec($ready, 0, 1) = 1;
    if (select($ready, undef, undef, $wait) > 0) {
      sysread STDIN, $heard, 4096, length $heard or exit 0;
    }
  }
}
