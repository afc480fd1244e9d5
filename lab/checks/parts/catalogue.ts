export interface CheckDescription {
  /** What the check asks about a run. */
  question: string;
  /** Absent if the check cannot fail. */
  failsIf?: string;
  unknownIf: string;
  /** Which runs the check judges. Absent if only the scenarios that list it do. */
  judges?: string;
  note?: string;
}

const everyRun = 'every run';
const everyRunIfProblem = 'every run; reports show it only if it finds a problem';
const measurements = '[`lab measure`](../guides/real-cluster.md)';
const yamlSteps = 'hunts, and scenarios in YAML';

/**
 * Describes every check for users, in Markdown. docs/reference/checks.md is generated from it, and a test finds checks
 * that are missing here.
 */
export const checkCatalogue: Readonly<Record<string, CheckDescription>> = {
  'no-acknowledged-write-lost': {
    question: 'Is every acknowledged write still there?',
    failsIf: 'a write is [lost or damaged](../guides/reading-a-report.md#loss)',
    unknownIf:
      'no write was acknowledged, no other machine read the writes back, or a client or replica could not be read',
    judges: 'every run in which clients write, except with `--rpo`',
  },
  'never-two-active': {
    question: 'Was only one server active at a time?',
    failsIf: 'two servers [held the service](measurement.md#who-held-the-service) at once',
    unknownIf: 'a capture or monitor broke off, or `lab` could not see which server was active or primary',
  },
  'stall-within-budget': {
    question: 'Did the clients continue in time?',
    failsIf:
      "a window's longest stall exceeds its [limit](../guides/reading-a-report.md#the-limit) or outlasts the window, " +
      'or a stall outside the windows exceeds 5 s (or `--max-stall`, if that is lower)',
    unknownIf: 'the run has no window, or a client had no acknowledged write',
    note: 'With `--max-stall`, it also judges TypeScript scenarios that do not list it.',
  },
  'no-failed-operation': {
    question: 'Did programs wait, instead of getting errors?',
    failsIf:
      'an NFS, SMB or iSCSI client got an error such as EIO, ESTALE or EHOSTDOWN, even on a soft mount; ' +
      'a database refused a commit; or a web server returned wrong data',
    unknownIf: 'the run has no client',
    judges: everyRun,
    note:
      'ENOSPC is expected if the scenario filled the disk. Clients of a web server, a database or another TCP service ' +
      'connect again, so their failed connections, timeouts and HTTP errors count as part of the stall.',
  },
  'locks-kept': {
    question: 'Did the NFS client keep its file lock?',
    failsIf: 'the [lock](../guides/reading-a-report.md#locks) was lost',
    unknownIf: 'the main service is NFS, but the lock test did not run or had no clear result',
    judges: everyRun,
  },
  'plan-works': {
    question: 'Did the change plan do what it should?',
    failsIf:
      'one of its scripts failed, or the files or running settings of a server are not as intended afterwards',
    unknownIf: 'the run ended early for another reason',
    judges: 'the [rehearsal](../guides/tune.md#the-rehearsal) of a tuning',
  },
  'service-on-expected-node': {
    question: 'Does the service end up where it should?',
    failsIf: 'at the end, the service runs on the wrong server, on none, or on several',
    unknownIf:
      'the final state could not be read, or fencing rebooted the failed server and it resumed the service, ' +
      'so that the standby was never tested',
  },
  'service-stays': {
    question: 'Did the cluster ride out a minor fault?',
    failsIf: 'another server took over, even briefly',
    unknownIf: '`lab` could not see which server was active or primary',
  },
  'no-false-alarm': {
    question: 'Did every server count as alive throughout a pause?',
    failsIf: 'a server was declared dead or fenced, or reset itself',
    unknownIf: 'no fault was injected, or `lab` cannot read the log of the cluster manager',
  },
  'replicas-identical': {
    question: 'Do both servers have the same data at the end?',
    failsIf: 'the replicas differ',
    unknownIf: 'they were not compared, e.g. because a server has no disk',
  },
  'redundancy-restored': {
    question: 'Would the cluster survive the next fault?',
    failsIf:
      'the cluster is unhealthy at the end (usually after a wait of two minutes), ' +
      'or a server is [unable to take over](../guides/troubleshooting.md#a-standby-that-cannot-take-over)',
    unknownIf: 'its health could not be read',
    note: 'On a [Vagrant project](../guides/own-vagrant.md), it is your command `healthy` that decides. Without one, this is not checked.',
  },
  'came-to-rest': {
    question: 'Did the cluster settle after the scenario?',
    failsIf: 'the cluster keeps changing, or [repeats itself](scenarios.md#loops)',
    unknownIf: 'the service moved after `lab` had stopped the writers',
    judges: everyRunIfProblem,
  },
  'service-returns': {
    question: 'Did the service come back without the help of `lab`?',
    failsIf:
      'a client has been blocked for 10 s or more, or the service keeps restarting, when [`lab` steps in](scenarios.md#the-final-repair), ' +
      'although a running server has current data and no fault except one of its fence device',
    unknownIf: "the servers' states were not recorded",
    judges: everyRunIfProblem,
    note:
      'It is left out if `served-when-owed` or `stall-within-budget` has already failed. `expect: outage` makes it pass. ' +
      'On a [Vagrant project](../guides/own-vagrant.md), `lab` cannot see who has current data, so any such outage fails.',
  },
  'no-kernel-crash': {
    question: 'Did every kernel survive?',
    failsIf: 'a kernel had an oops or a panic',
    unknownIf: 'your scenario lists this check, and no events were recorded',
    judges: everyRunIfProblem,
  },
  'no-mutual-fencing': {
    question: 'Did every fencing race have a survivor?',
    failsIf: 'two servers switched each other off',
    unknownIf: 'your scenario lists this check, and no events were recorded',
    judges: everyRunIfProblem,
  },
  'own-client-works': {
    question: 'Did [your own client](../guides/own-client.md) keep working?',
    failsIf:
      'a call fails, unless `client.mayFail` is on; no call succeeds after the scenario; `client.verify` fails; ' +
      'or the longest time without a successful call, minus `client.intervalMs`, exceeds `--max-stall`',
    unknownIf:
      'no call succeeds before the fault; a call prints more than 1 MiB; or `client.verify` hangs or does not exist',
    judges: 'runs with `--client`',
    note: 'Without `--max-stall`, the stall of your client has no limit.',
  },
  'load-works': {
    question: 'Did the [load](../guides/own-client.md#load) keep working?',
    failsIf:
      'a call fails, no call succeeds after the scenario, or the longest time without a successful call exceeds `--max-stall`',
    unknownIf: 'the load did not run to the end',
    judges: 'runs with `--load`',
    note: 'The load may run out of space if the scenario filled the disk.',
  },
  'active-server-survives': {
    question: 'Did the active server win the fencing race?',
    failsIf: 'the active server was fenced, or reset itself',
    unknownIf: 'there was no race, because no server was fenced or reset, or no server was seen as primary',
  },
  'two-active-seen': {
    question: 'Did a scenario that is meant to cause a split brain cause one?',
    unknownIf: 'the two servers were never primary at once',
  },
  'expected-loss-stated': {
    question: 'How many writes did a deliberate split brain cost?',
    failsIf: 'the loss cannot be counted, because the machines that read the writes back disagree',
    unknownIf: 'no write was acknowledged, or no other machine read the writes back',
    note: 'The lost writes still fail the run, through `no-acknowledged-write-lost`.',
  },
  'served-when-owed': {
    question: 'Did a server take over if one could?',
    failsIf:
      'a client has been blocked for 10 s or more when the repair begins, although all fence devices work, ' +
      'and a server with current data and no fault is a running member of the cluster, or was taken down by the cluster itself',
    unknownIf: "not all steps were taken, or the servers' states were not recorded",
    judges: yamlSteps,
    note: 'In short, it fails if a healthy server with current data could have taken over and did not. `expect: outage` makes this check pass.',
  },
  'stall-when-owed': {
    question: 'Did the clients continue in time once a server could serve them?',
    failsIf:
      'a stall exceeds `--max-stall`, not counting the time in which no server could have served safely',
    unknownIf: 'no stall was measured, or `--max-stall` is not set and a client was still blocked at the end',
    judges: yamlSteps,
  },
  'steps-taken': {
    question: 'Was every step carried out?',
    unknownIf: 'a step was not taken, e.g. because its server went down first',
    judges: yamlSteps,
  },
  'faults-proven': {
    question: 'Did every fault take effect, and was it healed?',
    failsIf: 'a fault is still active at the end',
    unknownIf: 'no fault was injected, or there is no evidence that one took effect',
    note:
      'A fault also counts as healed if a reboot or the cluster has undone it, e.g. by restarting a killed daemon. ' +
      'A full disk stays full after a reboot.',
  },
  'measurement-sound': {
    question: 'Can the figures be trusted?',
    unknownIf:
      'the host was [too busy](measurement.md#starvation) or its load is not known, a clock is uncertain ' +
      'by over 50 ms (250 ms in a real cluster), or before the fault a writer was late or wrote fewer than 10 times',
  },
  'failover-seen': {
    question: 'Did a real cluster have a failover while it was measured?',
    unknownIf:
      'no takeover was confirmed, and [the same server](measure.md#who-answered) answered before and after, ' +
      'no client was interrupted except by a pause of its own, or your command failed or outlasted the measurement',
    judges: measurements,
    note: 'If `lab` cannot tell which server answered, an interruption is enough, and the report says that no takeover was confirmed.',
  },
  'one-primary': {
    question: 'Does a real database have only one primary at the end?',
    failsIf: 'two hosts of the URL are writable primaries, and do not replicate from each other',
    unknownIf: 'lab could not ask the hosts, or one of them refused the login',
    judges: `${measurements} of a URL with several hosts`,
  },
  'not-cut-short': {
    question: 'Did the measurement of a real cluster run to its end?',
    unknownIf: '[a signal](measure.md#the-end-of-a-measurement) ended it early',
    judges: `${measurements}; reports show it only if it finds a problem`,
  },
  'loss-within-rpo': {
    question: 'Did a real cluster lose no more than its recovery point objective allows?',
    failsIf:
      'the [recovery point](measure.md#recovery-time-and-recovery-point) exceeds `--rpo`, or a write is damaged',
    unknownIf: 'not all writes were read back, or the loss includes the first or the last write',
    judges: `${measurements} with \`--rpo\``,
  },
  'clients-resume': {
    question: 'Did the clients of a real cluster work again at the end?',
    failsIf: 'a client is still blocked, or works only on and off, when the measurement ends',
    unknownIf: 'no client was measured',
    judges: measurements,
  },
  'clients-followed': {
    question: 'Does lab know what every client of a real cluster saw?',
    unknownIf: 'lab lost a client for good, or a client itself stood still for over a second of a stall',
    judges: measurements,
  },
  'ran-to-end': {
    question: 'Did the scenario run to its end?',
    unknownIf: 'a command failed and ended the scenario early, or a wait ran out and all other checks pass',
    judges: everyRunIfProblem,
  },
  'events-kept': {
    question: 'Is the record complete?',
    unknownIf: 'there were too many events to record',
    judges: everyRunIfProblem,
  },
};
