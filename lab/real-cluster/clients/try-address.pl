# Resolves a host, connects to it, and prints its IPv4 address. Arguments: host, port, and for a web server the value of the header
# Host and the time limit of a request in ms. A web server gets requests for a second, because it may fail only some of them.
# If anything fails, it prints the reason on standard error. It exits with 1 if it cannot connect, and with 2 for a bad answer.

use strict; use warnings;
use Errno; use Socket;
use Time::HiRes qw(clock_gettime CLOCK_MONOTONIC sleep);
my ($host, $port, $host_header, $limit) = @ARGV;
$SIG{PIPE} = 'IGNORE';

sub fail {
  my ($reason, $exit_status) = @_;
  print STDERR "$reason\n";
  exit($exit_status // 1);
}

my $address = inet_aton($host) // fail('the name has no IPv4 address');

sub connected {
  socket my $socket, PF_INET, SOCK_STREAM, 0 or fail($!);
  setsockopt $socket, SOL_SOCKET, SO_SNDTIMEO, pack 'l!l!', 10, 0;
  connect $socket, pack_sockaddr_in($port, $address) or fail($!{EINPROGRESS} ? 'no answer within 10 s' : $!);
  return $socket;
}

sub try_request {
  my ($status, $errno) = http_status(connected(), $host_header, $limit);
  return $status < 500 || fail("the answer has HTTP status $status", 2) unless $errno;
  $! = $errno;
  fail($!{ETIMEDOUT} ? 'no answer within ' . $limit / 1e3 . ' s' : $!{EBADMSG} ? 'the answer is not HTTP' : $!, 2);
}

if (defined $host_header) {
  my $until = clock_gettime(CLOCK_MONOTONIC) + 1;
  do { try_request(); sleep 0.1 } while clock_gettime(CLOCK_MONOTONIC) < $until;
}
else { connected() }
print inet_ntoa($address), "\n";
