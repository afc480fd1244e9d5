# Removes folders with their contents, and prints "removed <number>" for each one that is gone. They are
# numbered from 0. Arguments: for each folder its path, and the device and inode of its parent ('' if not known).

use strict; use warnings;
use Errno; use File::Path ();
$| = 1;
for (my $number = 0; my ($folder, $identity) = splice @ARGV, 0, 2; $number++) {
  my $was_there = -e $folder;
  File::Path::remove_tree($folder, { error => \my $errors });
  next if lstat $folder or !$!{ENOENT};
  # If its file system has been unmounted, the folder is only out of sight.
  (my $parent = $folder) =~ s{[^/]+$}{};
  my $is_same_parent = $identity eq '' || join(':', (stat $parent)[0, 1]) eq $identity;
  print "removed $number\n" if $was_there || $is_same_parent;
}
