# Commits each record as a row, through the database's own client program, which stays connected. A commit is acknowledged when that
# program prints the server's answer.
#
# Its own arguments: what is known of the servers (database-server.pl); the file for the current primary (database-succession.pl); the
# SQL that prints the state of a server at a login; the SQL that prints its newest row before row {number}; the SQL that creates the
# table; the SQL that prepares row {number} with the text {record}, and prints the state again; the SQL that commits the row; a pattern
# for the answer to it; and for each server the shell command that logs in.
#
# A row is committed only if the server has just said that it is a primary, so neither a demotion nor a pooler can mislead the writer.
#
# A commit has no time limit. Once it is late, the writer also logs in again, and gives the commit up if that reaches a primary that
# is not busy with it.
#
# Besides its operations, it prints "P <number> <server>" for the first commit on each server, "X <server>" for a writable server that
# it avoids, and "U <number>" for a commit that it has sent without getting an answer.

my ($known, $primary_file, $login_sql, $newest_sql, $create_sql, $prepare_sql, $commit_sql, $acknowledgement, @commands) = @further;
my ($late_ms, $login_limit_ms, $most_logins, $head_start_ms) = (1e3, 30e3, 24, 500);
my ($first_patience_ms, $most_patience_ms) = (2e3, 10e3);
my @hosts = map { { command => $_, next_login => 0, unanswered => 0 } } @commands;
my ($session, @logins, $favourite, %avoided);
# If nobody has looked at the servers, nobody has created the table.
my $lacks_table = !$known;
my ($turn, $next_login, $favoured_until, $next_row) = (0, 0, 0, $first);
my ($last_process, $last_commit) = ('', now());
remember($known);

# The first match wins. PostgreSQL's errors have an SQLSTATE, and those of MySQL a number. A program of lab's own names its errors.
my @errors = (
  [EROFS => qr/\b25006:|is read-only|hot standby mode|^ERROR (?:1290|1792|1836)\b/m],
  [ENOENT => qr/\b42P01:|^ERROR 1146\b/m],
  [EAGAIN => qr/the database system is|too many|^ERROR (?:1040|1047)\b/m],
  [EACCES => qr/\b42501:|authentication failed|no password|pg_hba\.conf|^ERROR (?:1044|1045|1129|1130|1142)\b/m],
  [ENORIGHT => qr/^ERROR 1227\b/m],
  [ECERT => qr/certificate/],
  [ENONAME => qr/could not translate host name|^ERROR 2005\b/m],
  [ETIMEDOUT => qr/timeout expired|timed out|\(110\b|system error: 110\b/],
  [EHOSTUNREACH => qr/No route to host|\(113\b/],
  [ECONNREFUSED => qr/Connection refused|^ERROR 200[23]\b/m],
  [ECONNRESET => qr/closed the connection|to server was lost|\b57P0[12]:|^ERROR (?:1053|1927|2006|2013|2026)\b/m],
);

my %error_of_role = ('read-only' => 'EROFS', replica => 'EREPLICA', 'stopped-replica' => 'EREPLICA', outsider => 'EAGAIN');

sub error_in {
  my ($text) = @_;
  return $1 if $text =~ /^ERROR (E[A-Z]+): /m;
  my ($error) = grep { $text =~ $_->[1] } @errors;
  return $error ? $error->[0] : 'EIO';
}

# Returns the server once it has answered on a connection.
sub server_on {
  my ($connection) = @_;
  return $connection->{server} if $connection->{server};
  my $server = server_in($connection->{text}) // return undef;
  decide_roles($server);
  if ($server->{role} eq 'primary' && !is_proven($server, $connection->{text})) {
    return undef unless has_shown_rows($connection);
    $server->{unproven} = 1;
  }
  my $is_avoided = ($server->{role} =~ /replica/ || $server->{unproven}) && !$avoided{"$server->{process} $server->{role}"}++;
  print 'X ', line_of($server), "\n" if $is_avoided;
  return $connection->{server} = $server;
}

# Asks for the newest row, once. Returns true when the server has answered that.
sub has_shown_rows {
  my ($connection) = @_;
  syswrite $connection->{input}, $newest_sql =~ s/\{number\}/$next_row/r . "\n" unless $connection->{was_asked}++;
  return defined newest_row_in($connection->{text}) || error_in($connection->{text}) eq 'ENOENT';
}

sub refusal_of {
  my ($server) = @_;
  return 'EUNPROVEN' if $server->{unproven};
  return $error_of_role{ $server->{role} } // ($server->{busy} ? 'EAGAIN' : undef);
}

sub log_in {
  my ($host) = @_;
  my $login = start_attempt(sub { exec '/bin/sh', '-c', $host->{command} });
  syswrite $login->{input}, "$login_sql\n";
  push @logins, { %$login, host => $host };
}

sub end_login {
  my ($login) = @_;
  @logins = grep { $_ != $login } @logins;
  end_attempts($login);
}

# A paused pooler accepts logins, and answers none of them. PgBouncer does not even notice that they are closed, so they must not use
# up its slots. But a pooler may also have passed them to a dead server. So the oldest stays, and the newest is replaced ever more slowly.
sub has_room {
  my ($host) = @_;
  my ($oldest, @later) = grep { $_->{host} == $host && $_->{text} =~ /^lab-connected$/m } @logins;
  if (!$oldest) { delete $host->{queue}; return 1 }
  my $queue = $host->{queue} //= { since => $oldest->{started}, patience => $first_patience_ms };
  return 0 if now() - $queue->{since} < $queue->{patience};
  my $patience = 2 * $queue->{patience};
  $host->{queue} = { since => now(), patience => $patience < $most_patience_ms ? $patience : $most_patience_ms };
  end_login($_) for @later;
  return 1;
}

# Starts the next login if it is due. The hosts take turns.
sub log_in_again {
  return if now() < $next_login or @logins >= $most_logins;
  # On a slow client, programs that start side by side would starve each other until none logs in within its time limit.
  return if grep { is_computing($_) } @logins;
  $next_login = now() + $attempt_every_ms / @hosts;
  my $host = now() < $favoured_until ? $favourite : $hosts[$turn++ % @hosts];
  return if now() < $host->{next_login} or !has_room($host);
  # MySQL blocks a host after 100 broken handshakes in a row (max_connect_errors), and a frozen server counts them when it wakes up.
  $host->{next_login} = now() + (now() - $host->{silent_since}) / 10 if $host->{unanswered} >= 40;
  log_in($host);
}

sub is_ready { server_on($_[0]) && !$_[0]{has_ended} && !refusal_of($_[0]{server}) }
sub has_failed { $_[0]{has_ended} || $_[0]{server} || now() - $_[0]{started} > $login_limit_ms }

sub end_logins {
  end_attempts(splice @logins);
  $_->{unanswered} = $_->{next_login} = 0 for @hosts;
}

# Waits briefly for the logins, and for a late commit. Returns a login that is ready, or else undef, the error of one that failed,
# and its server.
sub follow_logins {
  read_attempts(20, @logins, $session // ());
  if (my ($ready) = grep { is_ready($_) } @logins) {
    @logins = grep { $_ != $ready } @logins;
    end_logins();
    return $ready;
  }
  my ($failed) = grep { has_failed($_) } @logins or return;
  end_login($failed);
  $favoured_until = 0;
  my ($host, $text, $server) = @$failed{qw(host text server)};
  $host->{silent_since} = $failed->{started} unless $host->{unanswered};
  $host->{unanswered} = $text =~ /initial communication packet.*\b110\b/ ? $host->{unanswered} + 1 : 0;
  return (undef, $server && refusal_of($server) || ($failed->{has_ended} ? error_in($text) : 'ETIMEDOUT'), $server);
}

# In a cluster of several primaries, a connection that was only closed must not look like a takeover. So its host gets a head start.
sub replace_session {
  my ($next, $error) = @_;
  ($favourite, $favoured_until) = ($session->{host}, now() + $head_start_ms);
  end_attempts($session);
  $session = $next;
  $lacks_table = 1 if $error eq 'ENOENT';
  return error_named($error);
}

# Sends SQL, and waits until a function finds its answer. Returns 0, or the error for which the session was given up.
sub await_answer {
  my ($sql, $late_at, $has_answer) = @_;
  $session->{text} = '';
  syswrite $session->{input}, "$sql\n";
  my ($next, $error, $other);
  until ($has_answer->()) {
    return replace_session($next, error_in($session->{text})) if $session->{has_ended};
    return replace_session($next, 'ETIMEDOUT') if $next;
    # A commit that waits for a lock would go through after the demotion of its server.
    my $is_demoted = $other && $other->{role} ne 'primary' && $other->{process} eq $last_process;
    return replace_session(undef, $error) if $is_demoted;
    if (now() < $late_at) { read_attempts($late_at - now(), $session) }
    else { log_in_again(); ($next, $error, $other) = follow_logins() }
  }
  end_attempts($next // ());
  end_logins();
  return 0;
}

# Returns the hardware address with which a neighbour answers, unless several machines may have it, as in VRRP and on Azure.
sub mac_of {
  my ($address) = $_[0] =~ /^([\d.]+):/ or return '';
  open my $table, '<', '/proc/net/arp' or return '';
  my ($mac) = map { /^\Q$address\E +\S+ +0x[26] +(\S+)/ } <$table>;
  return !$mac || $mac =~ /^(?:00:00:5e:00:|12:34:56:78:9a:bc)/ ? '' : $mac;
}

sub note_commit {
  my ($n, $server) = @_;
  if ($server->{process} ne $last_process) {
    my $more = { mac => mac_of($server->{address}), since_commit => int((now() - $last_commit) / 1e3) };
    print "P $n ", line_of({ %$server, %$more }), "\n";
  }
  ($last_process, $last_commit) = ($server->{process}, now());
}

sub operate {
  my ($n, $record) = @_;
  $next_row = $n;
  until ($session) {
    log_in_again();
    ($session, my $error) = follow_logins();
    return error_named($error) if $error;
  }
  chomp $record;
  my %values = (number => $n, record => $record);
  my ($prepare, $commit) = map { s/\{(number|record)\}/$values{$1}/gr } $prepare_sql, $commit_sql;
  # A standby that was far behind takes over without the table.
  $prepare = "$create_sql\n$prepare" if $lacks_table;
  my $late_at = now() + $late_ms;
  delete @$session{qw(server was_asked)};
  my $error = await_answer($prepare, $late_at, sub { server_on($session) });
  return $error if $error;
  my $server = $session->{server};
  return replace_session(undef, refusal_of($server)) if refusal_of($server);
  begin_turn($server, $n, $primary_file);
  $error = await_answer($commit, $late_at, sub { $session->{text} =~ /$acknowledgement/m });
  if ($error) { print "U $n\n" }
  else { note_commit($n, $server); $lacks_table = 0 }
  return $error;
}

# At the start, the hosts are tried in their order.
for my $host (@hosts) {
  log_in($host);
  ($session) = follow_logins() while @logins;
  last if $session;
}
$begin = now();
