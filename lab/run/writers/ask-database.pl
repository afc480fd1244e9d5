# Prints what each host is. Further arguments: the time limit in ms, SQL to run on a primary or '', 1 if that SQL changes
# anything, and the logins.
#
# For each login, it prints "lab-host <done, ended or late> <the server, if it has answered>", and then the output of its program.

my ($limit_ms, $sql, $is_change, @logins) = @ARGV;

sub sql_for {
  my ($server) = @_;
  return '' unless $sql;
  decide_roles($server);
  return $server->{role} eq 'primary' && (!$is_change || is_proven($server, '')) ? $sql : '';
}

my @asked = ask_hosts($limit_ms, \&sql_for, @logins);
my @servers = map { $_->{server} // () } @asked;
find_pairs(@servers) unless $known;
decide_roles(@servers) unless $sql;
for my $attempt (@asked) {
  my $outcome = $attempt->{is_done} ? 'done' : $attempt->{has_ended} ? 'ended' : 'late';
  print "lab-host $outcome ", line_of($attempt->{server} // {}), "\n", $attempt->{text}, "\n";
}
