# Creates a new folder below a target, and tries a write in it. Arguments: the target, the folder's name.
# Prints "<fact> <value>" for path, identity (its device and inode), boot (its id), user, each mount, and
# direct (1 if O_DIRECT works).
# If the folder cannot be written, it prints the reason on standard error, and exits with 1.

use strict; use warnings;
use Cwd (); use Fcntl;
my ($target, $name) = @ARGV;

sub fail {
  print STDERR "$!\n";
  exit 1;
}

sub lines_of {
  open my $file, '<', $_[0] or return ();
  return <$file>;
}

sub can_write {
  my ($flags) = @_;
  # A multiple of both usual sizes of a sector, 512 and 4096 bytes.
  my $sector = 4096;
  my $buffer = "\n" x (2 * $sector);
  # Perl may share the text with another variable until the first change, and then move it.
  substr $buffer, 0, 1, "\n";
  my $aligned = -unpack('J', pack 'p', $buffer) % $sector;
  sysopen my $file, "$target/$name/trial", O_WRONLY | O_CREAT | O_DSYNC | $flags, 0644 or return 0;
  return syswrite($file, $buffer, $sector, $aligned) && close $file;
}

# This comes first, because it makes an automounter mount the target.
mkdir "$target/$name", 0755 or fail();
my $is_direct = can_write(O_DIRECT);
$is_direct or $!{EINVAL} && can_write(0) or fail();
unlink "$target/$name/trial";
print 'direct ', ($is_direct ? 1 : 0), "\n";
print 'path ', Cwd::abs_path($target), "\n";
print 'identity ', join(':', (stat $target)[0, 1]), "\n";
print "user $>\n";
print "boot $_" for lines_of('/proc/sys/kernel/random/boot_id');
print "mount $_" for lines_of('/proc/self/mountinfo');
