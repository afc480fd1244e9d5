# read_page($socket, $text, $until, $status) reads an answer to its end (RFC 9112, 6.3). $text refers to what has arrived so far, from the
# status line on, and $until is a moment in seconds. It returns '' for a whole page, or else ETIMEDOUT, EPARTIAL if the page breaks off,
# EFBIG if it is larger than $most_page_bytes, or EBADMSG. A whole page is followed by its header Location, if any.

use Errno;
my $most_page_bytes = 2 * 2**20;
my $most_header_bytes = 2**18;

# Receives more of a page. Dies with the name of an error, or with "closed" if the server has closed the connection in order.
sub receive_more {
  my ($page) = @_;
  my ($errno, $is_closed) = receive(@$page{qw(socket text until)});
  die $is_closed ? "closed\n" : $errno == Errno::ETIMEDOUT() ? "ETIMEDOUT\n" : "EPARTIAL\n" if $errno;
}

sub take_line {
  my ($page) = @_;
  while (1) {
    return $1 if ${ $page->{text} } =~ s/\A([^\n]*?)\r?\n//;
    die "EBADMSG\n" if length ${ $page->{text} } > $most_header_bytes;
    receive_more($page);
  }
}

# Returns the headers, or the trailers of a chunked page, by their names in lower case.
sub take_fields {
  my ($page) = @_;
  my ($bytes, %fields) = (0);
  while ((my $line = take_line($page)) ne '') {
    die "EBADMSG\n" if ($bytes += length $line) > $most_header_bytes;
    $fields{ lc $1 } = $2 if $line =~ /^([^:\s]+):\s*(.*?)\s*$/;
  }
  return %fields;
}

sub take_bytes {
  my ($page, $count) = @_;
  while ($count > 0) {
    receive_more($page) if ${ $page->{text} } eq '';
    my $taken = length substr ${ $page->{text} }, 0, $count < $most_page_bytes ? $count : $most_page_bytes, '';
    die "EFBIG\n" if ($page->{bytes} += $taken) > $most_page_bytes;
    $count -= $taken;
  }
}

sub take_chunks {
  my ($page) = @_;
  while (1) {
    my ($digits) = take_line($page) =~ /^0*([0-9a-f]{1,8})\s*(?:;|$)/i or die "EBADMSG\n";
    last if hex($digits) == 0;
    take_bytes($page, hex $digits);
    die "EBADMSG\n" if take_line($page) ne '';
  }
  take_fields($page);
}

sub take_page {
  my ($page, $status) = @_;
  my %header = take_fields($page);
  $page->{location} = $header{location};
  return if $status == 204 or $status == 304;
  my ($coding, $length) = @header{qw(transfer-encoding content-length)};
  return take_chunks($page) if ($coding // '') =~ /\bchunked$/i;
  return take_bytes($page, $length =~ /^(\d+)/ ? $1 : die "EBADMSG\n") if defined $length and !defined $coding;
  # Such a page ends with its connection.
  eval { take_bytes($page, 9**9**9) };
  die $@ if $@ ne "closed\n";
}

sub read_page {
  my ($socket, $text, $until, $status) = @_;
  my $page = { socket => $socket, text => $text, until => $until, bytes => 0 };
  return ('', $page->{location}) if eval { take_page($page, $status); 1 };
  return $@ eq "closed\n" ? 'EPARTIAL' : $@ =~ /\A(E[A-Z]+)\n\z/ ? $1 : die $@;
}
