# Asks the servers of a database. This is the start of those programs that are not writers, with what attempts.pl needs.

use strict; use warnings;
use Time::HiRes qw(clock_gettime CLOCK_MONOTONIC);
$| = 1;
my %name;
sub now { clock_gettime(CLOCK_MONOTONIC) * 1e3 }
