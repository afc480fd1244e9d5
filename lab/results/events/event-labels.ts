/** The labels of notable log lines. The `log.ts` of each program in lab/software/ has their patterns. */
export type LogLabel =
  // Pacemaker
  | 'monitor-failed'
  | 'monitor-result'
  | 'probe-failed'
  | 'operation-timed-out'
  | 'barred'
  | 'fatal-failure'
  | 'decided'
  | 'attribute-changed'
  | 'unmanaged'
  | 'joins-in-standby'
  | 'transition-failed'
  | 'no-dc-found'
  | 'failure-expired'
  | 'to-be-fenced'
  | 'fence-requested'
  | 'fence-delayed'
  | 'watchdog-awaited'
  | 'fence-refused'
  | 'fencing-given-up'
  | 'heard-of-own-fencing'
  | 'incompatible-with-dc'
  // Corosync
  | 'waits-for-all'
  | 'not-scheduled'
  // heartbeat
  | 'script-failed'
  | 'script-succeeded'
  | 'resource-group'
  // keepalived
  | 'check-failed'
  | 'fault-state'
  | 'startup-delayed'
  | 'master-silent'
  | 'master-resigned'
  | 'master-to-be'
  // several cluster managers
  | 'manager-begun'
  | 'message-rejected'
  // DRBD
  | 'promotion-refused'
  | 'fence-handler-broken'
  | 'request-timed-out'
  | 'split-brain-solved'
  | 'split-brain'
  | 'handler-hung'
  | 'handler-called'
  | 'handler-ended'
  | 'constraint-placed'
  | 'constraint-removed'
  | 'writes-suspended'
  // drbd-reactor
  | 'may-promote'
  | 'services-starting'
  | 'services-stopping'
  // systemd
  | 'unit-stopped'
  // file systems
  | 'fs-stopped'
  | 'fs-errors';

/**
 * The values of `shows` that `lab` itself sets. A line is `unrelated` if
 * it is about another service, or repeats a failure from before the run.
 */
type OwnLabel = 'rest' | 'step-skipped' | 'event-missed' | 'ended-by-cluster' | 'as-found' | 'unrelated';
/** A value of an event's `shows` field: a label that is more specific than the event's `kind`. */
export type EventLabel = LogLabel | OwnLabel;
