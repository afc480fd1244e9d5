# Runs shell commands side by side. A command that hangs, e.g. on a dead disk, does not hold up the others.
# Arguments: the time limit in seconds, then a name and a command for each.
# For a command that succeeds in time, prints "== <name>" and then its lines, each indented by one space. Incomplete output would look
# like a change on the machine, so for any other command it only prints "== <name> <reason>". The last line is "== end".

use strict; use warnings;

my ($limit, @commands) = @ARGV;
my ($left, $most_bytes) = ($limit, 262144);
my (%running, @groups, $is_stopped);

sub start {
    my ($command) = @_;
    pipe my $output, my $its_output or return;
    pipe my $errors, my $its_errors or return;
    my $pid = fork // return;
    if ($pid == 0) {
        setpgrp;
        open STDIN, '<', '/dev/null' or exit 1;
        open STDOUT, '>&', $its_output or exit 1;
        open STDERR, '>&', $its_errors or exit 1;
        $ENV{LC_ALL} = 'C';
        $ENV{PATH} .= ':/usr/sbin:/sbin';
        # The status follows a null byte. This program never waits for a child, because one that is blocked in the kernel outlives SIGKILL.
        exec '/bin/sh', '-c', "($command\n); printf '\\000%d' \$?" or exit 1;
    }
    # The child may not have got that far when it is killed.
    setpgrp $pid, $pid;
    push @groups, -$pid;
    return { output => $output, errors => $errors, text => '', complaint => '' };
}

sub read_complaint {
    my ($it) = @_;
    return unless $it->{errors};
    my $readable = '';
    vec($readable, fileno $it->{errors}, 1) = 1;
    return unless select($readable, undef, undef, 0) > 0;
    sysread $it->{errors}, $it->{complaint}, 65536, length $it->{complaint} or delete $it->{errors};
    $it->{complaint} = substr $it->{complaint}, 0, 4096;
}

sub why_failed {
    my ($it) = @_;
    return 'the answer is longer than 256 KiB' if length $it->{text} > $most_bytes;
    return 'the command was killed' unless $it->{text} =~ s/\0(\d+)\z//;
    my $status = $1;
    return '' if $status == 0;
    read_complaint($it);
    return $it->{complaint} =~ /(\S.*)/ ? $1 : "the command ended with status $status";
}

$| = 1;
$SIG{$_} = sub { $is_stopped = 1 } for qw(HUP INT PIPE TERM);
setpriority 0, 0, 10;
while (my ($name, $command) = splice @commands, 0, 2) {
    my $it = start($command);
    if ($it) { $running{$name} = $it }
    else { print "== $name the command could not be started: $!\n" }
}

while (%running && $left > 0 && !$is_stopped) {
    my $readable = '';
    vec($readable, fileno $_, 1) = 1 for map { $_->{output}, $_->{errors} // () } values %running;
    (my $count, $left) = select $readable, undef, undef, $left;
    next if $count <= 0;
    for my $name (sort keys %running) {
        my $it = $running{$name};
        read_complaint($it);
        next unless vec $readable, fileno $it->{output}, 1;
        my $got = sysread $it->{output}, $it->{text}, $most_bytes, length $it->{text};
        next if $got && length $it->{text} <= $most_bytes;
        my $reason = why_failed($it);
        if ($reason ne '') { print "== $name $reason\n" }
        else { print "== $name\n", map { " $_\n" } split /\n/, $it->{text} }
        delete $running{$name};
    }
}

kill 'KILL', @groups;
my $reason = $is_stopped ? 'the inspection was stopped by a signal' : "no answer within $limit s";
print "== $_ $reason\n" for sort keys %running;
print "== end\n";
