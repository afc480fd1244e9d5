# Applies network rules inside a guest, to the frames that it receives. In Perl, which every guest has. Arguments:
#
#     add KEY=VALUE...   applies the receiver's part of a rule (keys: ruleArguments in rules.ts); with dormant=1, it has no effect yet
#     wake ID...         prints `ready`, waits for a line, switches these dormant rules on together, and prints `on`
#     remove ID          ends a rule; prints `removed` or `none`
#     boot               applies the rules of the boot before, for the time that they have left
#     list               prints `ID MILLISECONDS-LEFT HITS RULE` for each; RULE is the text that `add` was given
#
# Rules act after the guest's own filters, and only on tables and devices made here:
#
# - Each rule has an nftables table `lab_ID` of the family netdev. Its ingress chains match the sender's MAC addresses, count, and
#   drop if that is the effect.
# - For delay and rate, frames take a detour through the device `lab-NIC` (ifb) and return to the NIC after its ingress hook. That
#   device has a class for each sender: netem for the sum of its delays, then tbf for its lowest rate. The table `lab_shape` picks
#   the class.
#
# With jitter, netem lets frames overtake each other unless it has a rate: then no frame leaves before the one ahead of it
# (netem_enqueue in net/sched/sch_netem.c). So it gets a rate that is too high to matter.
#
# A background process ends each rule when its time is up. /run/lab/network-rules has a file for each rule; changing one
# requires the lock there. /var/lib/lab/network-rules, if it exists, has copies for the next boot.
# Errors are printed to stderr as `lab-missing PROGRAM` or `lab-failed PART: TEXT`; nothing of the rule is
# left then.

use strict; use warnings; no warnings 'exec';
use Fcntl qw(:flock); use POSIX ();
use Time::HiRes qw(clock_gettime CLOCK_MONOTONIC);
$ENV{PATH} = '/usr/sbin:/usr/bin:/sbin:/bin'; $ENV{LC_ALL} = 'C';
$SIG{HUP} = $SIG{PIPE} = 'IGNORE';
my ($directory, $lasting) = ('/run/lab/network-rules', '/var/lib/lab/network-rules');
my %priority = (drop => 1000000, loss => 1000001, delay => 1000002, rate => 1000002, shape => 1000003);
my ($drainSeconds, $lockSeconds, $dormantSeconds) = (5, 50, 7200);

sub now { int(clock_gettime(CLOCK_MONOTONIC) * 1000) }

sub run {
  my ($part, @command) = @_;
  my $pid = open(my $from, '-|');
  die "lab-failed fork: $!\n" unless defined $pid;
  unless ($pid) {
    open STDIN, '<', '/dev/null'; open STDERR, '>&', \*STDOUT;
    exec { $command[0] } @command;
    POSIX::_exit(127);
  }
  my $text = do { local $/; <$from> };
  close $from;
  return $text if $? == 0;
  die "lab-missing $command[0]\n" if $? >> 8 == 127;
  $text =~ s/\s+/ /g;
  die "lab-failed $part: @command: $text\n";
}
sub tolerate { my @command = @_; return eval { run('', @command) } }

sub nft {
  my ($part, $text) = @_;
  my $file = "$directory/.nft";
  open my $to, '>', $file or die "lab-failed $file: $!\n";
  print $to $text; close $to or die "lab-failed $file: $!\n";
  my $done = eval { run($part, 'nft', '-f', $file); 1 };
  my $why = $@;
  unlink $file;
  die $why unless $done;
}

sub save {
  my ($rule, $folder) = @_;
  my $file = ($folder // $directory) . "/$rule->{id}";
  open my $to, '>', "$file.new" or die "lab-failed $file: $!\n";
  print $to join(' ', map { "$_=$rule->{$_}" } sort keys %$rule), "\n";
  close $to or die "lab-failed $file: $!\n";
  rename "$file.new", $file or die "lab-failed $file: $!\n";
}
sub load {
  my ($id, $folder) = @_;
  open my $from, '<', ($folder // $directory) . "/$id" or return undef;
  my $line = <$from> // return undef;
  chomp $line;
  return { map { split /=/, $_, 2 } split / /, $line };
}
sub rules {
  my ($folder) = @_;
  opendir my $all, $folder // $directory or return ();
  return grep { $_ } map { load($_, $folder) } sort grep { /^r[0-9a-f]+$/ } readdir $all;
}

# A NIC is given as `eth1:ens18`, with the provider's name and that of the guest.
sub nics { return split /,/, $_[0]{nics} }
sub label { return $_[0] =~ s/:.*//r }
sub card { return $_[0] =~ s/.*://r }

# The match on the sender's MAC addresses; empty for any sender.
sub senders { my ($macs) = @_; return $macs eq '' ? '' : 'ether saddr { ' . join(', ', split /,/, $macs) . ' } ' }

sub chain {
  my ($nic, $priority, @lines) = @_;
  my ($label, $card) = (label($nic), card($nic));
  return "  chain $label {\n    type filter hook ingress device \"$card\" priority $priority; policy accept;\n"
    . join('', map { "    $_\n" } @lines) . "  }\n";
}

sub table {
  my ($rule) = @_;
  my $kind = $rule->{kind};
  # nft refuses a comparison that is always true.
  my $isShare = $kind eq 'loss' && $rule->{a} < 1000000;
  my $statement = $isShare ? "numgen random mod 1000000 < $rule->{a} counter drop" : $kind =~ /^(drop|loss)$/ ? 'counter drop' : 'counter';
  my @lines = $kind eq 'loss' && $rule->{a} == 0 ? () : senders($rule->{macs}) . $statement;
  my $chains = join '', map { chain($_, $priority{$kind}, @lines) } nics($rule);
  my $flags = $rule->{dormant} ? "  flags dormant;\n" : '';
  nft($kind eq 'loss' ? 'nft_numgen' : 'nf_tables', "table netdev lab_$rule->{id} {\n$flags$chains}\n");
}

sub shapes { return !$_[0]{dormant} && $_[0]{kind} =~ /^(delay|rate)$/ }

# By NIC, the classes that delay or slow down frames, with what the rules of each add up to. A class takes the frames of one
# sender; sender 0 stands for all those without a class of their own.
sub paths {
  my %of;
  for my $rule (grep { shapes($_) } rules()) {
    push @{ $of{$_} }, $rule for nics($rule);
  }
  my %paths;
  for my $nic (keys %of) {
    my %macs = map { $_->{from} => $_->{macs} } @{ $of{$nic} };
    for my $sender (sort { $a <=> $b } keys %macs) {
      my $path = { sender => $sender, macs => $macs{$sender}, delay => 0, jitter => 0 };
      for my $rule (grep { $_->{from} == 0 || $_->{from} == $sender } @{ $of{$nic} }) {
        if ($rule->{kind} eq 'delay') { $path->{delays} = 1; $path->{delay} += $rule->{a}; $path->{jitter} += $rule->{b} }
        elsif (!defined $path->{rate} || $rule->{a} < $path->{rate}) { $path->{rate} = $rule->{a}; $path->{queue} = $rule->{b} }
      }
      push @{ $paths{$nic} }, $path;
    }
  }
  return %paths;
}

sub shape {
  my %paths = paths();
  for my $nic (sort keys %paths) {
    my $device = 'lab-' . label($nic);
    unless (-e "/sys/class/net/$device") {
      # Without it the module makes two devices of its own.
      tolerate('modprobe', 'ifb', 'numifbs=0');
      run('ifb', 'ip', 'link', 'add', $device, 'type', 'ifb');
      run('ifb', 'ip', 'link', 'set', $device, 'txqueuelen', '1000', 'up');
      run('sch_htb', 'tc', 'qdisc', 'add', 'dev', $device, 'root', 'handle', '1:', 'htb');
    }
    lay($device, mtu(card($nic)), $_) for @{ $paths{$nic} };
  }
  my $chains = join '', map {
    my $nic = $_;
    my ($any, @named) = sort { $a->{sender} <=> $b->{sender} } @{ $paths{$nic} };
    if ($any->{sender} != 0) { unshift @named, $any; $any = undef }
    my @lines = map { sprintf '%smeta priority set 1:%x fwd to "lab-%s"', senders($_->{macs}), class($_), label($nic) } @named, $any // ();
    chain($nic, $priority{shape}, @lines);
  } sort keys %paths;
  if ($chains ne '') { nft('nft_fwd_netdev', "table netdev lab_shape {}\ndelete table netdev lab_shape\ntable netdev lab_shape {\n$chains}\n") }
  else { tolerate('nft', 'delete', 'table', 'netdev', 'lab_shape') }
  for my $device (map { m{/(lab-eth\d+)$} ? $1 : () } glob '/sys/class/net/lab-eth*') {
    next if grep { $device eq 'lab-' . label($_) } keys %paths;
    drain($device);
    run('ifb', 'ip', 'link', 'del', $device);
  }
}

sub class { return 16 + $_[0]{sender} }
sub mtu {
  my ($nic) = @_;
  open my $from, '<', "/sys/class/net/$nic/mtu" or die "lab-failed $nic: there is no such NIC\n";
  return <$from> + 0;
}

sub lay {
  my ($device, $mtu, $path) = @_;
  my $class = sprintf '1:%x', class($path);
  my ($held, $within, $alone) = map { sprintf '%x:', class($path) + $_ } 0, 0x100, 0x200;
  run('sch_htb', 'tc', 'class', 'replace', 'dev', $device, 'parent', '1:', 'classid', $class, 'htb', 'rate', '10gbit', 'quantum', '60000');
  my $parent = $class;
  if ($path->{delays}) {
    run('sch_netem', 'tc', 'qdisc', 'replace', 'dev', $device, 'parent', $class, 'handle', $held,
      'netem', 'limit', '100000', 'delay', "$path->{delay}us", "$path->{jitter}us", 'rate', '100gbit');
    $parent = $held . '1';
  }
  if (defined $path->{rate}) {
    my $burst = int($path->{rate} / 250);
    $burst = 2 * $mtu + 200 if $burst < 2 * $mtu + 200;
    my $limit = $path->{queue} < $mtu + 100 ? $mtu + 100 : $path->{queue};
    run('sch_tbf', 'tc', 'qdisc', 'replace', 'dev', $device, 'parent', $parent, 'handle', $path->{delays} ? $within : $alone,
      'tbf', 'rate', "$path->{rate}bps", 'burst', $burst, 'limit', $limit);
  }
  elsif ($path->{delays}) { tolerate('tc', 'qdisc', 'del', 'dev', $device, 'parent', $parent) }
}

# Waits until the delayed frames have left the device; after $drainSeconds the rest is lost.
sub drain {
  my ($device) = @_;
  my $until = now() + $drainSeconds * 1000;
  while (now() < $until) {
    my $seen = run('', 'tc', '-s', 'qdisc', 'show', 'dev', $device);
    return unless $seen =~ /backlog \S+ [1-9]/;
    select undef, undef, undef, 0.01;
  }
}

sub hits {
  my ($rule) = @_;
  my $text = tolerate('nft', 'list', 'table', 'netdev', "lab_$rule->{id}") // return undef;
  my $sum = 0;
  $sum += $1 while $text =~ /counter packets (\d+)/g;
  return $sum;
}

# The process that ends the rule; undefined when it is gone and its number is free or taken by another one.
sub timer_of {
  my ($rule) = @_;
  my $pid = $rule->{timer} || return undef;
  open my $from, '<', "/proc/$pid/cmdline" or return undef;
  my $line = <$from> // '';
  return $line =~ /^lab-network-rule $rule->{id}\b/ ? $pid : undef;
}

sub end {
  my ($rule) = @_;
  my $timer = timer_of($rule);
  kill 'TERM', $timer if defined $timer && $timer != $$;
  unlink "$directory/$rule->{id}";
  tolerate('sync', $lasting) if unlink "$lasting/$rule->{id}";
  tolerate('nft', 'delete', 'table', 'netdev', "lab_$rule->{id}");
  shape() if shapes($rule);
}

my $lock;
sub lock_rules {
  POSIX::mkdir('/run/lab', 0755); POSIX::mkdir($directory, 0700);
  open $lock, '>>', "$directory/.lock" or die "lab-failed $directory: $!\n";
  local $SIG{ALRM} = sub { die "lab-failed lock: another change of the rules takes more than $lockSeconds s\n" };
  alarm $lockSeconds;
  flock $lock, LOCK_EX or die "lab-failed lock: $!\n";
  alarm 0;
}

# Starts the process that ends the rule in time. It closes all files of its parent, or it would keep the lock and the SSH connection.
sub start_timer {
  my ($rule) = @_;
  my $pid = fork // die "lab-failed fork: $!\n";
  return $pid if $pid;
  close $lock; POSIX::setsid(); chdir '/';
  open STDIN, '<', '/dev/null'; open STDOUT, '>', '/dev/null'; open STDERR, '>', '/dev/null';
  $0 = "lab-network-rule $rule->{id}";
  while ((my $left = $rule->{ends} - now()) > 0) { select undef, undef, undef, $left / 1000 }
  lock_rules();
  my $held = load($rule->{id});
  end($held) if $held;
  POSIX::_exit(0);
}

sub end_after {
  my ($rule, $leftMs) = @_;
  my $earlier = timer_of($rule);
  kill 'TERM', $earlier if defined $earlier;
  $rule->{ends} = now() + $leftMs;
  $rule->{until} //= time * 1000 + $leftMs unless $rule->{dormant};
  save($rule);
  $rule->{timer} = start_timer($rule);
  save($rule);
}

sub keep_for_boot {
  my ($rule) = @_;
  return if $rule->{dormant} || !-d $lasting;
  save($rule, $lasting);
  run('sync', 'sync', "$lasting/$rule->{id}", $lasting);
}

sub add {
  my ($rule, $leftMs) = @_;
  die "lab-failed NIC: there is no $_\n" for grep { !-e "/sys/class/net/$_" } map { card($_) } nics($rule);
  end_after($rule, $rule->{dormant} ? $dormantSeconds * 1000 : $leftMs);
  eval {
    table($rule);
    shape() if shapes($rule);
    keep_for_boot($rule);
    1;
  } and return;
  my $why = $@;
  eval { end($rule) };
  die $why;
}

# If lab goes away instead of sending its line, the rules are removed.
sub wake {
  my @ids = @_;
  local $| = 1;
  flock $lock, LOCK_UN;
  print "ready\n";
  my $isWanted = defined <STDIN>;
  lock_rules();
  my @rules = grep { $_ } map { load($_) } @ids;
  unless ($isWanted) { end($_) for @rules; return }
  die "lab-failed wake: a rule has ended before it was switched on\n" if @rules < @ids;
  # A table that is added again without its flag wakes up.
  nft('nf_tables', join '', map { "add table netdev lab_$_\n" } @ids);
  delete $_->{dormant} for @rules;
  if (grep { shapes($_) } @rules) { save($_) for @rules; shape() }
  print "on\n";
  end_after($_, $_->{ttl}) for @rules;
  keep_for_boot($_) for @rules;
}

# `until` is on the wall clock, which continues through a boot.
sub boot {
  for my $rule (rules($lasting)) {
    my $leftMs = $rule->{until} - time * 1000;
    if ($leftMs <= 0) { unlink "$lasting/$rule->{id}"; next }
    for (1 .. 300) { last unless grep { !-e '/sys/class/net/' . card($_) } nics($rule); select undef, undef, undef, 0.1 }
    add($rule, $leftMs < $rule->{ttl} ? $leftMs : $rule->{ttl});
  }
}

my ($verb, @words) = @ARGV;
eval {
  lock_rules();
  if ($verb eq 'add') { my $rule = { map { split /=/, $_, 2 } @words }; add($rule, $rule->{ttl}) }
  elsif ($verb eq 'wake') { wake(@words) }
  elsif ($verb eq 'boot') { boot() }
  elsif ($verb eq 'remove') {
    my $rule = load($words[0]);
    my $active = $rule && defined hits($rule);
    end($rule) if $rule;
    print $active ? "removed\n" : "none\n";
  }
  elsif ($verb eq 'list') {
    for my $rule (grep { !$_->{dormant} } rules()) {
      my $hits = hits($rule) // next;
      my $left = $rule->{ends} - now();
      print join(' ', $rule->{id}, $left > 0 ? $left : 0, $hits, $rule->{rule}), "\n";
    }
  }
  else { die "lab-failed verb: $verb\n" }
  1;
} or do { print STDERR $@; exit 3 };
exit 0;
