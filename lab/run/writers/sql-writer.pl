# Commits each record as a row of the table "records", with the path as its writer. After an error it connects again.
# A lost connection is ECONNRESET, no connection ECONNREFUSED, and an error of a database that still answers EIO. The drivers give no errno,
# so a failure that took over half of the time limit counts as ETIMEDOUT.
#
# Its own arguments: mariadb or postgresql, IPv4 address, port, time limit of an operation in ms.

require DBI;
my ($engine, $address, $port, $timeout) = @further;
my $seconds = $timeout / 1e3;
my @login = $engine eq 'mariadb'
  ? ("dbi:MariaDB:database=lab;host=$address;port=$port" . join('', map { ";mariadb_${_}_timeout=$seconds" } qw(connect read write)), 'lab')
  : ("dbi:Pg:dbname=postgres;host=$address;port=$port;sslmode=disable;connect_timeout=$seconds;tcp_user_timeout=$timeout"
    . ';keepalives_idle=1;keepalives_interval=1', 'postgres');
$SIG{PIPE} = 'IGNORE';
sub log_in { DBI->connect(@login, '', { PrintError => 0, PrintWarn => 0, AutoCommit => 1 }) }
my $file;
my $database = log_in();
$begin = now();
sub operate {
  my ($n, $record) = @_;
  chomp $record;
  my $late = now() + $timeout / 2;
  $database ||= log_in() or return now() > $late ? Errno::ETIMEDOUT() : DBI->errstr =~ /No route|\(113\)/ ? Errno::EHOSTUNREACH() : Errno::ECONNREFUSED();
  return 0 if $database->do('INSERT INTO records VALUES (?, ?)', undef, $path, $record);
  return Errno::EIO() if $database->do('SELECT 1');
  undef $database;
  return now() > $late ? Errno::ETIMEDOUT() : Errno::ECONNRESET();
}
