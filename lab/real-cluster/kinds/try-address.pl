# Asks a service, and prints the address that has answered. Its arguments are those of ask() in address-request.pl. A web server gets
# requests for a second, because it may fail only some of them.
# If anything fails, it prints the error and its reason on standard error. It exits with 1 if it cannot connect, and with 2 for a bad answer.

use strict; use warnings;
use Time::HiRes qw(clock_gettime CLOCK_MONOTONIC sleep);
$SIG{PIPE} = 'IGNORE';

my $until = clock_gettime(CLOCK_MONOTONIC) + 1;
while (1) {
  my %answer = ask(@ARGV);
  if ($answer{error} or $answer{status} >= 500) {
    print STDERR $answer{error} ? "$answer{error} $answer{reason}\n" : "HTTP the answer has HTTP status $answer{status}\n";
    exit($answer{address} ? 2 : 1);
  }
  if (!$answer{status} or clock_gettime(CLOCK_MONOTONIC) > $until) {
    print $answer{address} // '', "\n";
    exit 0;
  }
  sleep 0.1;
}
