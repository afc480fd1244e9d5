/**
 * The scenarios that inject a fault, for each fault whose name is not that of a scenario. A test compares this
 * with their steps.
 */
export const scenariosByFault: ReadonlyMap<string, readonly string[]> = new Map(
  Object.entries({
    halt: ['hard-halt', 'fence-device-fails'],
    'power-off': [
      'power-cut',
      'standby-loss',
      'both-servers-down',
      'degraded-boot',
      'stale-standby',
      'client-reboot',
      'replaced-machine',
      'cut-while-booting',
      'quorum-device-loss',
      'mixed-versions',
    ],
    freeze: ['freeze-and-thaw'],
    pause: ['short-pause'],
    'link-cut': ['service-cable-cut', 'link-flap'],
    flap: ['flapping-link'],
    partition: [
      'cluster-link-cut',
      'fencing-race',
      'split-brain',
      'one-way-cut',
      'cut-while-booting',
      'one-link-cut',
      'minority-cut',
    ],
    delay: ['slow-replication'],
    loss: ['lossy-replication'],
    'port-cut': ['replication-cut', 'resync-under-load', 'stale-standby'],
    'stop-service': ['graceful-stop', 'rejoin'],
    'kill-daemon': [
      'hang-corosync',
      'hang-heartbeat',
      'kill-apache',
      'kill-corosync',
      'kill-heartbeat',
      'kill-mountd',
      'kill-pacemakerd',
      'kill-tgtd',
    ],
    'fence-device': ['fence-device-fails'],
  }),
);
