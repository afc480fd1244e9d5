# Opens a connection for each operation, and writes no record. For HTTP it also requests /, and takes any status below 500 for an answer.
#
# Its own arguments: http or tcp, IPv4 address, port, time limit of an operation in ms.

use Socket;
my ($protocol, $address, $port, $timeout) = @further;
my $limit = pack 'l!l!', $timeout / 1e3, $timeout % 1e3 * 1e3;
$SIG{PIPE} = 'IGNORE';
my $file;
sub failure { $!{EINPROGRESS} || $!{EAGAIN} ? Errno::ETIMEDOUT() : $! + 0 }
sub operate {
  socket my $socket, PF_INET, SOCK_STREAM, 0 or return failure();
  setsockopt $socket, SOL_SOCKET, $_, $limit for SO_SNDTIMEO, SO_RCVTIMEO;
  connect $socket, pack_sockaddr_in($port, inet_aton($address)) or return failure();
  return 0 if $protocol ne 'http';
  syswrite $socket, "HEAD / HTTP/1.0\r\nHost: $address\r\n\r\n" or return failure();
  defined sysread $socket, my $answer, 4096 or return failure();
  return $answer =~ m{^HTTP/1\.[01] [1-4]} ? 0 : Errno::EBADMSG();
}
