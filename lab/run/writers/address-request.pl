# ask($protocol, $host, $port, $authority, $path, $limit) resolves a host, connects to it, and for http and https requests a path.
# $authority is the value of the header Host, and $limit a time limit in ms. It returns a hash:
#
#     address   the address that it has reached, if any
#     status    the HTTP status; 0 for tcp
#     error     instead of a status: an errno name, or ENONAME, ECERT or ETLS
#     reason    the error in words

use Errno; use IO::Handle; use Socket qw(:DEFAULT :addrinfo);
use Time::HiRes qw(clock_gettime CLOCK_MONOTONIC);

sub failure_of {
  my ($errno, $limit) = @_;
  local $! = $errno;
  my ($error) = grep { $!{$_} } sort keys %!;
  return (error => $error, reason => $!{ETIMEDOUT} ? 'no answer within ' . $limit / 1e3 . ' s' : $!{EBADMSG} ? 'the answer is not HTTP' : "$!");
}

# Returns a connected socket, or else undef and an errno. Each address gets a head start of 250 ms on the next one (RFC 8305).
sub connect_to_any {
  my ($limit, @addresses) = @_;
  my $until = clock_gettime(CLOCK_MONOTONIC) + $limit / 1e3;
  my ($errno, @pending);
  while (@addresses or @pending) {
    if (my $address = shift @addresses) {
      my $socket;
      my $has_begun = socket($socket, $address->{family}, SOCK_STREAM, 0)
        && defined $socket->blocking(0)
        && (connect($socket, $address->{addr}) || $!{EINPROGRESS});
      if ($has_begun) { push @pending, $socket } else { $errno = $! + 0; next }
    }
    my $wait = $until - clock_gettime(CLOCK_MONOTONIC);
    return (undef, Errno::ETIMEDOUT()) if $wait <= 0;
    my $done = '';
    vec($done, fileno $_, 1) = 1 for @pending;
    next if select(undef, $done, undef, @addresses && $wait > 0.25 ? 0.25 : $wait) < 1;
    for my $socket (grep { vec $done, fileno $_, 1 } @pending) {
      $errno = unpack 'i', getsockopt $socket, SOL_SOCKET, SO_ERROR or return $socket;
      @pending = grep { $_ != $socket } @pending;
    }
  }
  return (undef, $errno);
}

# By the exit status of curl.
my %curl_errors = (
  (map { $_ => 'ENONAME' } 5, 6), 7 => 'ECONNREFUSED', 28 => 'ETIMEDOUT', 35 => 'ETLS',
  (map { $_ => 'ECERT' } 51, 60, 77), (map { $_ => 'ECONNRESET' } 16, 52, 55, 56, 92),
);

# -q ignores ~/.curlrc, which could turn the check of the certificate off.
sub ask_curl {
  my ($url, $limit) = @_;
  my @options = (qw(-q --silent --show-error --stderr - --globoff --output /dev/null --max-filesize 65536 --user-agent lab));
  open my $curl, '-|', 'curl', @options, '--max-time', $limit / 1e3, '--write-out', '\nlab %{http_code} %{remote_ip}\n', $url
    or return (error => 'ENOEXEC', reason => "curl: $!");
  my $text = join '', <$curl>;
  close $curl;
  my ($status, $address) = $text =~ /^lab (\d+) (\S*)$/m;
  # As for http, the status counts even if the page is cut off.
  return (address => $address, status => $status) if ($status // 0) >= 200;
  my ($reason) = $text =~ /^curl: (?:\(\d+\) )?(.*)/m;
  return (error => $curl_errors{$? >> 8} // 'EBADMSG', reason => $reason // 'curl has failed');
}

sub ask {
  my ($protocol, $host, $port, $authority, $path, $limit) = @_;
  return ask_curl("https://$authority$path", $limit) if $protocol eq 'https';
  my ($not_found, @addresses) = getaddrinfo($host, $port, { socktype => SOCK_STREAM });
  return (error => 'ENONAME', reason => "the name has no address ($not_found)") if $not_found;
  # IPv4 comes first, because lab can follow such an address on the servers.
  my ($socket, $errno) = connect_to_any($limit, (grep { $_->{family} == AF_INET } @addresses), grep { $_->{family} != AF_INET } @addresses);
  return failure_of($errno, $limit) unless $socket;
  my $peer = getpeername $socket;
  my (undef, $address) = $peer ? getnameinfo($peer, NI_NUMERICHOST) : ();
  return (address => $address, status => 0) if $protocol eq 'tcp';
  (my $status, $errno) = http_status($socket, $authority, $limit, $path);
  return (address => $address, $errno ? failure_of($errno, $limit) : (status => $status));
}
