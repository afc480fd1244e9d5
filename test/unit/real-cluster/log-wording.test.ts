import { expect } from 'chai';
import type { TimelineEvent } from '../../../lab/results/events/timeline.ts';
import { parseDrbd9Event } from '../../../lab/software/drbd/log.ts';
import { exitReasonOf } from '../../../lab/software/pacemaker/log.ts';
import { reportsTrouble } from '../../../lab/software/trouble.ts';
import { readJournals, serversWith } from '../../fakes/real-servers.ts';

/** The kind or label of an event, and then its fields. */
function inWords(event: TimelineEvent): string {
  const { kind, shows, node, subject, resource, server, action, value, timedOut, ms } = event;
  const fields = {
    on: node === 's2' ? undefined : node,
    subject,
    resource,
    server,
    action,
    value,
    timedOut,
    ms,
  };
  const set = Object.entries(fields).flatMap(([name, its]) => (its === undefined ? [] : `${name}=${its}`));
  return [kind === 'log' ? undefined : kind, shows, ...set].filter(Boolean).join(' ');
}

/** Each row is a line that s2 logs, then ` => ` and what lab makes of it; `-` is nothing. */
function describeWording(title: string, facts: string[], table: string): void {
  describe(`the wording of ${title}`, () => {
    for (const row of table.trim().split(/\n\s*/)) {
      const [line = '', expected] = row.split(' => ');
      it(row, () => {
        const { events, logs } = readJournals(serversWith(...facts), [[1, 's2', line]]);
        expect([...events, ...logs].map(inWords).filter(Boolean).join('; ') || '-').to.equal(expected);
      });
    }
  });
}

describeWording(
  'Pacemaker about members and fencing',
  ['manager pacemaker'],
  `crmd: notice: crm_update_peer_state: pcmk_quorum_notification: Node s1[1] - state is now lost (was member) => peer-dead subject=s1
  crmd: notice: crm_update_peer_state: Node S1[1] - state is now member (was lost) => peer-active subject=s1
  crmd: info: do_dc_join: Node s1[1] - expected state is now member (was down) => -
  crmd: notice: Node s1 state is now lost => peer-dead subject=s1
  pacemaker-controld: notice: Node s1 state is now lost => peer-dead subject=s1
  attrd: notice: Node s1 state is now lost => -
  cib: notice: Node s1 state is now lost => -
  stonith-ng: notice: Node s1 state is now lost => -
  crmd: warning: Quorum lost => quorum-lost
  crmd: notice: Quorum acquired => quorum-acquired
  crmd: notice: pcmk_quorum_notification: Membership 88: quorum lost (1) => quorum-lost
  crmd: notice: pcmk_quorum_notification: Membership 92: quorum acquired (2) => quorum-acquired
  pengine: warning: Node s1 will be fenced because the node is no longer part of the cluster => to-be-fenced server=s1
  pengine: warning: Cluster node s1 will be fenced: peer is no longer part of the cluster => to-be-fenced server=s1
  crmd: notice: te_fence_node: Executing reboot fencing operation (31) on s1 (timeout=60000) => fence-requested server=s1
  crmd: notice: Requesting fencing (reboot) of node s1 => fence-requested server=s1
  pacemaker-controld: notice: Requesting fencing (off) targeting node s1 => fence-requested server=s1
  stonith-ng: notice: Delaying reboot on ipmi for 4000ms (timeout=60s) => fence-delayed resource=ipmi
  pacemaker-fenced: notice: Delaying 'reboot' action targeting s1 on ipmi for 4000ms (timeout=60s, base=0ms, max=9000ms) => fence-delayed resource=ipmi server=s1
  stonith-ng: notice: Delaying 'off' action targeting s1 on ipmi for 4s (timeout=60s, requested_delay=0s) => fence-delayed resource=ipmi server=s1
  pacemaker-fenced: notice: Delaying 'reboot' action targeting s1 using ipmi for 4s => fence-delayed resource=ipmi server=s1
  stonith-ng: notice: Waiting 10s for s1 to self-fence (reboot) for crmd.9.ab12cd34 ((nil)) => watchdog-awaited server=s1 value=10s
  pacemaker-fenced: notice: Waiting 1m30s for s1 to self-fence (off) for client pacemaker-controld.9 => watchdog-awaited server=s1 value=1m30s
  stonith-ng: notice: Operation reboot of s1 by s2 for crmd.9@s2.ab12cd34: OK => -
  stonith-ng: error: Operation reboot of s1 by <no-one> for crmd.9@s2.ab12cd34: No such device => fence-refused server=s1
  stonith-ng: notice: Operation 'reboot' targeting s1 on s2 for crmd.9@s2.ab12cd34: OK => -
  stonith-ng: error: Operation 'off' targeting s1 on s2 for crmd.9@s2.ab12cd34: No route to host => fence-refused server=s1
  pacemaker-fenced: notice: Operation 'reboot' targeting s1 by s2 for pacemaker-controld.9@s2: OK (complete) => -
  stonith-ng: notice: Operation 'reboot' [77] (call 2 from crmd.9) for host 's1' with device 'ipmi' returned: 0 (OK) => -
  stonith-ng: error: Operation 'reboot' [77] (call 2 from crmd.9) for host 's1' with device 'ipmi' returned: -201 (Generic Pacemaker error) => fence-refused server=s1
  pacemaker-fenced: notice: Operation 'reboot' [77] targeting s1 using ipmi returned 0 => -
  pacemaker-fenced: error: Operation 'reboot' [77] targeting s1 using ipmi returned 1 => fence-refused server=s1
  crmd: notice: Peer s1 was terminated (reboot) by s2 for s2: OK (ref=ab12) by client crmd.9 => fence-confirmed subject=s1
  crmd: notice: Peer s1 was not terminated (reboot) by <anyone> for s2: Timer expired (ref=ab12) by client crmd.9 => fence-failed subject=s1 timedOut=true
  pacemaker-controld: notice: Peer s1 was terminated (reboot) by s2 on behalf of pacemaker-controld.9: OK => fence-confirmed subject=s1
  crmd: notice: Too many failures to fence s1 (11), giving up => fencing-given-up server=s1
  sbd: emerg: do_exit: Rebooting system: reboot => reset-itself subject=s2
  sbd: emerg: do_exit: Rebooting system: off => halted-itself subject=s2
  sbd: notice: notify_parent: Quorum lost: Ignore => -`,
);

describeWording(
  'Pacemaker about operations',
  ['manager pacemaker'],
  `crmd: notice: te_rsc_command: Initiating action 7: start my_fs_start_0 on s2 (local) => resource-starting subject=my_fs action=start
  crmd: notice: te_rsc_command: Initiating action 7: demote disk:1_demote_0 on s1 => resource-stopping on=s1 subject=disk action=demote
  crmd: notice: Initiating promote operation disk_promote_0 locally on s2 => resource-starting subject=disk action=promote
  crmd: notice: Initiating stop operation web_stop_0 on s1 => resource-stopping on=s1 subject=web action=stop
  crmd: notice: Initiating stop operation web_stop_0 on s3 => -
  crmd: notice: Initiating notify operation disk_pre_notify_start_0 on s1 => -
  crmd: notice: te_rsc_command: Initiating action 9: notify disk_post_notify_promote_0 on s1 => -
  crmd: notice: Initiating monitor operation web_monitor_10000 on s1 => -
  pacemaker-controld: notice: Requesting local execution of start operation for web on s2 => resource-starting subject=web action=start
  crmd: notice: process_lrm_event: Operation my_fs_start_0: ok (node=s2, call=9, rc=0, cib-update=4, confirmed=true) => resource-started subject=my_fs action=start
  crmd: notice: Operation disk_demote_0: ok (node=s2, call=9, rc=0, cib-update=4, confirmed=true) => resource-stopped subject=disk action=demote
  crmd: notice: Operation web_start_0: unknown error (node=s2, call=9, rc=1, cib-update=4, confirmed=true) => resource-failed subject=web action=start
  crmd: error: Operation web_stop_0: Timed Out (node=s2, call=9, timeout=20000ms) => resource-failed subject=web action=stop timedOut=true ms=20000
  crmd: error: Operation web_start_0 (node=s2, call=9, status=4, cib-update=4, confirmed=true) Error => resource-failed subject=web action=start
  crmd: notice: Result of start operation for web on s2: 0 (ok) => resource-started subject=web action=start
  crmd: notice: Result of stop operation for web on s2: 0 (ok) => resource-stopped subject=web action=stop
  pacemaker-controld: notice: Result of start operation for web on s2: ok => resource-started subject=web action=start
  pacemaker-controld: notice: Result of start operation for web on s2: OK => resource-started subject=web action=start
  crmd: notice: Result of start operation for web on s2: 1 (unknown error) => resource-failed subject=web action=start
  crmd: notice: Result of start operation for web on s2: 5 (not installed) => resource-failed subject=web action=start
  pacemaker-controld: notice: Result of start operation for web on s2: error => resource-failed subject=web action=start
  pacemaker-controld: notice: Result of start operation for web on s2: Error occurred => resource-failed subject=web action=start
  crmd: error: Result of start operation for web on s2: Timed Out => resource-failed subject=web action=start timedOut=true
  pacemaker-controld: error: Result of stop operation for web on s2: Timed Out after 20s (Resource agent did not complete within 20s) => resource-failed subject=web action=stop timedOut=true ms=20000
  lrmd: warning: web_start_0:812 - timed out after 20000ms => operation-timed-out resource=web timedOut=true ms=20000
  pacemaker-execd: warning: web_monitor_10000[812] timed out after 5000ms => operation-timed-out resource=web timedOut=true ms=5000
  pacemaker-controld: notice: Result of monitor operation for web on s2: 0 (ok) => -
  pacemaker-controld: notice: Result of monitor operation for disk on s2: 8 (master) => -
  pacemaker-controld: notice: Result of monitor operation for disk on s2: Promoted => -
  pacemaker-controld: notice: Result of monitor operation for web on s2: 190 (OCF_DEGRADED) => -
  pacemaker-controld: notice: Result of monitor operation for web on s2: 7 (not running) => monitor-result resource=web server=s2
  pacemaker-controld: notice: Result of monitor operation for disk on s2: 9 (master (failed)) => monitor-result resource=disk server=s2
  crmd: notice: Operation web_monitor_10000: ok (node=s2, call=9, rc=0, cib-update=4, confirmed=false) => -
  crmd: error: Operation web_monitor_10000: Timed Out (node=s2, call=9, timeout=5000ms) => monitor-result resource=web server=s2 timedOut=true ms=5000
  crmd: notice: Operation web_monitor_0: not running (node=s2, call=9, rc=7, cib-update=4, confirmed=true) => -
  crmd: notice: Operation web_monitor_0: not installed (node=s2, call=9, rc=5, cib-update=4, confirmed=true) => probe-failed resource=web
  crmd: notice: Result of probe operation for web on s2: 6 (not configured) => probe-failed resource=web`,
);

const recorded =
  'pacemaker-schedulerd: warning: Unexpected result (not running) was recorded for monitor of web on s1 at';

describeWording(
  "Pacemaker's scheduler, two hours ahead of UTC, from 14:00 on 3 March 2031",
  ['manager pacemaker', 'zone +0200'],
  `pengine: warning: Processing failed op monitor for web on s1: not running (7) => monitor-failed resource=web server=s1
  pengine: warning: Processing failed monitor of disk:0 on s1: not running => monitor-failed resource=disk server=s1
  ${recorded} Mar  3 14:00:01 2031 => monitor-failed resource=web server=s1
  ${recorded} Mar  3 13:59:50 2031 => unrelated
  ${recorded} Dec 24 18:00:00 2030 => unrelated
  pengine: warning: Forcing web away from s1 after 3 failures (max=3) => barred resource=web server=s1
  pacemaker-schedulerd: warning: web cannot run on s1 due to reaching migration threshold (clean up resource to allow again) => barred resource=web server=s1
  pengine: error: Preventing web from re-starting anywhere: operation start failed 'not configured' (6) => fatal-failure resource=web
  pengine: notice: Preventing web from re-starting on s1: operation start failed 'not installed' (5) => fatal-failure resource=web server=s1
  pacemaker-schedulerd: error: Preventing web from restarting anywhere because of fatal failure (not configured) => fatal-failure resource=web
  pengine: notice: Clearing expired failcount for web on s1 => failure-expired resource=web server=s1
  pengine: notice: LogActions: Move    web\t(Started s1 -> s2) => decided resource=web server=s2 action=move
  pengine: notice: Recover web#011(Started s1) => decided resource=web server=s1 action=recover
  pengine: notice: Stop    disk:0\t(s1) => decided resource=disk server=s1 action=stop
  pengine: notice: Stop of failed resource web is implicit after s1 is fenced => -
  pengine: notice:  * Move       web     ( s1 -> s2 ) => decided resource=web server=s2 action=move
  pengine: notice:  * Restart    web     (       s1 )   due to required fs start => decided resource=web server=s1 action=restart value=fs
  pacemaker-schedulerd: notice: Actions: Move       web     ( s1 -> s2 ) => decided resource=web server=s2 action=move
  pacemaker-attrd: notice: Setting pingd[s1]: 100 -> 0 => attribute-changed resource=pingd server=s1 value=0`,
);

describeWording(
  'Corosync without Pacemaker',
  [],
  `corosync: [TOTEM ] Token has not been received in 750 ms => peer-late ms=750
  corosync: [TOTEM ] A processor failed, forming new configuration. => token-lost
  corosync: [TOTEM ] A processor failed, forming new configuration: token timed out (3000ms), waiting 3600ms for consensus. => token-lost timedOut=true
  corosync: [TOTEM ] A new membership (10.0.0.2:88) was formed. Members left: 1 => peer-dead subject=s1
  corosync: [TOTEM ] A new membership (2.1a) was formed. Members left: 1 7 => peer-dead subject=s1; peer-dead subject=node 7
  corosync: [TOTEM ] A new membership (1.1e) was formed. Members joined: 1 left: 1 => peer-dead subject=s1; peer-active subject=s1
  corosync: [TOTEM ] A new membership (1.1e) was formed. Members => -
  corosync: [QUORUM] Sync left[1]: 1 => peer-dead subject=s1
  corosync: [QUORUM] This node is within the non-primary component and will NOT provide any services. => quorum-lost
  corosync: [QUORUM] This node is within the primary component and will provide service. => quorum-acquired
  corosync: [MAIN  ] Corosync main process was not scheduled for 2100.5 ms (threshold is 800.0 ms). => not-scheduled value=2100.5
  corosync: [MAIN  ] Corosync main process was not scheduled (@1700000000000) for 2100.5 ms (threshold is 800.0 ms). => not-scheduled value=2100.5`,
);

const promoter = 'drbd-reactor: INFO [drbd_reactor::plugin::promoter]';

describeWording(
  'DRBD 9 and drbd-reactor',
  [],
  `kernel: drbd r0 s1: PingAck did not arrive in time. => replication-silent subject=r0
  kernel: drbd r0 s1.example.org: PingAck did not arrive in time => replication-silent subject=r0
  kernel: drbd r0 s1: conn( Connected -> NetworkFailure ) peer( Primary -> Unknown ) => peer-dead subject=s1; replication-lost subject=r0
  kernel: drbd r0 s1: conn( Connected -> TearDown ) peer( Secondary -> Unknown ) [remote] => replication-lost subject=r0
  kernel: drbd r0 s1: conn( NetworkFailure -> Unconnected ) [disconnected] => -
  kernel: drbd r0 s1: conn( Connecting -> Connected ) peer( Unknown -> Secondary ) [connected] => peer-active subject=s1; replication-connected subject=r0
  kernel: drbd r0: peer( Primary -> Unknown ) conn( Connected -> NetworkFailure ) pdsk( UpToDate -> DUnknown ) => -
  kernel: drbd r0/0 drbd1000: quorum( yes -> no ) => replica-quorum-lost subject=r0
  kernel: drbd r0/1 drbd1001: disk( Outdated -> UpToDate ) quorum( no -> yes ) [connected] => replica-quorum-acquired subject=r0
  kernel: drbd r0: susp-io( no -> quorum ) => writes-suspended resource=r0 value=quorum
  kernel: drbd r0: susp-io( no -> no-disk,fencing) [primary] => writes-suspended resource=r0 value=no-disk,fencing
  kernel: drbd r0: susp-io( user -> no ) => -
  kernel: drbd r0: role( Secondary -> Primary ) [primary] => -
  kernel: drbd r0: State change failed: No quorum (-25) => promotion-refused
  kernel: drbd r0: State change failed: Need access to UpToDate data (-2) => promotion-refused
  kernel: drbd r0: Auto-promote failed: Need access to UpToDate data => promotion-refused
  kernel: drbd r0/0 drbd1000 s1: Resync done (total 1 sec; paused 0 sec; 4 K/sec) => resync-finished subject=drbd1000
  kernel: drbd r0 s1: [drbd_s_r0/77] sending time expired, ko = 1 => request-timed-out
  ${promoter} run: resource 'r0' lost quorum => replica-quorum-lost subject=r0
  ${promoter} resource 'r0' gained quorum, thawing Primary => replica-quorum-acquired subject=r0
  ${promoter} run: resource 'r0' may promote after 250ms => may-promote resource=r0 ms=250
  ${promoter} systemd_start: systemctl start drbd-services@r0.target => services-starting resource=drbd-services@r0.target
  ${promoter} stop_actions: stopping 'drbd-services@r0.target' => services-stopping resource=drbd-services@r0.target`,
);

const twoInstances = `vrrp_instance web { virtual_ipaddress { 10.0.0.50/24 dev eth0 } }
  vrrp_instance mail { virtual_ipaddress { 10.0.0.51 } }`;

describeWording(
  'keepalived',
  ['manager keepalived', ...twoInstances.split('\n').map((line) => `keepalived.conf ${line}`)],
  `Keepalived_vrrp: VRRP_Instance(web) Transition to MASTER STATE => master-to-be
  Keepalived_vrrp: VRRP_Instance(web) Entering MASTER STATE => became-master
  Keepalived_vrrp: (web) Entering MASTER STATE => became-master
  Keepalived_vrrp: (mail) Entering MASTER STATE => unrelated
  Keepalived_vrrp: VRRP_Instance(mail) Entering FAULT STATE => unrelated
  Keepalived_vrrp: (unknown) Entering MASTER STATE => became-master
  Keepalived_vrrp: VRRP_Instance(web) Entering BACKUP STATE => became-backup
  Keepalived_vrrp: (web) Entering BACKUP STATE (init) => became-backup
  Keepalived_vrrp: (web) Entering FAULT STATE => became-backup fault-state
  Keepalived_vrrp: VRRP_Instance(web) Now in FAULT state => became-backup fault-state
  Keepalived_vrrp: (web) Receive advertisement timeout => master-silent
  Keepalived_vrrp: VRRP_Instance(web) sent 0 priority => master-resigned
  Keepalived_vrrp: (web) Backup received priority 0 advertisement => master-resigned
  Keepalived_vrrp: VRRP_Script(chk) failed => check-failed resource=chk
  Keepalived_vrrp: VRRP_Script(chk) timed out => check-failed resource=chk timedOut=true
  Keepalived_vrrp: VRRP_Script(chk) failed (exited with status 1) => check-failed resource=chk
  Keepalived_vrrp: VRRP_Script(chk) timed_out => check-failed resource=chk timedOut=true`,
);

describeWording(
  'Linux and systemd',
  ['manager pacemaker'],
  `kernel: EXT4-fs (dm-3): mounted filesystem with ordered data mode. Opts: (null) => mounted subject=dm-3
  kernel: EXT4-fs (dm-3): unmounting filesystem 1b2c. => unmounted subject=dm-3
  kernel: XFS (dm-12): Ending clean mount => mounted subject=dm-12
  kernel: XFS (nvme0n1p2): Ending recovery (logdev: internal) => mounted subject=nvme0n1p2
  kernel: XFS (dm-3): Unmounting Filesystem => unmounted subject=dm-3
  kernel: XFS (dm-3): Filesystem has been shut down due to log error (0x2). => fs-stopped resource=dm-3
  kernel: EXT4-fs error (device dm-3): ext4_find_entry:1463: inode #2: comm ls: reading directory => fs-errors resource=dm-3
  kernel: bond0: (slave enp3s0.10): link status definitely down, disabling slave => slave-down subject=enp3s0.10
  kernel: bond0: link status definitely up for interface em1, 1000 Mbps full duplex => slave-up subject=em1
  systemd: Started Pacemaker High Availability Cluster Manager. => manager-begun`,
);

describe('the events of DRBD 9', () => {
  const kinds = {
    'change resource name:r0 role:Primary may_promote:no': 'promoted',
    'change resource name:r0 suspended:quorum': 'log',
    'change resource name:r0 may_promote:yes promotion_score:10102': undefined,
    'change device name:r0 volume:0 minor:1000 disk:UpToDate client:no quorum:no': 'replica-quorum-lost',
    'exists device name:r0 volume:0 minor:1000 disk:UpToDate client:no quorum:no': 'replica-quorum-lost',
    'change device name:r0 volume:0 minor:1000 quorum:yes': 'replica-quorum-acquired',
    'exists device name:r0 volume:0 minor:1000 disk:Diskless client:yes quorum:yes': undefined,
    'change connection name:r0 peer-node-id:0 conn-name:s1 connection:Timeout role:Unknown': undefined,
  };
  for (const [line, kind] of Object.entries(kinds))
    it(`are ${kind ?? 'left out'}: ${line}`, () => {
      expect(parseDrbd9Event(line)?.kind).to.equal(kind);
    });
});

describe('lines without a label', () => {
  const isTrouble = {
    'sd 2:0:0:1: reservation conflict': true,
    'multipathd: mpatha: remaining active paths: 0': true,
    'multipathd: mpatha: remaining active paths: 2': false,
    'LVM-activate(vg): ERROR: Volume group [vg0] not found': true,
    'sbd: /dev/sdb: notice: servant_md: Received command reset from s2 on disk /dev/sdb': true,
    'crmd: notice: Result of probe operation for web on s2: 7 (not running)': false,
    'crmd: notice: Operation web_monitor_0: not running (node=s2, call=9, rc=7, cib-update=4)': false,
  };
  for (const [text, expected] of Object.entries(isTrouble))
    it(`${expected ? 'report' : 'do not report'} trouble: ${text}`, () => {
      expect(reportsTrouble({ text })).to.equal(expected);
    });

  it("give no exit reason if they only have the name of a result's number", () => {
    expect(exitReasonOf({ text: 'Result of start operation for web on s2: 1 (unknown error)' })).to.equal(
      undefined,
    );
  });
});

describe('the beginning of an operation', () => {
  const order = [1, 's1', 'crmd: notice: Initiating start operation web_start_0 on s2'] as const;
  const own = [1, 's2', 'crmd: notice: Requesting local execution of start operation for web on s2'] as const;

  it('is one event if the DC and the server both log it, in whatever order they arrive', () => {
    for (const lines of [
      [order, own, order, own],
      [own, order, own, order],
    ]) {
      const { events } = readJournals(serversWith('manager pacemaker'), lines);
      expect(events.map(inWords)).to.deep.equal(Array(2).fill('resource-starting subject=web action=start'));
    }
  });
});
