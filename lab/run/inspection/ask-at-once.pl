# Runs shell commands side by side, and prints the output of those that succeed in time. A command that hangs, e.g. on a dead disk,
# does not hold up the others. Arguments: the time limit in seconds, then a name and a command for each.
# For each command, prints "== <name>" and then its lines, each indented by one space.
# Incomplete output would look like a change on the machine, so nothing is printed for a command that fails or prints too much.

use strict; use warnings;

my ($left, @commands) = @ARGV;
my $most_bytes = 262144;
my (%running, @groups, $is_stopped);

$SIG{$_} = sub { $is_stopped = 1 } for qw(HUP INT PIPE TERM);
setpriority 0, 0, 10;
while (my ($name, $command) = splice @commands, 0, 2) {
    pipe my $output, my $input or next;
    my $pid = fork;
    next unless defined $pid;
    if ($pid == 0) {
        setpgrp;
        open STDIN, '<', '/dev/null' or exit 1;
        open STDOUT, '>&', $input or exit 1;
        open STDERR, '>', '/dev/null' or exit 1;
        $ENV{LC_ALL} = 'C';
        # A null byte marks success. This program never waits for a child, because one that is blocked in the kernel outlives SIGKILL.
        exec '/bin/sh', '-c', "($command\n) && printf '\\000'" or exit 1;
    }
    # The child may not have got that far when it is killed.
    setpgrp $pid, $pid;
    push @groups, -$pid;
    $running{$name} = { output => $output, text => '' };
}

$| = 1;
while (%running && $left > 0 && !$is_stopped) {
    my $readable = '';
    vec($readable, fileno $_->{output}, 1) = 1 for values %running;
    (my $count, $left) = select $readable, undef, undef, $left;
    next if $count <= 0;
    for my $name (sort keys %running) {
        my $it = $running{$name};
        next unless vec $readable, fileno $it->{output}, 1;
        my $got = sysread $it->{output}, $it->{text}, $most_bytes, length $it->{text};
        next if $got && length $it->{text} <= $most_bytes;
        print "== $name\n", map { " $_\n" } split /\n/, $it->{text} if !$got && $it->{text} =~ s/\0\z//;
        delete $running{$name};
    }
}

kill 'KILL', @groups;
