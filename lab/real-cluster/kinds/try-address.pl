# Asks a service, and prints the address that has answered. Its arguments are those of ask() in address-redirect.pl. A web server gets
# requests for a second, because it may fail only some of them.
# If anything fails, it prints the error and its reason on standard error. It exits with 1 if it cannot connect, and with 2 for a bad answer.
# The error is ENOPAGE if no answer shows that the service works.

use strict; use warnings;
use Time::HiRes qw(clock_gettime CLOCK_MONOTONIC sleep);
$SIG{PIPE} = 'IGNORE';

sub refuse {
  my ($exit_status, $error, $reason) = @_;
  print STDERR "$error $reason\n";
  exit $exit_status;
}

my $until = clock_gettime(CLOCK_MONOTONIC) + 1;
my (%answer, $has_shown_service);
while (1) {
  %answer = ask(@ARGV);
  refuse($answer{address} || $answer{error} eq 'EFBIG' ? 2 : 1, @answer{qw(error reason)}) if $answer{error};
  refuse(2, 'HTTP', "the answer has HTTP status $answer{status}") if $answer{status} >= 500;
  $has_shown_service ||= shows_service($answer{status});
  last if !$answer{status} or clock_gettime(CLOCK_MONOTONIC) > $until;
  sleep 0.1;
}
refuse(2, 'ENOPAGE', "the answer has HTTP status $answer{status}, which does not show that the service works") unless $has_shown_service;
print $answer{address} // '', "\n";
