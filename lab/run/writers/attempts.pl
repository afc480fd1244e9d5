# Attempts are child processes that run side by side. While one hangs on a dead server, another one can reach its successor, so a
# stall ends when the service is back, and not when a time limit is over.
#
#     start_attempt($work)        calls a function in a new process, and returns the attempt
#     read_attempts($ms, @all)    waits at most so long for output, and appends it to "text"; sets "has_ended" at its end
#     is_computing($attempt)      true while it uses a processor, or waits for one
#     end_attempts(@all)          kills them
#     error_named($name)          what operate() returns for an error that need not have an errno

use POSIX ();
# During an outage, a new attempt begins this often.
my $attempt_every_ms = 250;
my (%running, %error_numbers);
# write-loop.pl closes this after an error.
my $file;
$SIG{PIPE} = 'IGNORE';
END { kill KILL => keys %running }

sub start_attempt {
  my ($work) = @_;
  pipe my $its_input, my $input or die "pipe: $!";
  pipe my $output, my $its_output or die "pipe: $!";
  my $pid = fork // die "fork: $!";
  if (!$pid) {
    %running = ();
    open STDIN, '<&', $its_input;
    open STDOUT, '>&', $its_output;
    open STDERR, '>&', $its_output;
    $work->();
    POSIX::_exit(0);
  }
  $running{$pid} = 1;
  return { pid => $pid, input => $input, output => $output, text => '', started => now() };
}

sub read_attempts {
  my ($ms, @attempts) = @_;
  my $ready = '';
  vec($ready, fileno $_->{output}, 1) = 1 for @attempts;
  return if select($ready, undef, undef, $ms > 0 ? $ms / 1e3 : 0) < 1;
  for my $attempt (grep { vec $ready, fileno $_->{output}, 1 } @attempts) {
    $attempt->{has_ended} = !sysread $attempt->{output}, $attempt->{text}, 65536, length $attempt->{text};
  }
}

sub is_computing {
  open my $stat, '<', "/proc/$_[0]{pid}/stat" or return 0;
  return (<$stat> // '') =~ /\) R [^)]*$/;
}

sub end_attempts {
  for my $pid (map { $_->{pid} } @_) {
    kill KILL => $pid;
    waitpid $pid, 0;
    delete $running{$pid};
  }
}

# No errno is negative, so errno_name can name these errors, too.
sub error_named {
  my ($error) = @_;
  my $next = -1 - keys %error_numbers;
  my $number = $error_numbers{$error} //= $next;
  $name{$number} = $error;
  return $number;
}
