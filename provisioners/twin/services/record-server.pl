# Stands in for a service that a twin cannot run. It keeps the records of the clients in a folder, with the part of HTTP that their
# writer uses: PUT with Content-Range, and GET with Range. A write is acknowledged when it is on the disk. While the file system is not
# mounted, the folder is missing, and every request fails.
#
# Arguments: address:port, folder.
use strict; use warnings;
use Fcntl; use IO::Handle; use IO::Socket::INET;

my ($address, $folder) = @ARGV;
my $server = IO::Socket::INET->new(LocalAddr => $address, Listen => 1024, ReuseAddr => 1) or die "$address: $@\n";
$SIG{PIPE} = 'IGNORE';

sub put {
    my ($path, $from, $body) = @_;
    my $is_new = !-e $path;
    sysopen my $file, $path, O_WRONLY | O_CREAT | (defined $from ? 0 : O_TRUNC) or return 500;
    sysseek $file, $from // 0, 0;
    (syswrite($file, $body) // -1) == length $body and $file->sync or return $!{ENOSPC} ? 507 : 500;
    return 204 unless $is_new;
    sysopen my $parent, $folder, O_RDONLY or return 500;
    return $parent->sync ? 204 : 500;
}

sub get {
    my ($path, $from, $to) = @_;
    open my $file, '<', $path or return 404;
    sysseek $file, $from // 0, 0;
    defined sysread $file, my $body, defined $to ? $to - $from + 1 : -s $file || 0 or return 500;
    return (defined $from ? 206 : 200, $body);
}

# Returns a status and a body, or nothing while the request is incomplete.
sub answer {
    my ($method, $target, $head, $body) = $_[0] =~ m{^(\w+) (\S+)(.*?)\r\n\r\n(.*)}s or return;
    my ($length) = $head =~ /^Content-Length: *(\d+)/mi;
    return if length $body < ($length // 0);
    my ($name) = $target =~ m{/(\w[\w-]*)$} or return 404;
    return 503 unless -d $folder;
    my ($from, $to) = $head =~ /^(?:Content-)?Range: bytes[ =](\d+)-(\d+)/mi;
    return $method eq 'PUT' ? put("$folder/$name", $from, $body) : get("$folder/$name", $from, $to);
}

my %open;
while (1) {
    my $ready = '';
    vec($ready, $_, 1) = 1 for fileno $server, keys %open;
    next if select($ready, undef, undef, undef) <= 0;
    for my $number (grep { vec $ready, $_, 1 } sort { $a <=> $b } keys %open) {
        my $client = $open{$number};
        if (sysread $client->{socket}, $client->{request}, 65536, length $client->{request}) {
            my ($status, $body) = answer($client->{request}) or next;
            $body //= '';
            print { $client->{socket} } "HTTP/1.0 $status -\r\nContent-Length: ${\ length $body}\r\n\r\n$body";
        }
        delete $open{$number};
    }
    next unless vec $ready, fileno $server, 1;
    my $socket = $server->accept or next;
    $open{fileno $socket} = { socket => $socket, request => '' };
}
