# Writes record n into slot n of the file at the path, with O_DIRECT and O_DSYNC. An operation is acknowledged when the server or the
# disk reports it done, and it sends nothing but its own record: a client with a cache would send the whole page, and so put back
# records that the server has lost. After an error the file is opened again.
#
# Its own argument: how many slots to allocate before operation 0 is due, so that a write changes no metadata of the file system.
#
# On NFS a slot is as long as a record. A disk refuses that with EINVAL, so there it is a sector of 512 or 4096 bytes, filled up with
# newlines. The buffer is aligned to a sector, as open(2) requires.

my ($small_sector, $sector) = (512, 4096);
my $buffer = "\n" x ($sector * 2);
# Perl may share the text with another variable until the first change, and then move it.
substr $buffer, 0, 1, "\n";
my $shift = -unpack('J', pack 'p', $buffer) % $sector;
my $file;
my ($allocated) = @further;
my $slot = $allocated ? $small_sector : length record(0);
sub allocate {
  sysopen my $new, $path, O_WRONLY | O_CREAT, 0644 or return;
  syswrite $new, "\0" x ($slot * $allocated) and $new->sync;
  close $new;
}
sub refuses_slot {
  sysopen my $trial, $path, O_WRONLY | __syncFlags__ or return 0;
  return !defined syswrite($trial, $buffer, $slot, $shift) && $!{EINVAL};
}
sub operate {
  my ($n, $record) = @_;
  unless ($file) { sysopen $file, $path, O_WRONLY | O_CREAT | __syncFlags__, 0644 or do { undef $file; return $! + 0 } }
  substr $buffer, $shift, length $record, $record;
  sysseek $file, $n * $slot, 0 or return $! + 0;
  my $written = syswrite $file, $buffer, $slot, $shift;
  return $written == $slot ? 0 : Errno::ENOSPC() if defined $written;
  return $! + 0 unless $!{EINVAL} and $slot < $sector;
  $slot = $slot < $small_sector ? $small_sector : $sector;
  return operate($n, $record);
}
if ($allocated and not $first) {
  allocate();
  if (refuses_slot()) { $slot = $sector; allocate() }
}
$begin = now();
