/**
 * The kinds of event in a run. Monitors, faults and lab itself emit them; phases, checks and reports look for
 * them. Records from other versions of lab and from users' own stacks may contain additional kinds.
 */
export type EventKind =
  // a line that is only shown in the timeline
  | 'log'
  // steps of the run, from the lab itself
  | 'step'
  | 'order' // lab ran an operator's command
  | 'seen' // output that the scenario read from a node
  | 'window-opened'
  | 'window-closed'
  | 'both-active'
  | 'broken' // the run was aborted, because lab or the test setup failed, or because it was interrupted
  | 'not-recovered' // a wait for the cluster timed out or a command failed, so the scenario ended early
  | 'repeats' // the cluster does the same again and again
  | 'never-at-rest' // the cluster kept changing after the scenario
  | 'moved-unmeasured' // the service moved after the writers had stopped
  | 'whole-again' // a health check that failed at the end of the scenario passed soon after
  | 'replica-not-read' // the writes could not be read back from a replica or a client
  | 'replicas-not-compared'
  | 'monitor-ended' // lab's monitoring of a node broke off
  // a server of a real cluster, as lab's connection shows it
  | 'contact-lost' // the event has the time of its last answer; it may be down, or only cut off from lab
  | 'contact-regained'
  | 'monitor-broken' // one of lab's monitors cannot run; `subject` is what it should show
  | 'server-rebooted' // the event has the time of the boot
  // faults
  | 'fault-delayed' // lab waited for a random time before the first fault
  | 'fault-injected'
  | 'fault-proven'
  | 'fault-struck' // a repeating fault was injected again
  | 'fault-lifted' // the fault has ended; node and cluster may still have to recover
  | 'fault-healed'
  | 'node-lost' // a node has gone down; the event has the time of its last network frame
  // writers and locks, as the clients see them
  | 'schedule-kept' // the writers were on schedule before the fault
  | 'schedule-missed'
  | 'schedule-not-made-up' // a client writes again, but too slowly to catch up
  | 'writer-returned' // a writer was restarted after its client had rebooted
  | 'writes-fail'
  | 'write-hangs' // a write had not returned when the run ended
  | 'client-tries' // one event per stall, which lists when the client retransmitted or tried to connect
  | 'client-paused' // lab's programs on a client of a real cluster stood still for `ms`, until this time
  | 'name-changed' // on a client of a real cluster, the name of the service resolves differently
  | 'lock-taken'
  | 'lock-lost'
  | 'lock-released'
  // frames on the network
  | 'sightings-missed' // some frames may not have been observed
  | 'address-holder' // a different node now uses the address
  | 'address-announcer' // a different node now announces the address
  | 'address-announced'
  | 'address-asked' // an ARP request
  | 'service-holder' // a different node now serves the clients
  | 'connection-attempt'
  | 'connection-accepted'
  | 'connection-refused'
  | 'connection-reset'
  | 'connection-closed'
  | 'retransmission'
  | 'request-unanswered' // a request has had no reply for over a second
  | 'first-reply' // the service has sent its first data on a TCP connection
  // fencing
  | 'fence-asked'
  | 'fence-failed'
  | 'fenced'
  | 'fence-confirmed' // what the manager believes; only `fenced` and `reset-itself` prove that a server has stopped
  | 'powered-on'
  // cluster managers
  | 'peer-late' // a heartbeat or Corosync's token is overdue
  | 'peer-dead'
  | 'peer-active' // the peer is alive and in the cluster; the opposite of `peer-dead`
  | 'token-lost'
  | 'quorum-lost'
  | 'quorum-acquired'
  | 'became-master'
  | 'became-backup'
  | 'link-dead' // heartbeat has lost one of its paths to the peer
  | 'link-up'
  | 'standby-requested'
  | 'shutdown-begun'
  | 'manager-restarting'
  | 'manager-started'
  | 'takeover-begun'
  | 'takeover-complete'
  | 'takeover-failed'
  | 'release-begun' // heartbeat begins to stop its resources
  | 'resource-starting'
  | 'resource-started'
  | 'resource-stopping'
  | 'resource-stopped'
  | 'resource-failed'
  | 'serving' // the service has started on a server
  | 'alert-delivered' // a server's mail about a takeover has arrived
  // replication
  | 'promoted'
  | 'demoted'
  | 'replication-connected'
  | 'replication-lost'
  | 'replication-silent' // the peer did not answer DRBD's ping in time
  | 'replica-quorum-lost' // DRBD 9 has a quorum of its own for each resource
  | 'replica-quorum-acquired'
  | 'resync-started'
  | 'resync-finished'
  | 'verify-finished'
  // kernels of the nodes
  | 'kernel-crashed' // an oops or a panic; if only the console shows it, it gets the time of the node's last frame
  | 'halted-itself'
  | 'reset-itself'
  | 'mounted'
  | 'unmounted'
  | 'address-added'
  | 'address-removed'
  | 'slave-down' // a NIC of a bond has lost its link
  | 'slave-up'
  | 'grace-begun'
  | 'grace-ended'
  | 'lock-not-reclaimed'
  | 'server-silent' // NFS: server not responding
  | 'server-answers' // NFS: the server responds again
  | 'session-silent' // iSCSI: ping timeout
  | 'session-lost'
  | 'session-recovered'
  | 'session-given-up' // iSCSI: the recovery of the session timed out
  // a virtual machine that the cluster moves
  | 'vm-started'
  | 'vm-up' // its kernel has booted
  | 'vm-journal-replayed'
  | 'vm-checked' // fsck has finished
  | 'vm-serving'
  | 'vm-stopping'
  | 'vm-stopped';
