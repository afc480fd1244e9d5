# Prints what each host is. Further arguments: the time limit in ms, SQL to run on a primary or '', and the logins.
#
# For each login, it prints "lab-host <done, ended or late> <the server, if it has answered>", and then the output of its program.

my ($limit_ms, $sql, @logins) = @ARGV;
my @asked = ask_hosts($limit_ms, $sql ? on_primary($sql) : sub { '' }, @logins);
my @servers = map { $_->{server} // () } @asked;
find_pairs(@servers) unless $known;
decide_roles(@servers) unless $sql;
for my $attempt (@asked) {
  my $outcome = $attempt->{is_done} ? 'done' : $attempt->{has_ended} ? 'ended' : 'late';
  print "lab-host $outcome ", line_of($attempt->{server} // {}), "\n", $attempt->{text}, "\n";
}
