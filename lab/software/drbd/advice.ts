import type { Advice } from '../../results/advice.ts';

export const smallerKoCount: Advice = {
  change: 'With a smaller ko-count, DRBD drops such a peer sooner, and runs without a replica.',
};

export const quickerDrbd: Advice = {
  change: "smaller values of DRBD's ping-int, timeout and ko-count",
  reason: 'writes wait for these timers when the standby is cut off, or hangs',
  risk: "a standby that is only slow is dropped, and the data then has no second copy; a twin's disks are empty, so it cannot show how slow yours get",
  source: 'drbd.conf(5)',
};

export const diskTimeout: Advice = { change: 'Without disk-timeout, DRBD waits for its own disk for ever.' };

export const workingFenceHandler: Advice = {
  change:
    'With a fencing policy, DRBD needs a fence-peer handler that confirms that the peer is outdated or off. Without a policy, it may take over with old data.',
};

export const unfenceHandler: Advice = {
  change:
    'The constraint has stayed after the resync. The handler unfence-peer must run crm-unfence-peer.sh.',
};
