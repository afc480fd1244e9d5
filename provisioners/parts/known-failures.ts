import type { BuiltInFailure } from '../../lab/results/nights/known-failure.ts';

const longStall = 'stall-within-budget';
const twoActive = 'never-two-active';
const notRedundant = 'redundancy-restored';
const failedWrites = 'no-failed-operation';
const lostLocks = 'locks-kept';
const wrongServer = 'service-on-expected-node';
const notAtRest = 'came-to-rest';

/**
 * Both servers become active, and DRBD refuses to reconnect afterwards. It depends on the timing whether a stall
 * exceeds its limit, whether a lock is lost, and which server keeps the service.
 */
const splitBrain = [twoActive, notRedundant, longStall, wrongServer];
const nfsSplitBrain = [...splitBrain, lostLocks];

/** A standby with old data takes over, and DRBD refuses to reconnect, so the service cannot move back. */
const staleTakeover = [notRedundant, wrongServer];

const stalls: BuiltInFailure = { checks: [longStall] };
/** The length of the stall depends on which packets are lost. */
const stallsByChance: BuiltInFailure = { checks: [longStall], byChance: true };
const turnsReadOnly: BuiltInFailure = { checks: [failedWrites], errors: ['EIO', 'EROFS'] };
/** heartbeat falls silent, but its resources keep running while its peer takes over. */
const silentHeartbeat: BuiltInFailure = { checks: [twoActive, longStall] };

/** The soft mount of pacemaker-centos7 returns EIO in any long stall. */
const softMount: BuiltInFailure = { checks: [failedWrites], errors: ['EIO'] };

/**
 * Returns the failure of pacemaker-centos7 when its service starts again, with further checks. Besides the soft
 * mount, its address starts before its export (EACCES), and it lacks `nfs_ip`.
 */
function centosRestart(...checks: string[]): BuiltInFailure {
  return { checks: [failedWrites, lostLocks, ...checks], errors: ['EACCES', 'EIO'] };
}
const centosSplitBrain = centosRestart(...splitBrain);

/**
 * The known failures of the built-in stacks with their default settings, by stack and scenario. They do not
 * make a night red, but any other failed check does.
 *
 * List only harm that runs have shown for the same cause. test/unit/provisioners/known-failures.test.ts
 * compares the list with docs/reference/results.md, and with the checks that real runs have failed.
 */
export const knownFailures: Readonly<Record<string, Readonly<Record<string, BuiltInFailure>>>> = {
  'pacemaker-nfs': {
    'lossy-replication': stallsByChance,
    'both-disks-fail': turnsReadOnly,
    'busy-mount': stalls,
    'disk-hang': stalls,
    'standby-disk-stall': stalls,
    'large-frames': stalls,
  },
  'heartbeat-sarge': {
    'service-cable-cut': { lostWrites: 180, checks: nfsSplitBrain },
    'cluster-link-cut': { lostWrites: 287, checks: nfsSplitBrain },
    'split-brain': { lostWrites: 311, checks: [lostLocks] },
    'one-way-cut': { lostWrites: 269, checks: nfsSplitBrain },
    'freeze-and-thaw': { lostWrites: 164, checks: nfsSplitBrain },
    'kill-heartbeat': silentHeartbeat,
    'hang-heartbeat': silentHeartbeat,
    'stale-standby': { lostWrites: 797, checks: staleTakeover },
    'interface-down': { lostWrites: 185, checks: nfsSplitBrain },
    'cut-while-booting': { lostWrites: 1169, checks: nfsSplitBrain },
    'both-disks-fail': turnsReadOnly,
    'busy-mount': stalls,
    'standby-disk-stall': stalls,
    'large-frames': stalls,
  },
  'pacemaker-centos7': {
    'hard-halt': centosRestart(),
    'power-cut': centosRestart(),
    'graceful-stop': centosRestart(),
    reboot: centosRestart(),
    'planned-switchover': centosRestart(),
    'standby-loss': softMount,
    'service-cable-cut': { lostWrites: 158, ...centosSplitBrain },
    'replication-cut': softMount,
    'resync-under-load': softMount,
    'cluster-link-cut': { lostWrites: 226, ...centosSplitBrain },
    'split-brain': { lostWrites: 290, ...centosRestart() },
    'one-way-cut': { lostWrites: 114, ...centosSplitBrain },
    'freeze-and-thaw': { lostWrites: 141, ...centosSplitBrain },
    'disk-stall': softMount,
    'both-servers-down': centosRestart(),
    'degraded-boot': centosRestart(),
    'stale-standby': { lostWrites: 154, ...centosRestart(...staleTakeover) },
    'replaced-machine': centosRestart(),
    'interface-down': centosRestart(longStall, twoActive, notAtRest),
    'cut-while-booting': { lostWrites: 310, ...centosSplitBrain },
    'both-disks-fail': centosRestart(),
    'busy-mount': centosRestart(longStall),
    'standby-disk-stall': centosRestart(longStall),
    'large-frames': centosRestart(longStall),
    'rolling-reboot': centosRestart(longStall),
  },
  'heartbeat-etch-apache': {
    'service-cable-cut': stalls,
    'lossy-replication': stallsByChance,
    'cluster-link-cut': { lostWrites: 666, checks: splitBrain },
    'split-brain': { lostWrites: 236 },
    'one-way-cut': { lostWrites: 706, checks: splitBrain },
    'freeze-and-thaw': { lostWrites: 76, checks: splitBrain },
    'kill-heartbeat': silentHeartbeat,
    'hang-heartbeat': silentHeartbeat,
    'stale-standby': { lostWrites: 102, checks: staleTakeover },
    'interface-down': stalls,
    'cut-while-booting': { lostWrites: 2068, checks: splitBrain },
    'busy-mount': stalls,
    'standby-disk-stall': stalls,
    'large-frames': stalls,
  },
  'heartbeat-etch-iscsi': {
    'service-cable-cut': { lostWrites: 818, checks: splitBrain },
    'lossy-replication': stallsByChance,
    'cluster-link-cut': { lostWrites: 707, checks: splitBrain },
    'split-brain': { lostWrites: 1201 },
    'one-way-cut': { lostWrites: 496, checks: splitBrain },
    'freeze-and-thaw': { lostWrites: 652, checks: splitBrain },
    'kill-heartbeat': silentHeartbeat,
    'hang-heartbeat': silentHeartbeat,
    'kill-tgtd': stalls,
    'stale-standby': { lostWrites: 1858, checks: staleTakeover },
    'interface-down': { lostWrites: 330, checks: splitBrain },
    'cut-while-booting': { lostWrites: 2290, checks: splitBrain },
    'both-disks-fail': { checks: [failedWrites], errors: ['ENODATA'] },
    'busy-mount': { checks: [longStall, failedWrites], errors: ['EIO'] },
    'standby-disk-stall': stalls,
    'large-frames': stalls,
  },
  'heartbeat-lenny-vm': {
    'service-cable-cut': stalls,
    'lossy-replication': stallsByChance,
    'cluster-link-cut': { lostWrites: 304, checks: splitBrain },
    'split-brain': { lostWrites: 180 },
    'one-way-cut': { lostWrites: 316, checks: splitBrain },
    'freeze-and-thaw': { lostWrites: 60, checks: splitBrain },
    'stale-standby': { lostWrites: 292, checks: staleTakeover },
    'interface-down': stalls,
    'cut-while-booting': { lostWrites: 1030, checks: splitBrain },
    'busy-mount': stalls,
    'standby-disk-stall': stalls,
    'slow-disk': stalls,
    'large-frames': stalls,
  },
};
