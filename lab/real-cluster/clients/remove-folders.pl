# Removes folders with their contents, and prints "removed <number>" for each one that is gone.
# Arguments: the folders, which are numbered from 0.

use strict; use warnings;
use Errno; use File::Path ();
$| = 1;
for my $number (0 .. $#ARGV) {
  my $folder = $ARGV[$number];
  File::Path::remove_tree($folder, { error => \my $errors });
  print "removed $number\n" if !lstat $folder and $!{ENOENT};
}
