# Commits each record as a row, through the database's own client program, which stays connected. A commit is acknowledged when that
# program prints the server's answer.
#
# Its own arguments: the SQL that prints the state of a server (lab-ready, lab-busy or lab-read-only), the SQL that creates the
# table, the SQL that commits row {number} with the text {record}, a pattern for the answer to it, and for each server the shell
# command that logs in.
#
# A commit has no time limit. Once it is late, the writer also logs in again, and gives the commit up if that reaches a server that is
# ready. A server on which the commit still waits is busy, so no more than one connection ever hangs there.

my ($state_sql, $create_sql, $commit_sql, $acknowledgement, @commands) = @further;
my ($late_ms, $login_limit_ms, $most_logins) = (1e3, 30e3, 24);
my @servers = map { { command => $_, next_login => 0, unanswered => 0 } } @commands;
my ($session, @logins, $lacks_table);
my ($turn, $next_login) = (0, 0);

# The first match wins. PostgreSQL's errors have an SQLSTATE, and those of MySQL a number.
my @errors = (
  [EROFS => qr/^lab-read-only$|\b25006:|is read-only|hot standby mode|^ERROR (?:1242|1290|1792|1836)\b/m],
  [ENOENT => qr/\b42P01:|^ERROR 1146\b/m],
  [EAGAIN => qr/^lab-busy$|the database system is|too many|^ERROR (?:1040|1047)\b/m],
  [EACCES => qr/\b42501:|authentication failed|no password|pg_hba\.conf|^ERROR (?:1044|1045|1129|1130|1142)\b/m],
  [ECERT => qr/certificate/],
  [ENONAME => qr/could not translate host name|^ERROR 2005\b/m],
  [ETIMEDOUT => qr/timeout expired|timed out|\(110\b|system error: 110\b/],
  [EHOSTUNREACH => qr/No route to host|\(113\b/],
  [ECONNREFUSED => qr/Connection refused|^ERROR 200[23]\b/m],
  [ECONNRESET => qr/closed the connection|to server was lost|\b57P0[12]:|^ERROR (?:1053|1927|2006|2013|2026)\b/m],
);

sub error_in {
  my ($text) = @_;
  my ($error) = grep { $text =~ $_->[1] } @errors;
  return $error ? $error->[0] : 'EIO';
}

sub log_in {
  my ($server) = @_;
  my $login = start_attempt(sub { exec '/bin/sh', '-c', $server->{command} });
  syswrite $login->{input}, "$state_sql\n";
  push @logins, { %$login, server => $server };
}

# Starts the next login if it is due. The servers take turns.
sub log_in_again {
  return if now() < $next_login or @logins >= $most_logins;
  $next_login = now() + $attempt_every_ms / @servers;
  my $server = $servers[$turn++ % @servers];
  return if now() < $server->{next_login};
  # MySQL blocks a host after 100 broken handshakes in a row (max_connect_errors), and a frozen server counts them when it wakes up.
  $server->{next_login} = now() + (now() - $server->{silent_since}) / 10 if $server->{unanswered} >= 40;
  log_in($server);
}

sub is_ready { $_[0]{text} =~ /^lab-ready$/m && !$_[0]{has_ended} }
sub has_failed { $_[0]{has_ended} || $_[0]{text} =~ /^lab-(?:busy|read-only)$/m || now() - $_[0]{started} > $login_limit_ms }

sub end_logins {
  end_attempts(splice @logins);
  $_->{unanswered} = $_->{next_login} = 0 for @servers;
}

# Waits briefly for the logins, and for a late commit. Returns a login that is ready, or else undef and the error of one that failed.
sub follow_logins {
  read_attempts(20, @logins, $session // ());
  if (my ($ready) = grep { is_ready($_) } @logins) {
    @logins = grep { $_ != $ready } @logins;
    end_logins();
    return $ready;
  }
  my ($failed) = grep { has_failed($_) } @logins or return;
  @logins = grep { $_ != $failed } @logins;
  end_attempts($failed);
  my ($server, $text) = @$failed{qw(server text)};
  $server->{silent_since} = $failed->{started} unless $server->{unanswered};
  $server->{unanswered} = $text =~ /initial communication packet.*\b110\b/ ? $server->{unanswered} + 1 : 0;
  return (undef, $failed->{has_ended} || $text =~ /^lab-/m ? error_in($text) : 'ETIMEDOUT');
}

sub replace_session {
  my ($next, $error) = @_;
  end_attempts($session);
  $session = $next;
  $lacks_table = 1 if $error eq 'ENOENT';
  return error_named($error);
}

sub operate {
  my ($n, $record) = @_;
  until ($session) {
    log_in_again();
    ($session, my $error) = follow_logins();
    return error_named($error) if $error;
  }
  chomp $record;
  my %values = (number => $n, record => $record);
  (my $sql = $commit_sql) =~ s/\{(number|record)\}/$values{$1}/g;
  $session->{text} = '';
  # A standby that was far behind takes over without the table.
  syswrite $session->{input}, $lacks_table ? "$create_sql\n$sql\n" : "$sql\n";
  my $late_at = now() + $late_ms;
  my $next;
  until ($session->{text} =~ /$acknowledgement/m) {
    return replace_session($next, error_in($session->{text})) if $session->{has_ended};
    return replace_session($next, 'ETIMEDOUT') if $next;
    if (now() < $late_at) { read_attempts($late_at - now(), $session) }
    else { log_in_again(); ($next) = follow_logins() }
  }
  end_attempts($next // ());
  end_logins();
  $lacks_table = 0;
  return 0;
}

# At the start, the servers are tried in their order.
for my $server (@servers) {
  log_in($server);
  ($session) = follow_logins() while @logins;
  last if $session;
}
$begin = now();
