# Start of every program that runs on a client. In Perl, which every platform of the articles has.
#
# Arguments: client, path, interval in ms, lifetime in s, number of the first operation (0, or the next one after a reboot), then
# those of the program itself. Operation n is due at $begin + ($n - $first) * $interval.
#
#     record($n)            the record of an operation; its format is in written-records.ts
#     now()                 the monotonic clock in ms
#     errno_name($number)   ENOSPC and the like
#     check_input()         reads standard input, and exits when it has ended
#     report($n, $due, $start, $end, $error)
#                           prints one operation (format: parseSample in writer.ts); $error is '' for an acknowledgement

use strict; use warnings;
use Fcntl; use Errno; use IO::Handle;
use Time::HiRes qw(clock_gettime CLOCK_MONOTONIC);
my ($client, $path, $interval, $lifetime, $first, @further) = @ARGV;
$| = 1;
my @table = map { my $c = $_; $c = $c & 1 ? ($c >> 1) ^ 0xEDB88320 : $c >> 1 for 1 .. 8; $c } 0 .. 255;
sub crc { my $c = 0xFFFFFFFF; $c = $table[($c ^ $_) & 255] ^ ($c >> 8) for unpack 'C*', $_[0]; sprintf '%08x', $c ^ 0xFFFFFFFF }
my %name;
for my $n (sort keys %!) { no strict 'refs'; my $v = &{"Errno::$n"}(); $name{$v} = $n unless exists $name{$v} }
sub now { clock_gettime(CLOCK_MONOTONIC) * 1e3 }
sub errno_name { $name{$_[0] + 0} || 'E' . ($_[0] + 0) }
sub record {
  my $sequence = sprintf '%010d', $_[0];
  my $unit = "$client:$sequence;";
  my $payload = substr $unit x 8, 0, 128 - length "lab1 $client $sequence 01234567 \n";
  return "lab1 $client $sequence " . crc($payload) . " $payload\n";
}
sub check_input { sysread STDIN, my $ignored, 4096 or exit 0 }
sub report {
  my ($n, $due, $start, $end, $error) = @_;
  printf "S %d %.3f %.3f %.3f %s\n", $n, $due, $start, $end, $error eq '' ? '-' : $error or exit 0;
}
my $begin = now();
