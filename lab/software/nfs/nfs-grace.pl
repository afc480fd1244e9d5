use POSIX (); use Time::HiRes (); $| = 1; my $last;
sub first_of { open my $file, "<", "/proc/fs/nfsd/$_[0]" or return ""; my $line = <$file> // ""; chomp $line; $line }
while (1) {
  my $over = (first_of("threads") || 0) > 0 ? first_of("v4_end_grace") : "";
  $last = $over unless defined $last;
  if ($over ne $last) {
    my ($seconds, $micros) = Time::HiRes::gettimeofday();
    printf "%s.%06dZ grace %s\n", POSIX::strftime("%Y-%m-%dT%H:%M:%S", gmtime $seconds), $micros, $over eq "Y" ? "over" : $over eq "N" ? "runs" : "none";
    $last = $over;
  }
  my $ready = ""; vec($ready, 0, 1) = 1;
  if (select $ready, undef, undef, __everySeconds__) { sysread STDIN, my $ignored, 4096 or exit 0 }
}
