# Decides what a database server is. Every program that changes a database asks here first, because a replica may be writable.
#
# A server answers the SQL for its state with the line "lab-server name=value ...", after the tables of SHOW REPLICA STATUS and
# SHOW REPLICAS. ServerState in real-cluster/database/server-state.ts describes the names.
#
#     server_in($text)        returns the server that has answered in a program's output, or undef
#     find_pairs(@servers)    recognises two servers that replicate from each other; only for the healthy cluster
#     decide_roles(@servers)  sets "role", and remembers what later decisions need
#     line_of($server)        returns it as "name=value ..."
#     remember($lines)        takes over what an earlier program has found out, from such lines

my (%peer_of, %promotable, %member);

sub fields_of { return { map { split /=/, $_, 2 } split ' ', $_[0] } }
sub line_of { join ' ', map { "$_=$_[0]{$_}" } sort keys %{ $_[0] } }

# With "verbose" in an option file, the client of MySQL draws boxes, and has no option against it.
sub without_boxes {
  my ($text) = @_;
  $text =~ s/^\+[-+]+\n//mg;
  $text =~ s/^\| +(.*?) +\|$/join "\t", split m{ *\| *}, $1, -1/mge;
  return $text;
}

# Returns the rows of the table that has a column. One that cannot be read still counts as a row.
sub rows_with {
  my ($column, $text) = @_;
  my ($header, $body) = $text =~ /^((?:\w+\t)*$column(?:\t\w+)+)\n(.*?)^\d+ rows? in set/msi or return;
  my @names = map { lc s/Master/Source/r =~ s/Slave/Replica/r } split /\t/, $header;
  return map {
    my (%row, @values);
    @row{@names} = @values if (@values = split /\t/, $_, -1) == @names;
    \%row;
  } split /\n/, $body;
}

sub source_in {
  my ($row) = @_;
  my $running = grep { ($row->{"replica_${_}_running"} // '') ne 'No' } qw(io sql);
  return ($row->{source_server_id} // 'unknown') . ':' . qw(stopped half running)[$running];
}

sub server_in {
  my $text = without_boxes($_[0]);
  my ($line) = $text =~ /^lab-server (.*)\n/m or return undef;
  my $server = fields_of($line);
  $server->{process} //= join '/', map { $server->{$_} // '' } qw(data machine started);
  $server->{sources} //= join ',', map { source_in($_) } rows_with('(?:Master|Source)_Server_Id', $text);
  $server->{replicas} = join ',', map { $_->{server_id} // () } rows_with('Server_Id', $text);
  return $server;
}

sub running_source_of { $_[0]{sources} =~ /^([1-9]\d*):running$/ ? $1 : undef }

sub find_pairs {
  my @servers = @_;
  for my $server (@servers) {
    my $source = running_source_of($server) // next;
    my @followers = map { $_->{id} } grep { (running_source_of($_) // '') eq $server->{id} } @servers;
    pair($server->{id}, $source) if grep { $_ eq $source } @followers, split /,/, $server->{replicas};
  }
}

sub pair { @peer_of{@_} = reverse @_ }

# After a restart, the id of the source is 0 until that answers.
sub check_pair {
  my ($server) = @_;
  my $peer = $peer_of{ $server->{id} // '' } // return;
  delete @peer_of{ $server->{id}, $peer } unless $server->{sources} =~ /^(?:0|$peer):\w+$/;
}

sub role_of {
  my ($server) = @_;
  return 'read-only' if $server->{read_only};
  return 'outsider' if !$server->{view} && ($server->{cluster} || $member{ $server->{data} });
  return 'primary' if $server->{peer};
  return 'replica' if $server->{sources} =~ /:(?:half|running)/;
  return 'primary' unless $server->{sources};
  # Replication also stops for a backup, or at an error. But to switch read_only off as well is a promotion.
  return $promotable{ $server->{process} } ? 'primary' : 'stopped-replica';
}

sub learn_from {
  my ($server) = @_;
  $promotable{ $server->{process} } = 1 if $server->{role} eq 'read-only' || $server->{promoted};
  follow_succession($server);
  $member{ $server->{data} } = 1 if $server->{view};
}

sub decide_roles {
  check_pair($_) for @_;
  for my $server (@_) {
    $server->{peer} = $peer_of{ $server->{id} // '' } // '';
    $server->{role} = role_of($server);
    $server->{promoted} = 1 if $server->{role} eq 'primary' && $promotable{ $server->{process} };
  }
  learn_from($_) for @_;
}

sub remember {
  for my $server (map { fields_of($_) } split /\n/, $_[0]) {
    $server->{peer} ? pair(@$server{qw(id peer)}) : check_pair($server);
    learn_from($server);
  }
}
