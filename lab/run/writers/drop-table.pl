# Drops lab's table once, on the primary. It goes on until a primary has answered, so its caller must limit the time.
#
# Further arguments: the writer's file with the current primary, the SQL that prints "lab-rows <count>" and "lab-newest <number>", a
# pattern for its error if there is no table, the SQL that drops the table, the process of a server that is known to have every row
# or '', and the logins.
#
# After each look at the hosts, it prints "lab-tables" and a word for each: "gone", "silent", "unproven", "paired", or the role of its
# server.

my ($primary_file, $count_sql, $no_table, $drop_sql, $complete_process, @logins) = @ARGV;
my ($limit_ms, $most_looks) = (8e3, 4);
my ($has_dropped, $has_rivals);
if (open my $file, '<', $primary_file) { remember(scalar readline $file) }

sub has_table { $_[0]{server} && !$_[0]{is_dropped} && $_[0]{text} !~ /$no_table/m }
sub rows_of { $_[0]{text} =~ /^lab-rows (\d+)$/m ? $1 : -1 }
sub is_primary { $_[0]{server} && is_proven(@{ $_[0] }{qw(server text)}) }

# The servers of one cluster pass the drop on.
sub cluster_of {
  my ($server) = @_;
  return "$server->{cluster}/$server->{view}" if has_other_members($server);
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
  return $host->{server}{role} if $host->{server}{role} ne 'primary';
  return 'unproven' if $has_rivals || !is_primary($host);
  return $host->{server}{peer} ? 'paired' : 'primary';
}

# A proxy may pass the new login to another server.
sub drop_on {
  my ($host) = @_;
  my $sql_for = sub {
    my ($server) = @_;
    decide_roles($server);
    return is_proven($server, '') && cluster_of($server) eq cluster_of($host->{server}) ? $drop_sql : '';
  };
  my ($result) = ask_hosts($limit_ms, $sql_for, $host->{login});
  return $host->{is_dropped} = $result->{is_done};
}

my @hosts = map { { login => $_ } } @logins;
LOOK: for (my $looks = 0; $looks < $most_looks;) {
  my @asked = $has_dropped ? grep { $_->{server} } @hosts : @hosts;
  my @answers = ask_hosts($limit_ms, sub { $count_sql }, map { $_->{login} } @asked);
  @$_{qw(server text)} = @{ shift @answers }{qw(server text)} for @asked;
  decide_roles(map { $_->{server} // () } @asked);
  my @primaries = grep { is_primary($_) } @hosts;
  $has_rivals = grep { cluster_of($_->{server}) ne cluster_of($primaries[0]{server}) } @primaries;
  print join(' ', 'lab-tables', map { word_for($_) } @hosts), "\n";
  last if (@primaries || $has_dropped) && !grep { has_table($_) } @hosts;
  unless ($has_dropped || $has_rivals) {
    for my $host (grep { has_table($_) && !expects_rows($_, @hosts) } @primaries) {
      next LOOK if $has_dropped = drop_on($host);
    }
  }
  $looks++ if @primaries || $has_dropped;
  sleep 1 if $looks < $most_looks;
}
