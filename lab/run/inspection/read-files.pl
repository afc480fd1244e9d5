# Lists configuration files with their owners and modes, and prints their content without comments.
# Arguments: a time in seconds since the epoch, a file like /proc/mounts, and folders. Only the files that have changed since that time are read.
# On the other disks in that file, it looks for files named *.conf and *.cnf, where databases keep their settings.
# For each path, it prints "<path>\t<owner>:<group>\t<mode>\t<read|unread>", and then its lines, each indented by one space.

use strict; use warnings;

my ($since, $mounts, @folders) = @ARGV;
my ($most_bytes, $deepest_on_disk) = (32768, 3);
my (%users, %groups);

sub lines_of {
    my ($path, $mode) = @_;
    return 'a link to ' . readlink $path if -l $path;
    # A file that not everybody may read may be a key. A database keeps even its settings to itself.
    return unless -f _ && ($mode & 4 || $path =~ m{/postgresql(?:\.auto)?\.conf$}) && -s _ <= $most_bytes;
    open my $file, '<', $path or return;
    my $text = do { local $/; <$file> } // '';
    return if $text =~ /\0/;
    return grep { /^\s*[^\s#;]/ } split /\r?\n/, $text;
}

sub describe {
    my ($path) = @_;
    my ($mode, $user, $group, $changed) = (lstat $path)[2, 4, 5, 10];
    return if !defined $mode || $path =~ /[\t\n]/;
    my $owner = ($users{$user} //= getpwuid($user) // $user) . ':' . ($groups{$group} //= getgrgid($group) // $group);
    my $is_read = $changed >= $since;
    printf "%s\t%s\t%o\t%s\n", $path, $owner, $mode & 07777, $is_read ? 'read' : 'unread';
    print " $_\n" for $is_read ? lines_of($path, $mode) : ();
}

sub entries_of {
    my ($folder) = @_;
    opendir my $entries, $folder or return;
    return map { "$folder/$_" } sort grep { !/^\./ } readdir $entries;
}

sub is_folder { !-l $_[0] && -d _ }

sub describe_all {
    my ($path) = @_;
    describe($path);
    # These folders are large, and have nothing to do with a service.
    return if !is_folder($path) || $path =~ m{/(?:ssl/certs|alternatives|apt|grub\.d|logcheck|share)$};
    describe_all($_) for entries_of($path);
}

sub describe_settings {
    my ($folder, $depth) = @_;
    my @entries = entries_of($folder);
    # A folder with this many files has data.
    return if @entries > 200;
    describe($_) for grep { /\.(?:conf|cnf)$/ } @entries;
    return if $depth == $deepest_on_disk;
    describe_settings($_, $depth + 1) for grep { is_folder($_) } @entries;
}

describe_all($_) for @folders;
open my $mounted, '<', $mounts or die "$mounts: $!\n";
describe_settings($_, 1) for map { m{^/dev/\S+ (/(?!boot\b)\S+)} } <$mounted>;
