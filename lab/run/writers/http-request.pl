# http_status($socket, $host, $limit, $path) requests a path on a connected socket. $host is the value of the header Host, and $limit the
# time limit in ms. It returns the status of the answer, or else undef and an errno: EBADMSG if the answer is not HTTP.

use Errno;
use Time::HiRes qw(clock_gettime CLOCK_MONOTONIC);

# Appends to a text what arrives until a moment, in seconds. Returns an errno if nothing does.
sub receive {
  my ($socket, $text, $until) = @_;
  my $wait = $until - clock_gettime(CLOCK_MONOTONIC);
  my $ready = ''; vec($ready, fileno $socket, 1) = 1;
  return Errno::ETIMEDOUT() if $wait <= 0 or select($ready, undef, undef, $wait) < 1;
  my $size = sysread $socket, $$text, 16384, length $$text;
  return $size ? 0 : defined $size ? Errno::ECONNRESET() : $! + 0;
}

sub http_status {
  my ($socket, $host, $limit, $path) = @_;
  my $most_bytes = 65536;
  my $until = clock_gettime(CLOCK_MONOTONIC) + $limit / 1e3;
  syswrite $socket, "GET $path HTTP/1.1\r\nHost: $host\r\nUser-Agent: lab\r\nAccept: */*\r\nConnection: close\r\n\r\n" or return (undef, $! + 0);
  my ($answer, $status) = ('');
  until (($status) = $answer =~ m{^HTTP/1\.[01] ([2-9]\d\d)}) {
    # Interim answers, such as 103 Early Hints, come before the real one (RFC 9110, 15.2).
    next if $answer =~ s{^HTTP/1\.[01] 1\d\d.*?\r?\n\r?\n}{}s;
    return (undef, Errno::EBADMSG()) if length $answer > $most_bytes or (length $answer >= 12 and $answer !~ m{^HTTP/1\.[01] 1});
    my $errno = receive($socket, \$answer, $until);
    return (undef, $errno) if $errno;
  }
  # A short page is read to its end, so that the server logs no broken connection. A long or slow one is cut off.
  $until = clock_gettime(CLOCK_MONOTONIC) + 0.02;
  1 until length $answer > $most_bytes or receive($socket, \$answer, $until);
  return $status;
}
