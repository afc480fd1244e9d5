# Is the client program of Redis. Like that of a database, it runs the statements on its input, and ends at an error, which
# it prints as "ERROR <name>: <text>". redis-cli cannot do this, because it connects again without saying so.
#
# Arguments: the file with the passwords, the user or '', the number of the database, host and port. If those are a Sentinel's, the
# name of a primary follows, and then each server that lab may use, as "host port". Without any, the program only prints them.

use strict; use warnings;
use Socket qw(getaddrinfo SOCK_STREAM);
my ($password_file, $user, $database, $host, $port, $primary_name, @known) = @ARGV;
my ($login_seconds, $rows_at_once) = (2, 1000);
my $socket;
$| = 1;
$SIG{PIPE} = 'IGNORE';

sub fail { print STDERR "ERROR $_[0]: $_[1]\n"; exit 1 }
sub broken { fail(ECONNRESET => 'the server closed the connection unexpectedly') }

# The first word of an error from the server says what kind it is.
my %error_names = (
  READONLY => 'EROFS',
  map({ $_ => 'EAGAIN' } qw(LOADING BUSY NOREPLICAS MASTERDOWN)),
  map({ $_ => 'EACCES' } qw(NOAUTH WRONGPASS NOPERM DENIED)),
);

# Returns a text, a list or undef. An error is a reference to its text.
sub reply {
  my ($type, $text) = (readline($socket) // broken()) =~ /^([-+:\$*])(.*)\r\n/ or fail(EIO => "$host:$port does not speak plain Redis");
  return \$text if $type eq '-';
  return $text if $type eq '+' || $type eq ':';
  return undef if $text < 0;
  return [map { reply() } 1 .. $text] if $type eq '*';
  (read($socket, my $bytes, $text + 2) // 0) == $text + 2 or broken();
  return substr $bytes, 0, $text;
}

sub try_command {
  syswrite $socket, join '', '*' . @_ . "\r\n", map { '$' . length() . "\r\n$_\r\n" } @_ or broken();
  return reply();
}

sub command {
  my $reply = try_command(@_);
  fail($error_names{ (split ' ', $$reply)[0] } // 'EIO', $$reply) if ref $reply eq 'SCALAR';
  return $reply;
}

sub password_named {
  my ($name) = @_;
  open my $file, '<', $password_file =~ s/^~/$ENV{HOME}/r or fail(EACCES => "$host:$port needs a password: $password_file: $!");
  fail(EACCES => "other users may read the password in $password_file") if (stat $file)[2] & 077;
  my ($password) = map { /^(?:\xEF\xBB\xBF)?\s*$name\s*=\s*(.*?)\s*$/ } <$file>;
  return $password // fail(EACCES => "$host:$port needs a password, and $password_file has no line $name=...");
}

# A frozen server accepts connections, so the time limit lasts until it has answered.
sub log_in {
  my ($as_user, $password_name) = @_;
  local $SIG{ALRM} = sub { fail(ETIMEDOUT => "$host:$port: the login timed out") };
  alarm $login_seconds;
  my ($error, @addresses) = getaddrinfo($host, $port, { socktype => SOCK_STREAM });
  fail(ENONAME => "could not translate host name $host: $error") if $error;
  undef $socket;
  for my $address (@addresses) {
    socket my $next, $address->{family}, SOCK_STREAM, 0 or next;
    if (connect $next, $address->{addr}) { $socket = $next; last }
    $error = $! + 0;
  }
  $! = $error;
  fail($!{ECONNREFUSED} ? 'ECONNREFUSED' : 'EHOSTUNREACH', "$host:$port: $!") unless $socket;
  my $first = $as_user ? \'NOAUTH' : try_command(INFO => 'server');
  if (ref $first && $$first =~ /^NOAUTH/) {
    # The text of an error may repeat the password.
    fail(EACCES => "$host:$port refuses the user or the password") if ref try_command(AUTH => $as_user || (), password_named($password_name));
  }
  my %facts = info('server');
  alarm 0;
  return $facts{redis_mode} // $facts{server_mode} // 'unknown';
}

sub info { map { command(INFO => $_) =~ /^(\w+):(.*)\r$/mg } @_ }

# Like an application, the program then stays with that server until the connection ends.
sub ask_sentinel {
  log_in('', 'sentinel-password') eq 'sentinel' or fail(EIO => "$host:$port is no Sentinel");
  my $primary = command(SENTINEL => 'get-master-addr-by-name', $primary_name) // fail(EIO => "$host:$port knows no primary $primary_name");
  if (!@known) {
    my @replicas = map { my %fields = @$_; "$fields{ip} $fields{port}" } @{ command(SENTINEL => 'slaves', $primary_name) };
    print "lab-endpoint $_\n" for "@$primary", @replicas;
    exit 0;
  }
  fail(ENEWSERVER => "Sentinel names @$primary, which it did not know at the start") unless grep { $_ eq "@$primary" } @known;
  return @$primary;
}

($host, $port) = ask_sentinel() if defined $primary_name;
my $mode = log_in($user, 'password');
fail(EIO => "$host:$port runs in $mode mode") if $mode ne 'standalone';
command(SELECT => $database) if $database;

# A server keeps no identity over a restart, so its address stands for that. Behind a proxy, only the server knows it.
my $connection = try_command(CLIENT => 'INFO');
my ($address) = ref $connection ? () : $connection =~ /\bladdr=(\S+)/;
$address //= "$host:$port";

sub print_state {
  my %facts = info(qw(server replication));
  my $is_replica = $facts{role} ne 'master';
  my %state = (
    read_only => 0 + ($is_replica && $facts{slave_read_only} // 0),
    sources => $is_replica ? '0:running' : '',
    process => $facts{run_id},
    data => "$host:$port/$address",
    address => $address,
    uptime => $facts{uptime_in_seconds},
    started => int(($facts{server_time_usec} // 1e6 * time) / 1e6) - $facts{uptime_in_seconds},
  );
  print join(' ', 'lab-server', map { "$_=$state{$_}" } sort keys %state), "\n";
}

sub size_of { command(ZCARD => $_[0]) || fail(ENOENT => "there is no key $_[0]") }

# The key is a sorted set of records, with their numbers as scores. The member with the score -1 lets it exist before the first.
my %statements = (
  echo => sub { print "@_\n" },
  state => \&print_state,
  add => sub { command(ZADD => @_); print "lab-added\n" },
  drop => sub { command(UNLINK => @_) },
  count => sub { print 'lab-rows ', size_of(@_) - 1, "\n" },
  newest => sub {
    my ($key, $before) = @_;
    size_of($key);
    print 'lab-newest ', command(ZREVRANGEBYSCORE => $key, "($before", 0, qw(WITHSCORES LIMIT 0 1))->[1] // -1, "\n";
  },
  # One long command would block the server.
  read => sub {
    my ($key) = @_;
    for (my $first = 0; my @members = @{ command(ZRANGE => $key, $first, $first + $rows_at_once - 1) }; $first += $rows_at_once) {
      print "$_\n" for grep { length } @members;
    }
  },
);

while (my $line = <STDIN>) {
  for my $statement ($line =~ /((?:'[^']*'|[^;'])+);/g) {
    my ($name, @words) = map { s/^'|'$//gr } $statement =~ /'[^']*'|\S+/g;
    $statements{$name}->(@words);
  }
}
