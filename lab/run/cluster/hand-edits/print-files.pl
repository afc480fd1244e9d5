# Prints the files that a plan has written.
# Arguments: paths. One that ends with a slash stands for the files in that folder.
# For each file, it prints "<path>\t<mode>\t<content in hex>".

use strict; use warnings;

my $most_bytes = 1024 * 1024;

sub files_in {
    my ($folder) = @_;
    opendir my $entries, $folder or return;
    # Editors leave hidden files and backups behind.
    return map { "$folder$_" } grep { !/^[.#]|~$|[\t\n]/ } readdir $entries;
}

my %paths = map { $_ => 1 } map { m{/$} ? files_in($_) : $_ } @ARGV;
for my $path (sort keys %paths) {
    my $mode = (stat $path)[2];
    next unless -f _ && -s _ <= $most_bytes;
    open my $file, '<:raw', $path or die "$path: $!\n";
    my $content = do { local $/; <$file> } // '';
    printf "%s\t%o\t%s\n", $path, $mode & 07777, unpack 'H*', $content;
}
