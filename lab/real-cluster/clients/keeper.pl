# The keeper runs lab's jobs on a client, and appends their output to the file "results" in its private
# folder. It outlives the connection, and never touches the measured file system, so nothing can block it.
#
# It reads numbered commands from the relay, and ignores those that it has already carried out:
#
#     <number> ping
#     <number> start <job> <command in hex>
#     <number> write <job> <input in hex>
#     <number> stop <job> <seconds>      closes the job's input, and kills the job after that time
#     <number> at-end <command in hex>   sets the job "cleanup"
#     <number> end <seconds>             stops all jobs, gives "cleanup" that time, and removes the folder
#
# Its results are "done <number>", "out <job> <line>", "err <job> <line>", "exit <job> <status>" and "ended".
# The status is "killed" if a signal ended the job, and "stuck:<pid>" if even SIGKILL did not.
# If it cannot write them, it stops its jobs, and sends the relay "!<reason in hex>" until lab answers with "end".

my $longest_line = 8192;
my (%jobs, $results, $relay, $cleanup, $cleanup_seconds, $write_error, $may_exit);
my ($unread, $last_number, $is_ending) = ('', 0, 0);

sub add_result {
  my ($line) = @_;
  return unless $results;
  # A gap in the results would look like a stall, so a full disk ends them, and the keeper too.
  my $written = syswrite $results, "$line\n";
  if (($written // 0) <= length $line) {
    $write_error = defined $written ? 'No space left on device' : "$!";
    undef $results;
    stop_jobs(30);
  }
  send $relay, '.', MSG_DONTWAIT if $relay;
}

sub start_job {
  my ($id, $command) = @_;
  pipe my $its_input, my $input;
  pipe my $out, my $its_out;
  pipe my $err, my $its_err;
  my $pid = fork // return add_result("exit $id 127");
  if ($pid == 0) {
    setpgrp;
    $SIG{$_} = 'DEFAULT' for qw(HUP INT PIPE TERM);
    open STDIN, '<&', $its_input;
    open STDOUT, '>&', $its_out;
    open STDERR, '>&', $its_err;
    exec '/bin/sh', '-c', $command or POSIX::_exit(127);
  }
  setpgrp $pid, $pid;
  fcntl $input, F_SETFL, O_NONBLOCK;
  my %outputs = (out => { handle => $out, rest => '' }, err => { handle => $err, rest => '' });
  $jobs{$id} = { pid => $pid, input => $input, unsent => '', outputs => \%outputs };
}

sub stop_job {
  my ($job, $seconds) = @_;
  my $deadline = seconds() + $seconds;
  $job->{deadline} = $deadline if $deadline < ($job->{deadline} // 'inf');
}

sub stop_jobs {
  return if $is_ending;
  ($is_ending, $cleanup_seconds) = (1, $_[0]);
  stop_job($_, 1) for values %jobs;
}

sub begin_end {
  $may_exit = 1;
  stop_jobs(@_);
}

sub obey {
  my ($number, $verb, $id, $argument) = split ' ', $_[0];
  return if !defined $verb || $number <= $last_number;
  $last_number = $number;
  if ($verb eq 'start') { start_job($id, from_hex($argument)) unless $is_ending }
  elsif ($verb eq 'at-end') { $cleanup = from_hex($id) }
  elsif ($verb eq 'end') { begin_end($id) }
  elsif ($verb eq 'write' && $jobs{$id}) { $jobs{$id}{unsent} .= from_hex($argument) }
  elsif ($verb eq 'stop' && $jobs{$id}) { stop_job($jobs{$id}, $argument) }
  add_result("done $number");
}

sub read_output {
  my ($id, $name) = @_;
  my $output = $jobs{$id}{outputs}{$name};
  my $has_more = sysread $output->{handle}, $output->{rest}, 65536, length $output->{rest};
  $output->{rest} .= "\n" if !$has_more && $output->{rest} ne '';
  my @lines = split /\n/, $output->{rest}, -1;
  $output->{rest} = substr pop(@lines) // '', 0, $longest_line;
  add_result("$name $id " . substr $_, 0, $longest_line) for @lines;
  delete $jobs{$id}{outputs}{$name} unless $has_more;
}

sub feed_job {
  my ($job) = @_;
  return unless $job->{input};
  if ($job->{unsent} ne '') {
    my $sent = syswrite $job->{input}, $job->{unsent};
    substr $job->{unsent}, 0, $sent // ($!{EAGAIN} ? 0 : length $job->{unsent}), '';
  }
  delete $job->{input} if $job->{unsent} eq '' && defined $job->{deadline};
}

# Returns the status of a job that is over. Ends a job whose time is up, first with SIGTERM.
sub status_of {
  my ($job) = @_;
  if (!defined $job->{status} && waitpid($job->{pid}, POSIX::WNOHANG()) > 0) {
    $job->{status} = $? & 127 || $job->{was_killed} ? 'killed' : $? >> 8;
  }
  return $job->{status} if defined $job->{status} && !%{ $job->{outputs} };
  my $overdue = seconds() - ($job->{deadline} // 'inf');
  return undef if $overdue < 0;
  return $job->{status} // "stuck:$job->{pid}" if $overdue > 5;
  $job->{was_killed} = 1;
  kill $overdue > 1 ? 'KILL' : 'TERM', -$job->{pid};
  return undef;
}

sub tend_jobs {
  my ($readable) = @_;
  for my $id (keys %jobs) {
    my $outputs = $jobs{$id}{outputs};
    read_output($id, $_) for grep { vec $readable, fileno $outputs->{$_}{handle}, 1 } keys %$outputs;
  }
  for my $id (keys %jobs) {
    feed_job($jobs{$id});
    my $status = status_of($jobs{$id}) // next;
    delete $jobs{$id};
    add_result("exit $id $status");
  }
}

# Returns true if lab has said something.
sub tend_relay {
  my ($readable, $listener) = @_;
  if (vec $readable, fileno $listener, 1) {
    # The relay of a broken connection ends when its socket is closed.
    accept my $new, $listener or return 0;
    ($relay, $unread) = ($new, '');
    return 1;
  }
  return 0 unless $relay && vec $readable, fileno $relay, 1;
  unless (sysread $relay, $unread, 65536, length $unread) {
    undef $relay;
    return 0;
  }
  obey($1) while $unread =~ s/\A(.*)\n//;
  return 1;
}

sub wait_for_input {
  my ($listener) = @_;
  my @outputs = map { $_->{handle} } map { values %{ $_->{outputs} } } values %jobs;
  my $readable = '';
  vec($readable, fileno $_, 1) = 1 for $listener, $relay // (), @outputs;
  my @changing = grep { $_->{unsent} ne '' || defined $_->{deadline} || !%{ $_->{outputs} } } values %jobs;
  return select($readable, undef, undef, $is_ending || @changing ? 0.05 : 1) > 0 ? $readable : '';
}

# Without a word from lab for $offline_seconds, the keeper ends by itself. The storage may be down then, so
# the cleanup gets as much time again.
sub keep {
  my ($folder, $listener, $offline_seconds) = @_;
  $0 = 'lab measure (keeper)';
  $SIG{PIPE} = 'IGNORE';
  $SIG{$_} = sub { begin_end(30) } for qw(HUP INT TERM);
  sysopen $results, "$folder/results", O_WRONLY | O_APPEND or return;
  my $heard = seconds();
  while (%jobs || !$may_exit || defined $cleanup) {
    if ($is_ending && !%jobs && defined $cleanup) {
      start_job('cleanup', $cleanup);
      stop_job($_, $cleanup_seconds) for values %jobs;
      undef $cleanup;
    }
    my $readable = wait_for_input($listener);
    tend_jobs($readable);
    $heard = seconds() if tend_relay($readable, $listener);
    send $relay, '!' . to_hex($write_error) . "\n", MSG_DONTWAIT if $relay && defined $write_error;
    # Before its first command, the keeper has no results that lab could come back for.
    begin_end($offline_seconds) if seconds() - $heard > ($last_number ? $offline_seconds : 15);
  }
  File::Path::remove_tree($folder, { error => \my $errors });
  add_result('ended') unless -e $folder;
}
