import type { BuiltInFailure } from '../../lab/results/nights/known-failure.ts';

const longStall = 'stall-within-budget';
const twoActive = 'never-two-active';
const notRedundant = 'redundancy-restored';
const failedWrites = 'no-failed-operation';
const lostLocks = 'locks-kept';

/** Both servers become active, and DRBD refuses to reconnect afterwards. */
const splitBrain = [twoActive, notRedundant];
const splitBrainWithStall = [...splitBrain, longStall];

const stalls: BuiltInFailure = { checks: [longStall] };
const stallsByChance: BuiltInFailure = { checks: [longStall], byChance: true };
const turnsReadOnly: BuiltInFailure = { checks: [failedWrites], errors: ['EIO', 'EROFS'] };

/**
 * The soft mount of pacemaker-centos7 returns EIO, its address starts before its export (EACCES), and it
 * lacks `nfs_ip`.
 */
const centosErrors = ['EACCES', 'EIO'];
const centosTakeover: BuiltInFailure = { checks: [failedWrites, lostLocks], errors: centosErrors };

/**
 * The known failures of the built-in stacks with their default settings, by stack and scenario. They do not
 * make a night red.
 *
 * List only harm that a stored record or docs/results.md shows. test/unit/provisioners/known-failures.test.ts
 * compares the list with both, and names the failing cells whose harm neither shows.
 */
export const knownFailures: Readonly<Record<string, Readonly<Record<string, BuiltInFailure>>>> = {
  'pacemaker-nfs': {
    'lossy-replication': stallsByChance,
    'both-disks-fail': turnsReadOnly,
    'busy-mount': stalls,
    'standby-disk-stall': stalls,
    'large-frames': stalls,
  },
  'heartbeat-sarge': {
    'service-cable-cut': { lostWrites: 175 },
    'cluster-link-cut': { lostWrites: 287, checks: splitBrainWithStall },
    'split-brain': { lostWrites: 311, checks: [lostLocks] },
    'one-way-cut': { lostWrites: 269, checks: splitBrainWithStall },
    'freeze-and-thaw': { lostWrites: 164, checks: splitBrain },
    'kill-heartbeat': { checks: [twoActive, longStall] },
    'hang-heartbeat': stalls,
    'stale-standby': { lostWrites: 797, checks: [notRedundant] },
    'interface-down': { lostWrites: 177, checks: splitBrainWithStall },
    'cut-while-booting': { lostWrites: 1169 },
    'both-disks-fail': turnsReadOnly,
    'busy-mount': stalls,
    'standby-disk-stall': stalls,
    'large-frames': stalls,
  },
  'pacemaker-centos7': {
    'hard-halt': centosTakeover,
    'power-cut': centosTakeover,
    'graceful-stop': centosTakeover,
    reboot: centosTakeover,
    'planned-switchover': centosTakeover,
    'service-cable-cut': {
      lostWrites: 158,
      checks: [...splitBrainWithStall, failedWrites, lostLocks],
      errors: centosErrors,
    },
    'cluster-link-cut': { lostWrites: 226, checks: splitBrain },
    'split-brain': { lostWrites: 290 },
    'one-way-cut': { lostWrites: 114, checks: splitBrain },
    'freeze-and-thaw': { lostWrites: 141, checks: splitBrain },
    'stale-standby': { lostWrites: 154 },
    'replaced-machine': centosTakeover,
    'interface-down': stalls,
    'cut-while-booting': { lostWrites: 310 },
    'busy-mount': stalls,
    'standby-disk-stall': stalls,
    'large-frames': { checks: [longStall, failedWrites, lostLocks], errors: centosErrors },
    'rolling-reboot': centosTakeover,
  },
  'heartbeat-etch-apache': {
    'service-cable-cut': stalls,
    'lossy-replication': stallsByChance,
    'cluster-link-cut': { lostWrites: 666, checks: splitBrain },
    'split-brain': { lostWrites: 236 },
    'one-way-cut': { lostWrites: 706, checks: splitBrain },
    'freeze-and-thaw': { lostWrites: 59, checks: splitBrain },
    'kill-heartbeat': { checks: [twoActive] },
    'stale-standby': { lostWrites: 102 },
    'interface-down': stalls,
    'cut-while-booting': { lostWrites: 2068 },
    'busy-mount': stalls,
    'standby-disk-stall': stalls,
    'large-frames': stalls,
  },
  'heartbeat-etch-iscsi': {
    'service-cable-cut': { lostWrites: 818 },
    'cluster-link-cut': { lostWrites: 707, checks: splitBrainWithStall },
    'split-brain': { lostWrites: 1201 },
    'one-way-cut': { lostWrites: 496, checks: splitBrain },
    'freeze-and-thaw': { lostWrites: 652, checks: splitBrain },
    'kill-tgtd': stalls,
    'stale-standby': { lostWrites: 1828 },
    'interface-down': { lostWrites: 380 },
    'cut-while-booting': { lostWrites: 3315 },
    'busy-mount': stalls,
    'standby-disk-stall': stalls,
    'large-frames': stalls,
  },
  'heartbeat-lenny-vm': {
    'service-cable-cut': stalls,
    'cluster-link-cut': { lostWrites: 304, checks: splitBrain },
    'split-brain': { lostWrites: 180 },
    'one-way-cut': { lostWrites: 316, checks: splitBrain },
    'freeze-and-thaw': { lostWrites: 60, checks: splitBrain },
    'stale-standby': { lostWrites: 292 },
    'interface-down': stalls,
    'cut-while-booting': { lostWrites: 1030 },
    'busy-mount': stalls,
    'standby-disk-stall': stalls,
    'slow-disk': stalls,
    'large-frames': stalls,
  },
};
