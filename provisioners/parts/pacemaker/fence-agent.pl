#!/usr/bin/perl
# Has the host of a lab power a server off and on, over a port of its own. Not of the article.
use strict;
use warnings;
use Fcntl qw(O_RDWR LOCK_EX);
use Time::HiRes qw(sleep);

my %option = (action => 'reboot', device => '__fenceDevice__', timeout => 30);
my %long = (o => 'action', n => 'port', d => 'device', t => 'timeout');

sub fail {
    my ($why) = @_;
    print STDERR "fence_lab: $why\n";
    exit 1;
}

if (@ARGV) {
    while (defined(my $word = shift @ARGV)) {
        if    ($word =~ /^--([a-z]+)=(.*)$/s)     { $option{$1} = $2 }
        elsif ($word =~ /^-([ondt])$/ and @ARGV) { $option{$long{$1}} = shift @ARGV }
        else                                      { fail("what is $word?") }
    }
}
else {
    while (my $line = <STDIN>) {
        $option{$1} = $2 if $line =~ /^\s*([A-Za-z_][A-Za-z0-9_-]*)\s*=\s*(.*?)\s*$/;
    }
}
fail("timeout=$option{timeout} is no number of seconds") unless $option{timeout} =~ /^[1-9][0-9]{0,3}$/;

my $silence;

# Sends one request and returns what the host says to it, or nothing if it has to be sent again.
# With Vagrant, the port is a link to the terminal of a login. It appears some time after a boot, and the next login replaces it.
sub try_asking {
    my ($request) = @_;
    my $port;
    unless (sysopen $port, $option{device}, O_RDWR) {
        fail("$option{device}: $!") unless $!{EBUSY} or $!{ENOENT} or $!{EIO};
        $silence = "$option{device}: $!; no answer from the host";
        return;
    }
    $silence = 'no answer from the host';
    my $isTerminal = -t $port;
    flock $port, LOCK_EX if $isTerminal;
    my $id = join '', map { ('a' .. 'z', 0 .. 9)[rand 36] } 1 .. 16;
    # The empty line ends what an agent before this one may have left half written.
    my $line = "\n$id $request\n";
    while ($line ne '') {
        my $written = syswrite $port, $line;
        return if $isTerminal and not defined $written;
        fail("$option{device}: $!") unless defined $written;
        substr($line, 0, $written) = '';
    }
    my $heard = '';
    while (1) {
        while ($heard =~ s/^(.*?)\r?\n//) {
            # An answer with another id is for an agent that did not wait.
            my ($for, $verdict, $text) = split / /, $1, 3;
            next unless defined $text and $for eq $id;
            fail("the host says: $text") unless $verdict eq 'ok';
            return $text;
        }
        fail('the host does not stop talking') if length $heard > 65536;
        if ($isTerminal) {
            vec(my $readable = '', fileno $port, 1) = 1;
            if (select($readable, undef, undef, 0.5) < 1) {
                return if ((stat $option{device})[6] // 0) != (stat $port)[6];
                next;
            }
        }
        my $read = sysread $port, $heard, 4096, length $heard;
        return if $isTerminal and not $read;
        fail("$option{device}: $!") unless defined $read;
        fail('nobody at the host is on the port') if $read == 0;
    }
}

sub ask {
    my ($request) = @_;
    $SIG{ALRM} = sub { fail("$silence within $option{timeout} s") };
    alarm $option{timeout};
    my $answer;
    sleep 0.1 until defined($answer = try_asking($request));
    alarm 0;
    return $answer;
}

# Returns true if the SSH server of a host greets us within 5 s.
sub accepts_logins {
    my ($host) = @_;
    require IO::Socket::INET;
    my $greeting = eval {
        local $SIG{ALRM} = sub { die "no answer\n" };
        alarm 5;
        my $socket = IO::Socket::INET->new(PeerHost => $host, PeerPort => $option{ipport} // 22);
        $socket && <$socket>;
    };
    alarm 0;
    return ($greeting // '') =~ /^SSH-/;
}

sub has_link {
    my ($card) = @_;
    open my $carrier, '<', "/sys/class/net/$card/carrier" or return 0;
    return (<$carrier> // '') eq "1\n";
}

# Lines such as "ipmi1 actSeconds=5 fails=1" make it as slow or as broken as a real device. * stands for every device.
my %behaviour;
for my $path ($option{settings} // '/etc/lab-fence', glob '/run/lab-fence-*') {
    open my $lines, '<', $path or next;
    while (<$lines>) {
        my ($device, @pairs) = split;
        %behaviour = (%behaviour, map { split /=/ } @pairs) if $device eq '*' or $device eq ($option{name} // '');
    }
}

my $action = $option{action};
if ($action eq 'behaviour') {
    print join(' ', map { "$_=$behaviour{$_}" } sort keys %behaviour), "\n";
    exit 0;
}
if ($action eq 'metadata') {
    local $/;
    print <DATA>;
    exit 0;
}
if ($action eq 'monitor' or $action eq 'list') {
    my $names = ask('list');
    print map { "$_,\n" } split / /, $names if $action eq 'list';
    exit 0;
}
fail("there is no action $action") unless $action =~ /^(?:on|off|reboot|status)$/;
my $node = $option{port} // $option{plug} // $option{nodename};
fail("$action of which server? port= names it") unless defined $node and $node =~ /^[a-z0-9-]+$/;
sleep $1 if $action =~ /^(?:off|reboot)$/ and ($option{delay} // 0) =~ /^([1-9][0-9]*)/;
%behaviour = () if $action eq 'status';
my $actSeconds = $action eq 'on' ? 0 : $behaviour{actSeconds} // 0;
if ($behaviour{fails} or defined $behaviour{link} and not has_link($behaviour{link})) {
    sleep $actSeconds;
    fail('the device does not respond');
}
my $host = $option{nodename} // $node;
my $isReached = $behaviour{logsIn} ? accepts_logins($host) : !$behaviour{pretends};
exit 0 if not $isReached and $behaviour{pretends};
fail("cannot log in to $host") unless $isReached;

my $state;
if ($actSeconds > 0) {
    # The host does the waiting, so that the power is cut even if this server dies meanwhile.
    my $command = $action eq 'reboot' && $behaviour{offThenOn} ? 'off-on' : $action;
    ask(sprintf '%s %s %d', $command, $node, 1000 * $actSeconds);
    sleep $actSeconds;
    $state = ask("outcome $node");
}
else {
    $state = ask("$action $node");
}
sleep $behaviour{answerSeconds} if $behaviour{answerSeconds};
fail("$node is $state") if $action =~ /^(?:on|off)$/ and $state ne $action;
exit($action eq 'status' && $state eq 'off' ? 2 : 0);

__DATA__
<?xml version="1.0" ?>
<resource-agent name="fence_lab" shortdesc="Fence agent for the servers of a lab">
  <longdesc>Has the host that runs the lab power a server off and on. It asks over a port of its own, so it needs no network of the cluster.</longdesc>
  <vendor-url></vendor-url>
  <parameters>
    <parameter name="action" unique="0" required="1">
      <getopt mixed="-o [action]" />
      <content type="string" default="reboot" />
      <shortdesc lang="en">What to do</shortdesc>
    </parameter>
    <parameter name="port" unique="0" required="1">
      <getopt mixed="-n [server]" />
      <content type="string" />
      <shortdesc lang="en">Name of the server</shortdesc>
    </parameter>
    <parameter name="device" unique="0" required="0">
      <getopt mixed="-d [device]" />
      <content type="string" default="__fenceDevice__" />
      <shortdesc lang="en">The port that leads to the host</shortdesc>
    </parameter>
    <parameter name="timeout" unique="0" required="0">
      <getopt mixed="-t [seconds]" />
      <content type="second" default="30" />
      <shortdesc lang="en">How long to wait for the host</shortdesc>
    </parameter>
  </parameters>
  <actions>
    <action name="on" automatic="0" />
    <action name="off" />
    <action name="reboot" />
    <action name="status" />
    <action name="list" />
    <action name="monitor" />
    <action name="metadata" />
  </actions>
</resource-agent>
