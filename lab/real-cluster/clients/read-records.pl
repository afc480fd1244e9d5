# Prints the lines of a writer's file, without its padding and its holes. A file that is gone has no lines.
# Arguments: the path, 1 to read with O_DIRECT, which bypasses the cache of this machine, the target, and the
# target's device and inode.

use strict; use warnings;
use Errno; use Fcntl;
my ($path, $is_direct, $target, $identity) = @ARGV;

sub fail {
  print STDERR $_[0] // $!, "\n";
  exit 1;
}

my ($page, $size) = (4096, 1 << 20);
my $buffer = "\n" x ($size + 2 * $page);
# Perl may share the text with another variable until the first change, and then move it.
substr $buffer, 0, 1, "\n";
my $aligned = -unpack('J', pack 'p', $buffer) % $page;
my $file;
unless (sysopen $file, $path, O_RDONLY | ($is_direct ? O_DIRECT : 0)) {
  fail() unless $!{ENOENT};
  # A file is not lost just because its file system has been unmounted.
  exit 0 if join(':', (stat $target)[0, 1]) eq $identity;
  fail('the target is no longer the same folder; it may have been unmounted');
}
while (1) {
  my $count = sysread($file, $buffer, $size, $aligned) // fail();
  my $text = substr $buffer, $aligned, $count;
  $text =~ tr/\0\n/\n/s;
  print $text;
  # A short read is the end. Another one would not be aligned.
  last if $count < $size;
}
