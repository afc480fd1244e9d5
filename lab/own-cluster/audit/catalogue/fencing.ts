import type { Entry } from './entry.ts';

export const fencingFindings = {
  'no-fencing': {
    finds: 'fencing is off or is skipped, or a server has no device that can switch it off',
    reason:
      'When the servers lose contact and neither is fenced, both become active. With DRBD, the writes to ' +
      'one of them are lost; on a shared disk, they can destroy the data. If fencing is on, but no device ' +
      'can fence the failed server, nothing takes over.',
    remedy:
      'Give each server a fence device that works even if the server hangs, such as IPMI, and configure ' +
      'it with the exact node name. Only then switch fencing on: without a device, Pacemaker starts no ' +
      'resource. With heartbeat, add stonith_host for each server. keepalived cannot fence; use ' +
      'Pacemaker, or accept the risk.',
    exceptions:
      "It is only a warning if lab has found no storage, or if DRBD's quorum protects the data; both " +
      'servers can still hold the address. If two devices have the same address only because you replaced ' +
      'the real ones in these files, ignore that warning.',
    examples: [
      {
        given: 'Each server has a fence device that works.',
        file: 'crm.txt',
        wrong: ['property stonith-enabled=false'],
        right: ['property stonith-enabled=true'],
      },
    ],
    scenario: 'split-brain',
    source: 'Pacemaker Explained, "Fencing"; ha.cf(5)',
  },
  'fence-delay-eats-timeout': {
    finds: 'a fencing delay uses up the whole fencing timeout',
    reason:
      "A device's delay, SBD's msgwait and priority-fencing-delay count towards the timeout. Fencing then " +
      'times out before it is done, and nothing takes over.',
    remedy:
      'Make the timeout longer than the delay plus the time that the device needs. That is ' +
      'stonith-timeout, unless the device has its own, such as pcmk_reboot_timeout.',
    exceptions:
      'Pacemaker 2.1.6 and newer extend the timeout by priority-fencing-delay, so that delay cannot use it up.',
    examples: [
      {
        given: 'The servers are fenced by fence_sbd, and msgwait in the header of its disk is 40 s.',
        file: 'crm.txt',
        wrong: ['property stonith-timeout=30s'],
        right: ['property stonith-timeout=100s'],
      },
    ],
    scenario: 'hard-halt',
    source: 'ClusterLabs/pacemaker, pull request 3082',
  },
  'fence-race': {
    finds: 'two servers can fence each other, because neither has a head start longer than the device needs',
    reason:
      'When the servers lose contact, each fences the other, and both can be switched off at once. A ' +
      'device usually needs 3 s or more to cut the power, so a shorter head start does not decide the ' +
      'race. Nor does pcmk_delay_max alone, because two random delays can be nearly the same.',
    remedy:
      'Set pcmk_delay_base on one device only; the server whose fencing is delayed survives. Or use ' +
      'priority-fencing-delay, and give a resource a priority. The delay must be well above the time that ' +
      'your device needs. heartbeat has no such delay; use several links on separate hardware.',
    exceptions:
      'There is no race if only one server keeps quorum, as with a quorum device, unless Pacemaker ' +
      'ignores quorum. Nor is there one with disk reservations, such as those of fence_scsi.',
    examples: [
      {
        given: 'Corosync has two_node: 1, and the device for nfs2 has no delay. nfs1 should survive.',
        file: 'crm.txt',
        wrong: [
          'primitive power-nfs1 stonith:fence_ipmilan \\',
          '    params ip=203.0.113.11 username=fence password_script=/root/ipmi-password \\',
          '    pcmk_host_list=nfs1 op monitor interval=60s',
        ],
        right: [
          'primitive power-nfs1 stonith:fence_ipmilan \\',
          '    params ip=203.0.113.11 username=fence password_script=/root/ipmi-password \\',
          '    pcmk_host_list=nfs1 pcmk_delay_base=9s op monitor interval=60s',
        ],
      },
    ],
    scenario: 'fencing-race',
    source: 'pacemaker-fenced(7), pcmk_delay_base',
  },
  'watchdog-without-sbd': {
    finds: 'Pacemaker relies on a watchdog, but SBD is missing or Pacemaker does not wait long enough for it',
    reason:
      'With stonith-watchdog-timeout, Pacemaker shuts down on every server on which SBD does not run. If ' +
      'that timeout is shorter than SBD_WATCHDOG_TIMEOUT, Pacemaker either shuts down, or can take over ' +
      'before the watchdog has reset a lost server.',
    remedy:
      'Make stonith-watchdog-timeout twice as long as SBD_WATCHDOG_TIMEOUT. If SBD does not run, enable ' +
      'sbd.service on all servers, or remove the property and use a fence device.',
    examples: [
      {
        given: 'SBD_WATCHDOG_TIMEOUT is 35.',
        file: 'crm.txt',
        wrong: ['property stonith-watchdog-timeout=10'],
        right: ['property stonith-watchdog-timeout=70'],
      },
    ],
    source: 'Pacemaker Explained, stonith-watchdog-timeout',
  },
  'sbd-without-majority': {
    finds: 'SBD on two servers, with neither a disk nor a quorum device',
    reason:
      'SBD without a disk depends on a majority, and one of two servers has none. When one server fails, ' +
      'the survivor resets itself too.',
    remedy:
      'Add a quorum device or a shared disk. If the servers have other fence devices, you can do without ' +
      'SBD. With a quorum device, remove two_node, and see the finding watchdog-before-vote.',
    examples: [
      {
        given:
          'These lines are in the section quorum. corosync-qnetd runs on 192.0.2.20, and SBD_WATCHDOG_TIMEOUT ' +
          'is 35.',
        file: 'corosync.conf',
        wrong: ['two_node: 1'],
        right: [
          'device {',
          '    model: net',
          '    votes: 1',
          '    net {',
          '        host: 192.0.2.20',
          '        algorithm: ffsplit',
          '    }',
          '}',
        ],
      },
    ],
    scenario: 'hard-halt',
    source: 'sbd(8)',
  },
  'watchdog-before-vote': {
    finds: 'the SBD watchdog can fire before the quorum device has voted',
    reason:
      'The quorum device may take as long as its sync_timeout to vote. When one server fails, the ' +
      'survivor can reset itself before it gets the vote. Newer releases of SBD refuse to start instead.',
    remedy:
      'Make SBD_WATCHDOG_TIMEOUT longer than sync_timeout, and stonith-watchdog-timeout twice as long as that.',
    exceptions:
      "If SBD's configuration file is not among the files, lab assumes the default timeout, and only warns.",
    examples: [
      {
        given: 'sync_timeout has its default of 30 s, and stonith-watchdog-timeout is 70.',
        file: 'etc/default/sbd',
        wrong: ['SBD_WATCHDOG_TIMEOUT=5'],
        right: ['SBD_WATCHDOG_TIMEOUT=35'],
      },
    ],
    source: 'ClusterLabs/sbd, pull request 76',
  },
  'sbd-needs-disk': {
    finds:
      "the quorum device's sync_timeout exceeds the watchdog timeout, so SBD cannot fall back on quorum " +
      'if its disk is lost',
    reason:
      'The watchdog can fire before the quorum device has voted, so SBD cannot rely on quorum. Every ' +
      'server resets itself if it loses the disk.',
    remedy: 'Make sync_timeout shorter than the watchdog timeout on the disk.',
    exceptions:
      "Without the output of 'sbd -d <disk> dump' among the files, lab may not know the timeout on your " +
      'disk, and assumes the default.',
    examples: [
      {
        given:
          "This line is in the section device. The watchdog timeout in the header of SBD's disk is 20 s.",
        file: 'corosync.conf',
        wrong: ['sync_timeout: 30000'],
        right: ['sync_timeout: 15000'],
      },
    ],
    source: 'ClusterLabs/sbd, sbd-cluster.c',
  },
} satisfies Record<string, Entry>;
