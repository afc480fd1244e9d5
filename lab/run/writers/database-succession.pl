# Decides whether a server that looks like a primary is the primary. A former one that has returned is writable, and has no source,
# too. But one transaction there would keep it from ever following its successor.
#
#     follow_succession($server)           takes note of a server whose role is decided
#     is_proven($server, $text)            true if lab may write there; $text may have its answer "lab-newest <number of a row>"
#     begin_turn($server, $number, $file)  makes it the current primary, before that row is committed there
#
# The current primary has "first_row", the first of lab's rows since it took over. At the start that is -1, so the table is enough.
# $file keeps it for the cleanup, which must also work without lab.

my ($current, %has_followed);

# It outlasts a restart. The servers of PostgreSQL share their "data", but each promotion begins a new timeline.
sub lineage_of { "$_[0]{data}/" . ($_[0]{timeline} // '') }

# A member of Galera that is alone may have been started as a cluster of its own.
sub has_other_members { ($_[0]{view} // '') =~ m{^(?!1/)\d} }

sub newest_row_in { without_boxes($_[0]) =~ /^lab-newest (-?\d+)\n/m ? $1 : undef }

sub follow_succession {
  my ($server) = @_;
  if (defined $server->{first_row}) { ($current, %has_followed) = ($server) }
  elsif ($server->{role} eq 'primary') { $current //= { %$server, first_row => -1 } }
  elsif ($server->{role} ne 'outsider') { $has_followed{ $server->{process} } = 1 }
}

sub is_proven {
  my ($server, $text) = @_;
  return 0 if $server->{role} ne 'primary';
  return 1 if lineage_of($server) eq lineage_of($current) or has_other_members($server);
  return 1 if $server->{peer} and $server->{sources} !~ /:stopped/;
  return 1 if $server->{data} eq $current->{data} and ($server->{timeline} // '') gt ($current->{timeline} // '');
  $has_followed{ $server->{process} } = 1 if (newest_row_in($text) // -2) >= $current->{first_row};
  return $has_followed{ $server->{process} };
}

sub begin_turn {
  my ($server, $number, $file) = @_;
  my $is_successor = lineage_of($server) ne lineage_of($current);
  $server->{first_row} = $is_successor ? $number : $current->{first_row};
  return unless $is_successor;
  follow_succession($server);
  open my $new, '>', "$file.new" or die "$file.new: $!\n";
  print $new line_of($server), "\n";
  close $new and rename "$file.new", $file or die "$file: $!\n";
}
