# Opens a connection for each operation, and writes no record. For HTTP it also requests /. A status of 500 or more fails with
# HTTP<status>. So does one that differs from the first answers, if those are to be compared; it prints "H <status>" for each of them.
#
# Its own arguments: http or tcp, IPv4 address, port, time limit of an operation in ms, value of the header Host, number of
# first answers with which later ones are compared (0: none).

use Socket;
my ($protocol, $address, $port, $timeout, $host, $first_answers) = @further;
my $limit = pack 'l!l!', $timeout / 1e3, $timeout % 1e3 * 1e3;
$SIG{PIPE} = 'IGNORE';
my $file;
sub failure { $!{EINPROGRESS} || $!{EAGAIN} ? Errno::ETIMEDOUT() : $! + 0 }

# A service that took turns between 200 and 404 is broken if only 404 is left. So the best class of statuses (2 for 2xx) must keep
# coming, though it may take ten times as many answers as it did at first.
my %is_healthy;
my ($answers, $best_class, $since_best, $longest_wait) = (0, 5, 0, 0);
sub is_as_before {
  my ($status) = @_;
  my $class = int $status / 100;
  my $is_first = $answers++ < $first_answers;
  if ($is_first) {
    print "H $status\n" unless $is_healthy{$status}++;
    ($best_class, $longest_wait) = ($class, $answers - 1) if $class < $best_class;
  }
  return 0 unless $is_healthy{$status};
  $since_best = $class == $best_class ? 0 : $since_best + 1;
  $longest_wait = $since_best if $is_first and $since_best > $longest_wait;
  return $since_best < 10 * ($longest_wait + 1);
}

sub operate {
  socket my $socket, PF_INET, SOCK_STREAM, 0 or return failure();
  setsockopt $socket, SOL_SOCKET, SO_SNDTIMEO, $limit;
  connect $socket, pack_sockaddr_in($port, inet_aton($address)) or return failure();
  return 0 if $protocol ne 'http';
  my ($status, $errno) = http_status($socket, $host, $timeout);
  return $errno if $errno;
  return 0 if $status < 500 and (!$first_answers or is_as_before($status));
  # No errno is negative, so errno_name can name a status, too.
  $name{-$status} = "HTTP$status";
  return -$status;
}
