# Opens a connection for each operation, and writes no record. For HTTP it also requests /. A status of 500 or more fails with
# HTTP<status>. A twin lacks the user's pages, so any other status is an answer.
#
# Its own arguments: http or tcp, IPv4 address, port, time limit of an operation in ms, value of the header Host.

use Socket;
my ($protocol, $address, $port, $timeout, $host) = @further;
my $limit = pack 'l!l!', $timeout / 1e3, $timeout % 1e3 * 1e3;
$SIG{PIPE} = 'IGNORE';
my $file;
sub failure { $!{EINPROGRESS} || $!{EAGAIN} ? Errno::ETIMEDOUT() : $! + 0 }

sub operate {
  socket my $socket, PF_INET, SOCK_STREAM, 0 or return failure();
  setsockopt $socket, SOL_SOCKET, SO_SNDTIMEO, $limit;
  connect $socket, pack_sockaddr_in($port, inet_aton($address)) or return failure();
  return 0 if $protocol ne 'http';
  my ($status, $errno) = http_status($socket, $host, '/', (now() + $timeout) / 1e3, \my $answer);
  return $errno if $errno;
  # A short page is read to its end, so that the server logs no broken connection. A long or slow one is cut off.
  my $until = (now() + 20) / 1e3;
  1 until length $answer > 65536 or receive($socket, \$answer, $until);
  return 0 if $status < 500;
  # No errno is negative, so errno_name can name a status, too.
  $name{-$status} = "HTTP$status";
  return -$status;
}
