# ask($protocol, $host, $port, $authority, $path_file, $limit) is ask_once, but follows redirects, because a front end sends those with
# or without the service behind it. The path of the page is in a file, because its query may be secret, and everybody can read the
# arguments of a process.
#
# It contacts no other host: such a redirect is the error EREDIRECT. The result also has "page", the last path without its parameters.

my $most_redirects = 5;

sub path_in {
  open my $file, '<', $_[0] or die "$_[0]: $!\n";
  return scalar readline $file;
}

# Resolves a reference without a host (RFC 3986, 5.2).
sub resolved_path {
  my ($base, $reference) = @_;
  return $base if $reference eq '';
  my ($base_path) = $base =~ /^([^?]*)/;
  my ($path, $query) = $reference =~ /^([^?]*)(.*)/;
  $path = $path eq '' ? $base_path : $base_path =~ s{[^/]*\z}{}r . $path unless $path =~ m{^/};
  1 while $path =~ s{/\.(?:/|\z)}{/} or $path =~ s{(?:/[^/]*)?/\.\.(?:/|\z)}{/};
  return $path . $query;
}

# Returns the request to which a redirect leads, or else undef and the reason.
sub redirected {
  my ($request, $location) = @_;
  return (undef, 'the answer is a redirect without a destination') if ($location // '') eq '';
  $location = $location =~ s/#.*//sr =~ s/([^!-~]|\\)/sprintf '%%%02X', ord $1/ger;
  my ($scheme, $authority, $rest) = $location =~ m{^(?:([a-z][a-z\d+.-]*):)?(?://([^/?]*))?(.*)}i;
  return { %$request, path => resolved_path($request->{path}, $rest) } unless defined($scheme // $authority);
  my $protocol = lc($scheme // $request->{protocol});
  my ($host, $port) = ($authority // '') =~ /^([\w.-]+|\[[\da-f:.]+\])(?::(\d{1,5})?)?\z/i;
  return (undef, 'the answer is a redirect that lab cannot follow') if !defined $host or $protocol !~ /^https?\z/ or ($port // 0) > 65535;
  return (undef, "the answer is a redirect to another host, $host") if lc($host =~ tr/[]//dr) ne lc $request->{host};
  $port //= $protocol eq 'https' ? 443 : 80;
  return { %$request, protocol => $protocol, port => $port, authority => $authority, path => resolved_path('/', $rest) };
}

sub ask {
  my $limit = pop;
  my $request = {};
  @$request{qw(protocol host port authority path)} = (@_[0 .. 3], path_in($_[4]));
  my $address;
  for my $redirects (0 .. $most_redirects) {
    my %answer = ask_once(@$request{qw(protocol host port authority path)}, $limit);
    $address //= $answer{address};
    $answer{reason} = "after a redirect to $request->{protocol}://$request->{authority}: $answer{reason}" if $redirects and $answer{error};
    return (%answer, address => $address, page => $request->{path} =~ s/[?;].*//sr) if ($answer{status} // 0) !~ /^3/;
    ($request, my $reason) = redirected($request, $answer{location});
    return (address => $address, error => 'EREDIRECT', reason => $reason) unless $request;
  }
  return (address => $address, error => 'EREDIRECT', reason => "there are more than $most_redirects redirects in a row");
}
