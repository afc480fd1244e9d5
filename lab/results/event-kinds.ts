/**
 * The kinds of event in a run. Monitors, faults and lab itself emit them; phases, checks and reports look for them.
 * Records from other versions of lab and from users' own stacks may contain additional kinds.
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
  | 'broken'
  | 'not-recovered'
  | 'never-at-rest' // the cluster kept changing after the scenario
  | 'moved-unmeasured' // the service moved after the writers had stopped
  | 'whole-again' // a health check that failed at the end of the scenario passed soon after
  | 'replica-not-read' // the writes could not be read back from a replica or a client
  | 'replicas-not-compared'
  | 'monitor-ended'
  // faults
  | 'fault-delayed'
  | 'fault-injected'
  | 'fault-proven'
  | 'fault-struck' // a repeating fault was injected again
  | 'fault-lifted' // the fault has ended; node and cluster may still have to recover
  | 'fault-healed'
  | 'node-lost'
  // writers and locks, as the clients see them
  | 'schedule-kept' // the writers were on schedule before the fault
  | 'schedule-missed'
  | 'schedule-not-made-up' // a client writes again, but too slowly to catch up
  | 'writer-returned'
  | 'writes-fail'
  | 'write-hangs' // a write had not returned when the run ended
  | 'client-tries' // all attempts of a client during a stall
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
  | 'first-reply'
  // fencing
  | 'fence-asked'
  | 'fence-failed'
  | 'fenced'
  | 'fence-confirmed' // what the manager believes; only `fenced` and `reset-itself` prove that a server has stopped
  | 'powered-on'
  // cluster managers
  | 'peer-late'
  | 'peer-dead'
  | 'peer-active'
  | 'token-lost'
  | 'quorum-lost'
  | 'quorum-acquired'
  | 'became-master'
  | 'became-backup'
  | 'link-dead'
  | 'link-up'
  | 'standby-requested'
  | 'shutdown-begun'
  | 'manager-restarting'
  | 'manager-started'
  | 'takeover-begun'
  | 'takeover-complete'
  | 'takeover-failed'
  | 'release-begun'
  | 'resource-starting'
  | 'resource-started'
  | 'resource-stopping'
  | 'resource-stopped'
  | 'resource-failed'
  | 'serving'
  | 'alert-delivered'
  // replication
  | 'promoted'
  | 'demoted'
  | 'replication-connected'
  | 'replication-lost'
  | 'replication-silent'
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
  | 'slave-down'
  | 'slave-up'
  | 'grace-begun'
  | 'grace-ended'
  | 'lock-not-reclaimed'
  | 'server-silent' // NFS: server not responding
  | 'server-answers'
  | 'session-silent' // iSCSI: ping timeout
  | 'session-lost'
  | 'session-recovered'
  | 'session-given-up'
  // a virtual machine that the cluster moves
  | 'vm-started'
  | 'vm-up'
  | 'vm-journal-replayed'
  | 'vm-checked'
  | 'vm-serving'
  | 'vm-stopping'
  | 'vm-stopped';
