# Resolves a host, connects to it once, and prints its IPv4 address. Arguments: host, port.
# If that fails, it prints the reason on standard error, and exits with 1.

use strict; use warnings;
use Errno; use Socket;
my ($host, $port) = @ARGV;

sub fail {
  print STDERR "$_[0]\n";
  exit 1;
}

my $address = inet_aton($host) // fail('the name has no IPv4 address');
socket my $socket, PF_INET, SOCK_STREAM, 0 or fail($!);
setsockopt $socket, SOL_SOCKET, SO_SNDTIMEO, pack 'l!l!', 10, 0;
connect $socket, pack_sockaddr_in($port, $address) or fail($!{EINPROGRESS} ? 'no answer within 10 s' : $!);
print inet_ntoa($address), "\n";
