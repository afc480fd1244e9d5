# Drops lab's table on each primary that has it. It goes on until a primary has answered, so its caller must limit the time.
#
# Further arguments: the SQL that prints "lab-rows <count>", a pattern for its error if there is no table, the SQL that drops the
# table, the process of a server that is known to have every row or '', and the logins.
#
# After each look at the hosts, it prints "lab-tables" and a word for each: "gone", "silent", "paired", or the role of its server.

my ($count_sql, $no_table, $drop_sql, $complete_process, @logins) = @ARGV;
my ($limit_ms, $most_looks) = (8e3, 4);
my %dropped_in;

sub has_table { $_[0]{server} && !$_[0]{is_dropped} && $_[0]{text} !~ /$no_table/m }
sub rows_of { $_[0]{text} =~ /^lab-rows (\d+)$/m ? $1 : -1 }
sub is_primary { $_[0]{server} && $_[0]{server}{role} eq 'primary' }

# The servers of one cluster pass the drop on.
sub cluster_of {
  my ($server) = @_;
  return "$server->{cluster}/$server->{view}" if $server->{view};
  return $server->{peer} ? join '/', sort @$server{qw(id peer)} : $server->{process};
}

# A row that the peer has yet to send would stop the replication if its table is gone.
sub expects_rows {
  my ($host, @hosts) = @_;
  my $server = $host->{server};
  return 0 if !$server->{peer} || $server->{process} eq $complete_process;
  return !grep { $_->{server} && $_->{server}{id} eq $server->{peer} && rows_of($_) == rows_of($host) } @hosts;
}

sub word_for {
  my ($host) = @_;
  return 'silent' unless $host->{server} || $host->{is_dropped};
  return 'gone' unless has_table($host);
  return $host->{server}{peer} ? 'paired' : $host->{server}{role};
}

my @hosts = map { { login => $_ } } @logins;
for (my $looks = 0; $looks < $most_looks;) {
  my @asked = %dropped_in ? grep { $_->{server} } @hosts : @hosts;
  my @answers = ask_hosts($limit_ms, sub { $count_sql }, map { $_->{login} } @asked);
  @$_{qw(server text)} = @{ shift @answers }{qw(server text)} for @asked;
  decide_roles(map { $_->{server} // () } @asked);
  print join(' ', 'lab-tables', map { word_for($_) } @hosts), "\n";
  my @primaries = grep { is_primary($_) } @hosts;
  last if @primaries && !grep { has_table($_) } @hosts;
  my $drops = 0;
  for my $host (grep { has_table($_) && !expects_rows($_, @hosts) } @primaries) {
    my $cluster = cluster_of($host->{server});
    next if $dropped_in{$cluster};
    my ($result) = ask_hosts($limit_ms, on_primary($drop_sql), $host->{login});
    next unless $result->{is_done};
    $dropped_in{$cluster} = $host->{is_dropped} = $drops = 1;
  }
  next if $drops;
  $looks++ if @primaries || %dropped_in;
  sleep 1 if $looks < $most_looks;
}
