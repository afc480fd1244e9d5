# Resolves a name again and again, until its input ends. At the start and at each change, it prints the time of the monotonic clock
# in ms, and the sorted addresses. Arguments: the name, and the pause between two lookups in ms.

use strict; use warnings;
use Socket qw(:DEFAULT :addrinfo);
use Time::HiRes qw(clock_gettime CLOCK_MONOTONIC);
my ($name, $pause_ms) = @ARGV;
$| = 1;

my $known;
while (1) {
  my (undef, @found) = getaddrinfo($name, '', { socktype => SOCK_STREAM });
  my %addresses = map { (getnameinfo($_->{addr}, NI_NUMERICHOST))[1] => 1 } @found;
  my $addresses = join ' ', sort keys %addresses;
  printf "%.3f %s\n", 1e3 * clock_gettime(CLOCK_MONOTONIC), $addresses unless defined $known and $known eq $addresses;
  $known = $addresses;
  my $input = '';
  vec($input, 0, 1) = 1;
  last if select($input, undef, undef, $pause_ms / 1e3) > 0;
}
