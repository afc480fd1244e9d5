# Prints what keeps each mounted disk busy, as "<mount point> <holder>". It never touches those disks, so it cannot hang on them.
# Arguments: the paths of /proc and /sys.

use strict; use warnings;

my ($proc, $sys) = @ARGV;

sub lines_of {
    open my $file, '<', $_[0] or return;
    chomp(my @lines = <$file>);
    return @lines;
}

sub entries_of {
    my ($folder, $pattern) = @_;
    opendir my $entries, $folder or return;
    return map { "$folder/$_" } sort grep { /$pattern/ } readdir $entries;
}

my @mounts = map { /^\S+ \S+ (\d+):(\d+) \S+ (\S+) .* - \S+ (\S+)/ ? { major => $1, minor => $2, path => $3, device => $4 } : () }
    lines_of("$proc/self/mountinfo");
die "$proc/self/mountinfo cannot be read\n" unless @mounts;

# Each use is a holder and a path.
my @uses;
for my $process (entries_of($proc, '^\d+$')) {
    my ($name) = lines_of("$process/comm") or next;
    my @links = (map("$process/$_", qw(cwd exe root)), entries_of("$process/fd", '^\d+$'));
    push @uses, map { ["the process $name", $_] } grep { defined } map { readlink } @links;
}
push @uses, map { ["the kernel's NFS server", /^(\/\S*)/] } lines_of("$proc/net/rpc/nfsd.export/content");
push @uses, map { ['the swap space', /^(\/\S*)/] } lines_of("$proc/swaps");
for my $loop (entries_of("$sys/block", '^loop')) {
    push @uses, map { ['the loop device ' . $loop =~ s{.*/}{}r, $_] } lines_of("$loop/loop/backing_file");
}
my @nfs_states = map { lines_of("$_/states") } entries_of("$proc/fs/nfsd/clients", '^\d+$');

for my $mount (grep { $_->{device} =~ m{^/dev/} && $_->{path} !~ m{^/(?:boot\b.*)?$} } @mounts) {
    my $path = $mount->{path};
    # The kernel names a file as <major>:<minor>:<inode>.
    my $device = sprintf '%02x:%02x:', $mount->{major}, $mount->{minor};
    my @holders = (
        map({ $_->[0] } grep { defined $_->[1] && index("$_->[1]/", "$path/") == 0 } @uses),
        map({ "the mount $_->{path}" } grep { index($_->{path}, "$path/") == 0 } @mounts),
        map({ "the kernel's NFS server" } grep { index($_, "superblock: \"$device") >= 0 } @nfs_states),
    );
    @holders = 'a file lock in the kernel' if !@holders && grep { index($_, " $device") >= 0 } lines_of("$proc/locks");
    my %seen;
    print "$path $_\n" for grep { !$seen{$_}++ } @holders;
}
