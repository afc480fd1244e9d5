# ask_once($protocol, $host, $port, $authority, $path, $limit) resolves a host, connects to it, and for http and https requests a page.
# $authority is the value of the header Host, and $limit a time limit in ms. It returns a hash:
#
#     address   the address that it has reached, if any
#     status    the HTTP status; 0 for tcp. Below 500, the whole page has arrived.
#     location  where a redirect leads
#     error     instead of a status: an errno name, or ENONAME, ECERT, ETLS or EPARTIAL
#     reason    the error in words

use Errno; use IO::Handle; use IPC::Open2 (); use Socket qw(:DEFAULT :addrinfo);
use Time::HiRes qw(clock_gettime CLOCK_MONOTONIC);

# Returns true if a status may come from a service that works. A front end gives others, such as 404, with or without that service.
sub shows_service { $_[0] < 300 or $_[0] == 401 or $_[0] == 403 }

sub page_result {
  my ($status, $error, $limit) = @_;
  return (status => $status) if $error eq '' or $status >= 500;
  my %reasons = (
    ETIMEDOUT => 'the page does not end within ' . $limit / 1e3 . ' s',
    EFBIG => 'the page is larger than ' . $most_page_bytes / 2**20 . ' MiB',
    EPARTIAL => 'the page breaks off',
    EBADMSG => 'the page is not valid HTTP',
  );
  return (error => $error, reason => $reasons{$error});
}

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

# Returns the output of curl, which gets its URL on standard input, and its exit status. -q ignores ~/.curlrc, which could turn the check
# of the certificate off.
sub run_curl {
  my ($url, $most_bytes, @options) = @_;
  my $pid = IPC::Open2::open2(my $output, my $input, qw(curl -q --config -), @options);
  print $input 'url = "', $url =~ s/(["\\])/\\$1/gr, qq{"\n};
  close $input;
  my $text = '';
  1 while length $text <= $most_bytes and sysread $output, $text, 65536, length $text;
  kill KILL => $pid if length $text > $most_bytes;
  waitpid $pid, 0;
  return ($text, $? >> 8);
}

sub ask_curl {
  my ($url, $limit) = @_;
  my @options = (qw(--silent --show-error --stderr - --globoff --include --user-agent lab --max-time), $limit / 1e3);
  my $most_bytes = $most_page_bytes + $most_header_bytes;
  my ($text, $exit) = eval { run_curl($url, $most_bytes, @options, '--write-out', '\nlab %{http_code} %{size_download} %{remote_ip} %{redirect_url}\n') }
    or return (error => 'ENOEXEC', reason => "curl: $!");
  my ($status, $size, $address, $location) = $text =~ /\nlab (\d+) (\d+) (\S*) (.*)\n\z/;
  return page_result(200, 'EFBIG', $limit) if length $text > $most_bytes or ($size // 0) > $most_page_bytes;
  my $error = $curl_errors{$exit} // 'EBADMSG';
  if (($status // 0) >= 200) {
    # curl accepts headers that break off.
    my $is_whole = $exit == 0 && ($size > 0 || $text =~ /\n\r?\n\nlab [^\n]*\n\z/);
    my $page_error = $is_whole ? '' : $error eq 'ETIMEDOUT' ? $error : 'EPARTIAL';
    return (address => $address, location => $location, page_result($status, $page_error, $limit));
  }
  my ($reason) = $text =~ /^curl: (?:\(\d+\) )?(.*)/m;
  return (error => $error, reason => $reason // 'curl has failed');
}

sub ask_once {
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
  my $until = clock_gettime(CLOCK_MONOTONIC) + $limit / 1e3;
  (my $status, $errno) = http_status($socket, $authority, $path, $until, \my $answer);
  return (address => $address, failure_of($errno, $limit)) if $errno;
  my ($error, $location) = read_page($socket, \$answer, $until, $status);
  return (address => $address, location => $location, page_result($status, $error, $limit));
}
