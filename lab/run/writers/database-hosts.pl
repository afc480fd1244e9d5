# Logs in to several hosts at once, and asks each for its state. The first two arguments of such a program are what earlier programs
# have found out, and the SQL for the state.
#
#     ask_hosts($limit_ms, $sql_for, @logins)
#
# $sql_for gets each server that answers, and returns the SQL to run there on the same connection, if any. The result has an attempt
# for each login, with its "server" if that has answered, and "is_done" if the SQL has printed "lab-done".

my ($known, $state_sql) = splice @ARGV, 0, 2;
remember($known);

sub ask_hosts {
  my ($limit_ms, $sql_for, @logins) = @_;
  my $deadline = now() + $limit_ms;
  my @asked = map { my $login = $_; start_attempt(sub { exec '/bin/sh', '-c', $login }) } @logins;
  syswrite $_->{input}, "$state_sql\n" for @asked;
  while (now() < $deadline and my @running = grep { !$_->{has_ended} } @asked) {
    read_attempts($deadline - now(), @running);
    for my $attempt (grep { !$_->{server} } @running) {
      $attempt->{server} = server_in($attempt->{text}) // next;
      my $sql = $sql_for->($attempt->{server});
      syswrite $attempt->{input}, "$sql\n" if $sql;
      close $attempt->{input};
    }
  }
  end_attempts(@asked);
  for my $attempt (@asked) {
    $attempt->{text} = without_boxes($attempt->{text});
    $attempt->{is_done} = $attempt->{text} =~ /^lab-done$/m;
  }
  return @asked;
}
