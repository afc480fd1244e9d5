# Asks a real service once for each operation, and writes no record. It resolves the name each time. An HTTP status of 500 or more
# fails with HTTP<status>, and so does one that differs from the first answers. It prints "H <status>" for each of those.
# Redirects that end on another page than at first fail with EREDIRECT.
#
# Its own arguments: the number of first answers with which later ones are compared, and then the arguments of ask().
#
# After an error, it no longer waits for one request before it sends the next.

my ($first_answers, @request) = @further;
my $timeout = $request[-1];
# The connection and the request each have the time limit. This one also ends a wait for DNS.
my $attempt_limit_ms = 2 * $timeout + 500;
my (@attempts, $is_failing);

# A service that took turns between 200 and 404 is broken if only 404 is left. So the best class of statuses (2 for 2xx) must keep
# coming, though it may take ten times as many answers as it did at first. The worst class has the statuses that show no service.
my %is_healthy;
my $worst_class = 5;
my ($answers, $best_class, $since_best, $longest_wait) = (0, $worst_class, 0, 0);
sub is_as_before {
  my ($status) = @_;
  my $class = shows_service($status) ? int $status / 100 : $worst_class;
  my $is_first = $answers++ < $first_answers;
  if ($is_first) {
    print "H $status\n" unless $is_healthy{$status}++;
    ($best_class, $longest_wait) = ($class, $answers - 1) if $class < $best_class;
  }
  return 0 if !$is_healthy{$status} or !$is_first && $best_class == $worst_class;
  $since_best = $class == $best_class ? 0 : $since_best + 1;
  $longest_wait = $since_best if $is_first and $since_best > $longest_wait;
  return $since_best < 10 * ($longest_wait + 1);
}

# A front end may redirect to an apology, which has status 200. But some services redirect each request to a page of its own.
my %first_pages;
sub is_usual_page {
  my ($page) = @_;
  $first_pages{$page} = 1 if $answers <= $first_answers;
  return $first_pages{$page} || keys %first_pages > $first_answers / 2;
}

sub start_request {
  push @attempts, start_attempt(sub {
    my %answer = ask(@request);
    syswrite STDOUT, 'lab-answer ' . ($answer{error} // "$answer{status} $answer{page}") . "\n";
  });
}

# Returns the status and the page, or the error of an attempt; undef as long as it may still get an answer.
sub answer_of {
  my ($attempt) = @_;
  return $1 if $attempt->{text} =~ /^lab-answer (.+)\n/m;
  die "a request has ended without an answer: $attempt->{text}" if $attempt->{has_ended};
  return now() - $attempt->{started} > $attempt_limit_ms ? 'ETIMEDOUT' : undef;
}

sub error_of {
  my ($answer) = @_;
  return $answer if $answer =~ /^E/;
  my ($status, $page) = split / /, $answer;
  return '' if $status == 0;
  return "HTTP$status" unless $status < 500 && is_as_before($status);
  return is_usual_page($page) ? '' : 'EREDIRECT';
}

sub operate {
  my $done;
  until ($done) {
    start_request() if !@attempts or $is_failing && now() - $attempts[-1]{started} >= $attempt_every_ms;
    read_attempts(20, @attempts);
    # The latest request shows the present state of the service.
    ($done) = grep { defined answer_of($_) } reverse @attempts;
  }
  my $error = error_of(answer_of($done));
  $is_failing = $error ne '';
  @attempts = grep { $_ != $done } @attempts;
  end_attempts($done, $is_failing ? () : splice @attempts);
  return $is_failing ? error_named($error) : 0;
}
