# The relay connects lab with the keeper for the length of one connection. The first relay starts the keeper.
#
# Arguments: the keeper's folder ('' to start one), the number of results that lab already has, how many
# seconds the keeper may go without lab, and 1 if lab runs on this machine.
#
# It prints "lab-ready <boot id> <folder> <working folder>", all in hex; the folder is "gone" if the keeper has ended.
# Then it prints the keeper's results, and passes commands on. "lab-cannot-write <reason in hex>" ends the results.

my ($folder, $known_results, $offline_seconds, $is_local) = @ARGV;
my $working_folder = Cwd::getcwd() // '/';
# lab asks for the clock every second. After this many seconds of silence, the connection is dead.
my $silence_limit = 60;

sub refuse {
  print "\nlab-refused folder $_[0]: $!\n";
  exit 1;
}

# The name of the socket is relative, because a socket's path may have at most 107 bytes.
sub socket_address { pack_sockaddr_un('socket') }

sub start_keeper {
  my $parent = Cwd::abs_path($ENV{TMPDIR} || '/tmp') // refuse($ENV{TMPDIR});
  $folder = sprintf '%s/lab-measure-%08x%08x', $parent, rand 2**32, rand 2**32;
  mkdir $folder, 0700 and chdir $folder or refuse($parent);
  my $listener;
  my $is_set_up = sysopen(my $empty, 'results', O_WRONLY | O_CREAT | O_EXCL, 0600)
    && socket($listener, PF_UNIX, SOCK_STREAM, 0)
    && bind($listener, socket_address())
    && listen($listener, 5);
  my $pid = $is_set_up ? fork : undef;
  unless (defined $pid) {
    { local $!; chdir '/'; File::Path::remove_tree($folder) }
    refuse($parent);
  }
  return if $pid;
  POSIX::setsid();
  chdir '/';
  # Other clients must be able to read the records.
  umask 022;
  open STDIN, '<', '/dev/null';
  open STDOUT, '>', '/dev/null';
  open STDERR, '>', '/dev/null';
  keep($folder, $listener, $offline_seconds);
  POSIX::_exit(0);
}

sub boot_id {
  open my $file, '<', '/proc/sys/kernel/random/boot_id' or return '';
  return scalar <$file>;
}

my ($spool, $keeper);
my ($unprinted, $commands) = ('', '');

# Prints some whole lines of the results. Returns false if there are no more.
sub print_results {
  sysread $spool, $unprinted, 65536, length $unprinted or return 0;
  my @lines = split /\n/, $unprinted, -1;
  $unprinted = pop @lines;
  my @known = splice @lines, 0, $known_results;
  $known_results -= @known;
  print join '', map { "$_\n" } @lines;
  return 1;
}

sub pass_commands {
  unless (sysread STDIN, $commands, 65536, length $commands) {
    # If lab runs here, this is no broken connection: lab is gone.
    syswrite $keeper, "999999999 end $offline_seconds\n" if $is_local;
    exit 0;
  }
  alarm $silence_limit;
  while ($commands =~ s/\A(.*\n)//) {
    my $command = $1;
    printf "lab-clock %.3f\n", 1e3 * seconds() if $command eq "clock\n";
    syswrite $keeper, $command;
  }
}

$0 = 'lab measure (relay)';
$SIG{PIPE} = 'IGNORE';
start_keeper() if $folder eq '';
my $is_connected = chdir($folder)
  && open($spool, '<', 'results')
  && socket($keeper, PF_UNIX, SOCK_STREAM, 0)
  && connect($keeper, socket_address());
chdir '/';
unless ($is_connected) {
  printf "\nlab-ready %s gone\n", to_hex(boot_id());
  exit 0;
}
printf "\nlab-ready %s %s %s\n", to_hex(boot_id()), to_hex($folder), to_hex($working_folder);
alarm $silence_limit;
while (1) {
  my $has_more = print_results();
  my $readable = '';
  vec($readable, $_, 1) = 1 for 0, fileno $keeper;
  next if select($readable, undef, undef, $has_more ? 0 : 1) < 1;
  pass_commands() if vec $readable, 0, 1;
  next unless vec $readable, fileno $keeper, 1;
  # The keeper sends a byte for each new result.
  sysread $keeper, my $said, 65536 or last;
  print "lab-cannot-write $1\n" if $said =~ /!(\w+)\n/;
}
1 while print_results();
