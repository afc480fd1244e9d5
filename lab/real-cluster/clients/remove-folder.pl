# Removes a folder with its contents, and exits with 0 if it is gone.
# Arguments: its path, and the device and inode of its parent ('' if not known).

use strict; use warnings;
use Errno; use File::Path ();
my ($folder, $identity) = @ARGV;
my $was_there = -e $folder;
File::Path::remove_tree($folder, { error => \my $errors });
exit 1 if lstat $folder or !$!{ENOENT};
# If its file system has been unmounted, the folder is only out of sight.
(my $parent = $folder) =~ s{[^/]+$}{};
my $is_same_parent = $identity eq '' || join(':', (stat $parent)[0, 1]) eq $identity;
exit($was_there || $is_same_parent ? 0 : 1);
