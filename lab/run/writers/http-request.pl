# http_status($socket, $host, $path, $until, $answer) requests a path on a connected socket. $host is the value of the header Host, and $until
# a moment in seconds. It returns the status of the answer, or else undef and an errno: EBADMSG if the answer is not HTTP. $answer refers to
# a text, which gets what has arrived so far, from the status line on.

use Errno;
use Time::HiRes qw(clock_gettime CLOCK_MONOTONIC);

# Appends to a text what arrives until a moment, in seconds. If nothing does, it returns an errno, and whether the connection has been
# closed in order.
sub receive {
  my ($socket, $text, $until) = @_;
  my $wait = $until - clock_gettime(CLOCK_MONOTONIC);
  my $ready = ''; vec($ready, fileno $socket, 1) = 1;
  return Errno::ETIMEDOUT() if $wait <= 0 or select($ready, undef, undef, $wait) < 1;
  my $size = sysread $socket, $$text, 65536, length $$text;
  return $size ? () : defined $size ? (Errno::ECONNRESET(), 1) : $! + 0;
}

sub http_status {
  my ($socket, $host, $path, $until, $answer) = @_;
  syswrite $socket, "GET $path HTTP/1.1\r\nHost: $host\r\nUser-Agent: lab\r\nAccept: */*\r\nConnection: close\r\n\r\n" or return (undef, $! + 0);
  my $status;
  $$answer = '';
  until (($status) = $$answer =~ m{^HTTP/1\.[01] ([2-9]\d\d)}) {
    # Interim answers, such as 103 Early Hints, come before the real one (RFC 9110, 15.2).
    next if $$answer =~ s{^HTTP/1\.[01] 1\d\d.*?\r?\n\r?\n}{}s;
    return (undef, Errno::EBADMSG()) if length $$answer > 65536 or (length $$answer >= 12 and $$answer !~ m{^HTTP/1\.[01] 1});
    my ($errno) = receive($socket, $answer, $until);
    return (undef, $errno) if $errno;
  }
  return $status;
}
