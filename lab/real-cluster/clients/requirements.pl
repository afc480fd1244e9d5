# Start of the agent on a client of a real cluster. It prints "lab-refused <reason> <details>" if the client
# cannot run the writers.

BEGIN {
  $| = 1;
  my @modules = qw(strict warnings Cwd Errno Fcntl File::Path IO::Handle POSIX Socket Time::HiRes);
  my @missing = grep { !eval "require $_; 1" } @modules;
  my $bits = 8 * length pack 'p', undef;
  my $refusal = $^O ne 'linux' || $bits != 64 ? "system $bits-bit $^O" : @missing ? "modules @missing" : '';
  if ($refusal) {
    print "\nlab-refused $refusal\n";
    exit 1;
  }
}

use strict; use warnings;
use Cwd ();
use Fcntl;
use File::Path ();
use POSIX ();
use Socket;
use Time::HiRes qw(clock_gettime CLOCK_MONOTONIC);

sub seconds { clock_gettime(CLOCK_MONOTONIC) }
sub from_hex { pack 'H*', $_[0] // '' }
sub to_hex { unpack 'H*', $_[0] }
