# Calls a shell command again and again, one call after the other. A call begins an interval after the one before, or when that has ended.
#
# Its own arguments: the command, and then names and values for its environment.
#
# Besides the lines of report(), it prints "B" when a call begins, and "T <hex>" with the end of the output of a call that failed or
# was cut off. The error of a call is EXIT<status>, SIGNAL<number>, or FLOOD, which ends this program. A line on standard input makes
# it leave out the pauses for a second. When its input ends, the current call gets ten more seconds.

my ($command, %environment) = @further;
@ENV{keys %environment} = values %environment;
$ENV{LAB_MOUNT} = join '', map { chomp; $_ } (`findmnt -no TARGET -T "\$LAB_DIRECTORY"`)[-1] // '' if $ENV{LAB_DIRECTORY};
my ($most_bytes, $kept_bytes) = (1 << 20, 400);
my ($group, $hurry_until, $end_at) = (0, 0, undef);
$SIG{$_} = sub { exit } for qw(HUP PIPE TERM);
END { kill KILL => -$group if $group }

# Returns the handles that can be read within so many milliseconds, and follows standard input meanwhile.
sub readable {
  my ($ms, @handles) = @_;
  my $ready = '';
  vec($ready, fileno $_, 1) = 1 for @handles, $end_at ? () : \*STDIN;
  return if select($ready, undef, undef, $ms > 0 ? $ms / 1e3 : 0) < 1;
  if (vec $ready, 0, 1) { sysread(STDIN, my $line, 4096) ? ($hurry_until = now() + 1e3) : ($end_at = now() + 1e4) }
  return grep { vec $ready, fileno $_, 1 } @handles;
}

# Returns the error of one call, or undef if it was cut off; and its last words.
sub call {
  pipe my $out, my $out_end; pipe my $err, my $err_end; pipe my $status, my $status_end;
  $group = fork // die "fork: $!";
  if (!$group) {
    setpgrp; open STDIN, '<', '/dev/null'; open STDOUT, '>&', $out_end; open STDERR, '>&', $err_end;
    system '/bin/sh', '-c', $command;
    syswrite $status_end, $? & 127 ? 'SIGNAL' . ($? & 127) : 'EXIT' . ($? >> 8);
    exit;
  }
  close $_ for $out_end, $err_end, $status_end;
  my ($bytes, $error, %text) = (0, undef, $out, '', $err, '');
  my @open = ($out, $err, $status);
  until (defined $error or now() > ($end_at // $begin + $lifetime * 1e3)) {
    # The status is read last, because the call may have left output in the pipes.
    my ($handle) = readable(1e3, @open) or next;
    my $size = sysread $handle, my $piece, 65536;
    if ($handle == $status) { $error = $piece || 'SIGNAL9' }
    elsif (!$size) { @open = grep { $_ != $handle } @open }
    else {
      $text{$handle} = substr $text{$handle} . $piece, -$kept_bytes;
      $error = 'FLOOD' if ($bytes += $size) > $most_bytes;
    }
  }
  kill KILL => -$group;
  waitpid $group, 0;
  $group = 0;
  return ($error, $text{$err} =~ /\S/ ? $text{$err} : $text{$out});
}

for (my ($n, $due) = ($first, now()); now() - $begin < $lifetime * 1e3; $n++) {
  do { readable(now() < $hurry_until ? 0 : $due - now()) } until $end_at or now() >= $due or now() < $hurry_until;
  last if $end_at;
  $ENV{LAB_CALL} = $n;
  my $start = now();
  print "B\n";
  my ($error, $words) = call();
  print 'T ', unpack('H*', $words), "\n" if ($error // '') ne 'EXIT0';
  last unless defined $error;
  report($n, $due, $start, now(), $error eq 'EXIT0' ? '' : $error);
  last if $error eq 'FLOOD';
  $due = $start + $interval;
}
