import { expect } from 'chai';
import type { LogLabel } from '../../../lab/results/events/event-labels.ts';
import type { Details } from '../../../lab/results/events/timeline.ts';
import { withDetails } from '../../../lab/software/event-details.ts';

/** The type asks for a line for every label, so no label can lack its pattern. */
const lines: Record<LogLabel, [text: string, fields?: Details]> = {
  'monitor-failed': [
    'pacemaker-schedulerd: warning: Unexpected result (not running) was recorded for monitor of vip on san-a at Jan  1 00:01:36 2035',
    { resource: 'vip', server: 'san-a' },
  ],
  'monitor-result': [
    'pacemaker-controld: notice: Result of monitor operation for vip on san-a: not running',
    { resource: 'vip', server: 'san-a' },
  ],
  'probe-failed': [
    'pacemaker-controld: notice: Result of probe operation for orders on ash2: not configured (/srv/app/spool is not a directory)',
    { resource: 'orders' },
  ],
  'operation-timed-out': [
    'pacemaker-execd: warning: web_start_0[812] timed out after 20000ms',
    { resource: 'web', timedOut: true, ms: 20_000 },
  ],
  'fence-requested': [
    'pacemaker-controld: notice: Requesting fencing (reboot) of node ash',
    { server: 'ash' },
  ],
  'watchdog-awaited': [
    'pacemaker-fenced: notice: Waiting 10s for ash to self-fence (reboot) for client pacemaker-controld.9',
    { server: 'ash', value: '10s' },
  ],
  'not-scheduled': [
    'corosync: [MAIN  ] Corosync main process was not scheduled for 2100.5 ms (threshold is 800.0000 ms).',
    { value: '2100.5' },
  ],
  'master-to-be': ['VRRP_Instance(web) Transition to MASTER STATE'],
  'master-silent': ['(web) Receive advertisement timeout'],
  'master-resigned': ['(web) sent 0 priority'],
  'writes-suspended': ['drbd r0: susp-io( no -> fencing )', { resource: 'r0', value: 'fencing' }],
  'may-promote': ["drbd-reactor: run: resource 'r0' may promote after 0ms", { resource: 'r0', ms: 0 }],
  'services-starting': [
    'drbd-reactor: systemd_start: systemctl start web.target',
    { resource: 'web.target' },
  ],
  'services-stopping': ["drbd-reactor: stop_actions: stopping 'web.target'", { resource: 'web.target' }],
  barred: [
    'pacemaker-schedulerd: warning: ex cannot run on ash due to reaching migration threshold (clean up resource to allow again)',
    { resource: 'ex', server: 'ash' },
  ],
  'fatal-failure': [
    'pacemaker-schedulerd: error: Preventing orders from restarting anywhere because of fatal failure (not configured: /srv/app/spool is not a directory)',
    { resource: 'orders' },
  ],
  decided: [
    'pacemaker-schedulerd: notice: Actions: Start      disk:0     (  elm1 )',
    { action: 'start', resource: 'disk', server: 'elm1' },
  ],
  'attribute-changed': [
    'pacemaker-attrd: notice: Setting pingd[db2]: 100 -> 0',
    { resource: 'pingd', server: 'db2', value: '0' },
  ],
  unmanaged: [
    'pacemaker-schedulerd: notice: Unmanaged instance disk:0 will be left promoted on db1',
    { resource: 'disk' },
  ],
  'joins-in-standby': [
    'pacemaker-controld: notice: Forcing node ash2 to join in standby state per configured environment',
  ],
  'transition-failed': ['pacemaker-controld: warning: Transition failed: terminated'],
  'no-dc-found': [
    'pacemaker-controld: warning: Input I_DC_TIMEOUT received in state S_PENDING from crm_timer_popped',
  ],
  'failure-expired': [
    'pacemaker-schedulerd: notice: Clearing failure of web on app2 because it expired',
    { resource: 'web', server: 'app2' },
  ],
  'to-be-fenced': [
    'pacemaker-schedulerd: warning: Cluster node ash will be fenced: ex failed there',
    { server: 'ash' },
  ],
  'fence-delayed': [
    "pacemaker-fenced: notice: Delaying 'reboot' action targeting nfs2 using power for 5s",
    { resource: 'power', server: 'nfs2' },
  ],
  'fence-refused': [
    "pacemaker-fenced: error: Operation 'reboot' [1085] targeting ash1 using dump returned 1",
    { server: 'ash1' },
  ],
  'fencing-given-up': [
    'pacemaker-controld: warning: Too many failures (10) to fence elm, giving up',
    { server: 'elm' },
  ],
  'heard-of-own-fencing': ['pacemaker-controld: crit: We were allegedly just fenced by elm for elm!'],
  'incompatible-with-dc': [
    "pacemaker-controld: error: Local feature set (3.16.1) is incompatible with DC's (3.20.0)",
  ],
  'waits-for-all': ['corosync: [VOTEQ ] Waiting for all cluster members. Current votes: 1 expected_votes: 2'],
  'script-failed': [
    'ResourceManager(default): ERROR: Return code 1 from /etc/ha.d/resource.d/Delay',
    { resource: 'Delay' },
  ],
  'script-succeeded': [
    '/usr/lib/ocf/resource.d//heartbeat/MailTo(MailTo): INFO:  Success',
    { resource: 'MailTo' },
  ],
  'resource-group': [
    'info: Acquiring resource group: nfs01 IPaddr::192.168.33.20/24/eth1 drbddisk::r0 Filesystem::/dev/drbd0::/data::ext4',
    { value: 'IPaddr::192.168.33.20/24/eth1 drbddisk::r0 Filesystem::/dev/drbd0::/data::ext4' },
  ],
  'check-failed': ['VRRP_Script(healthy) timed_out', { resource: 'healthy', timedOut: true }],
  'fault-state': ['(web) Entering FAULT STATE'],
  'startup-delayed': ['Delaying startup for 20 seconds', { value: '20' }],
  'manager-begun': [
    'systemd: Started keepalived.service - Keepalive Daemon (LVS and VRRP).',
    { resource: 'keepalived' },
  ],
  'message-rejected': ['(web) wrong version. Received 2 and expect 3'],
  'promotion-refused': ['block drbd0: State change failed: Multiple primaries not allowed by config'],
  'fence-handler-broken': ['drbd store: fence-peer helper broken, returned 0'],
  'request-timed-out': ['drbd r0: [drbd_w_r0/401] sock_sendmsg time expired, ko = 1'],
  'split-brain-solved': [
    'block drbd0: Split-Brain detected, 1 primaries, automatically solved. Sync from peer node',
  ],
  'split-brain': ['block drbd0: Split-Brain detected but unresolved, dropping connection!'],
  'handler-hung': ['drbd_khelper+0x1c5/0x330 [drbd]'],
  'handler-called': ['drbd app: helper command: /sbin/drbdadm fence-peer app', { resource: 'fence-peer' }],
  'handler-ended': [
    'drbd r0: helper command: /sbin/drbdadm unfence-peer r0 exit code 0 (0x0)',
    { resource: 'unfence-peer' },
  ],
  'constraint-placed': [
    "crm-fence-peer.sh: INFO peer is fenced, my disk is UpToDate: placed constraint 'drbd-fence-by-handler-app-disks'",
  ],
  'constraint-removed': ["crm-unfence-peer.sh: INFO Removed constraint 'drbd-fence-by-handler-app-disks'"],
  'unit-stopped': ['systemd: Stopped dbus.service - D-Bus System Message Bus.', { value: 'dbus' }],
  'fs-stopped': ['EXT4-fs (drbd0): Remounting filesystem read-only', { resource: 'drbd0' }],
  'fs-errors': ['EXT4-fs error (device drbd0): trigger_test_error:126: comm bash: 1', { resource: 'drbd0' }],
};

describe('the details of a log line', () => {
  const logged = (text: string) => ({ source: 'cluster', kind: 'log', text }) as const;

  for (const [shows, [text, fields]] of Object.entries(lines))
    it(`have the label ${shows}, and its fields`, () => {
      expect(withDetails(logged(text))).to.deep.equal({ ...logged(text), shows, ...fields });
    });

  it('have the same label if two programs report the same thing in their own words', () => {
    const ofHeartbeat = logged('heartbeat: WARN: string2msg_ll: node [nfs02] failed authentication');
    expect(withDetails(ofHeartbeat).shows).to.equal('message-rejected');
  });

  it('are absent for a monitor that succeeds', () => {
    const line = logged('pacemaker-controld: notice: Result of monitor operation for vip on san-a: ok');
    expect(withDetails(line)).to.deep.equal(line);
  });
});
