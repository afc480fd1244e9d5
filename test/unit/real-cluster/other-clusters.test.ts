import { expect } from 'chai';
import { divideStall } from '../../../lab/explain/divide-stall.ts';
import { phaseNameOf } from '../../../lab/explain/phases.ts';
import type { TimelineEvent } from '../../../lab/results/events/timeline.ts';
import { drbd, event } from '../../fakes/cluster-events.ts';
import { address, measuredRun, serversWith, type Logged } from '../../fakes/real-servers.ts';

/** Returns the phases of the stall from 10 to 50 s with their ends and settings, and its causes. */
function explained(facts: string[], logged: Logged[], seen: TimelineEvent[]) {
  const record = measuredRun(serversWith(...facts), logged, seen);
  const divided = divideStall(record, { client: 'sv01', startMs: 10_000, endMs: 50_000, open: false });
  const claims = [divided.origin, ...divided.parts.map(({ claim }) => claim)];
  const ends = new Map(divided.parts.map((part) => [phaseNameOf(part, divided), part.toMs / 1000]));
  return {
    phases: [...ends].map((each) => each.join(' ')).join(', '),
    causes: [...new Set(claims.flatMap((claim) => claim?.because ?? []))],
    settings: claims.flatMap((claim) => claim?.setting ?? []),
  };
}

const silent: TimelineEvent = { ...event(9.2, 's1', 'contact-lost', 's1'), source: 'lab' };
const withoutDrbd = [...address(1, 's1', true), ...address(1, 's2', false)];
const withDrbd = [
  drbd(1, 's1', 'role:Primary'),
  drbd(1, 's2', 'role:Secondary'),
  ...address(1, 's1', true, true),
];

describe('a takeover by an older Pacemaker, with LVM on a shared disk', () => {
  const pacemaker = ['manager pacemaker', 'token 3000', 'consensus 3600'];
  const operation = (from: number, to: number, node: string, action: string, id: string): Logged[] => [
    [from, 's2', `crmd: notice: Initiating ${action} operation ${id}_${action}_0 on ${node}`],
    [to, node, `crmd: notice: Result of ${action} operation for ${id} on ${node}: 0 (ok)`],
  ];
  const starts: Logged[] = [
    ...operation(40, 43, 's2', 'start', 'vg'),
    ...operation(43, 46, 's2', 'start', 'files'),
    [46, 's2', 'kernel: XFS (dm-3): Ending clean mount'],
    ...operation(46, 49, 's2', 'start', 'vip'),
  ];
  const moved = [...withoutDrbd, ...address(47, 's2', true)];
  const afterLoss = (facts: string[], ...more: Logged[]) =>
    explained(
      [...pacemaker, ...facts],
      [
        [16, 's2', 'crmd: notice: Node s1 state is now lost'],
        [16, 's2', 'pengine: warning: Node s1 will be fenced because node is unexpectedly down'],
        [39, 's2', 'crmd: notice: Peer s1 was terminated (reboot) by s2 for s2: OK'],
        ...starts,
        ...more,
      ],
      [...moved, silent],
    );

  it('has a phase for each step, and none for DRBD', () => {
    expect(afterLoss([]).phases).to.equal(
      'detect 16, fence 39, decide 40, other-resources 43, mount 46, serve 49, reconnect 50',
    );
  });

  it('names the timer of SBD that the fencing has waited for', () => {
    const waits: Logged = [
      17,
      's2',
      'stonith-ng: notice: Waiting 22s for s1 to self-fence (reboot) for crmd.9',
    ];
    expect(afterLoss([], waits).settings).to.include('stonith-watchdog-timeout=22s');
    expect(afterLoss(['sbd.msgwait 20']).settings).to.include('sbd.msgwait=20');
    expect(afterLoss(['sbd.msgwait 120']).settings).not.to.include('sbd.msgwait=120');
  });

  it('is not blamed on a ban from the past, unless that leaves no server', () => {
    const ban = (node: string): Logged => [
      16,
      's2',
      `pengine: warning: Forcing vip away from ${node} after 3 failures (max=3)`,
    ];
    expect(afterLoss([], ban('s1')).causes).to.deep.equal(['fencing of s1 takes 23.0 s']);
    expect(afterLoss([], ban('s2')).causes).to.include('Pacemaker bans vip from s2 after its failure');
  });

  const planned = (...logged: Logged[]) =>
    explained(pacemaker, [...logged, ...operation(10, 11, 's1', 'stop', 'vip'), ...starts], moved);
  const failure: Logged = [
    9.9,
    's2',
    'pengine: warning: Processing failed monitor of web on s1: not running',
  ];

  it('is blamed on a failure without a date only if the scheduler acts on it', () => {
    const decision = (action: string): Logged => [
      9.9,
      's2',
      `pengine: notice:  * ${action}  web  ( s1 -> s2 )`,
    ];
    expect(planned(failure, decision('Move')).causes).to.deep.equal([]);
    expect(planned(failure, decision('Recover')).causes).to.deep.equal(['the resource web has failed on s1']);
  });

  it('is blamed on a failure with a date only if that is new', () => {
    const failedAt = (date: string): Logged => [
      9.9,
      's2',
      `pacemaker-schedulerd: warning: Unexpected result (error) was recorded for monitor of web on s1 at ${date}`,
    ];
    expect(planned(failedAt('Mar  1 12:00:09 2031')).causes).to.deep.equal([]);
    expect(planned(failedAt('Mar  3 12:00:09 2031')).causes).to.deep.equal([
      'the resource web has failed on s1',
    ]);
  });

  it("has the limit of a monitor from the executor's line, and invents none", () => {
    const timeout: Logged[] = [
      [14, 's1', 'crmd: error: Result of monitor operation for web on s1: Timed Out'],
      [14.1, 's2', 'pengine: warning: Processing failed monitor of web on s1: unknown error'],
    ];
    const limit: Logged = [14, 's1', 'lrmd: warning: web_monitor_10000:812 - timed out after 4000ms'];
    const settingsOf = (logged: Logged[]) => explained(pacemaker, logged, withoutDrbd).settings;
    expect(settingsOf([limit, ...timeout])).to.deep.equal(['timeout=4s of the operation']);
    expect(settingsOf(timeout)).to.deep.equal([]);
  });
});

describe('a cluster with DRBD 9 and drbd-reactor', () => {
  const promoter = 'drbd-reactor: INFO [drbd_reactor::plugin::promoter]';
  const takeover: Logged[] = [
    [40, 's2', 'kernel: drbd r0 s1: conn( Connected -> NetworkFailure ) peer( Primary -> Unknown )'],
    [40.1, 's2', `${promoter} run: resource 'r0' may promote after 6000ms`],
    [46, 's2', `${promoter} systemd_start: systemctl start drbd-services@r0.target`],
  ];
  const moved = [...withDrbd, drbd(47, 's2', 'role:Primary'), ...address(49, 's2', true, true)];
  const quorum = (seconds: number, node: string, change: string, volume = 'r0'): Logged => [
    seconds,
    node,
    `kernel: drbd ${volume}/0 drbd1000: quorum( ${change} )`,
  ];

  it('detects the loss of a server, decides and promotes', () => {
    expect(explained([], takeover, [...moved, silent]).phases).to.equal(
      'detect 40, decide 46, promote 47, address 49, reconnect 50',
    );
  });

  it('has no more time booked as detection than its timers allow', () => {
    const { phases } = explained(['drbd.ping-int 3', 'drbd.ping-timeout 10'], takeover, [...moved, silent]);
    expect(phases).to.match(/^unexplained 33, detect 40,/);
  });

  it('waits for the quorum of DRBD', () => {
    const lost = [
      quorum(11, 's1', 'yes -> no'),
      quorum(11, 's2', 'yes -> no'),
      quorum(49, 's1', 'no -> yes'),
    ];
    expect(explained([], lost, withDrbd).causes).to.deep.equal(['DRBD has no quorum on s1 and s2']);
    expect(explained([], lost.slice(0, 1), withDrbd).causes).to.deep.equal(['DRBD has no quorum on s1']);
  });

  it('does not wait for the quorum of another resource, or of a server that is replaced', () => {
    expect(explained([], [quorum(11, 's1', 'yes -> no', 'r1')], withDrbd).causes).to.deep.equal([]);
    expect(explained([], [quorum(11, 's1', 'yes -> no'), ...takeover], moved).causes).to.deep.equal([]);
  });
});

describe('a cluster with Corosync and an unknown manager', () => {
  it('has no phase for the time in which lab sees nothing', () => {
    const left: Logged = [16, 's2', 'corosync: [TOTEM ] A new membership (2.1a) was formed. Members left: 1'];
    const seen = [...withoutDrbd, silent, ...address(49, 's2', true)];
    expect(explained(['token 3000', 'consensus 3600'], [left], seen).phases).to.equal(
      'detect 16, unexplained 49, reconnect 50',
    );
  });
});

describe('a cluster with keepalived', () => {
  const config = (options: string) => [
    'manager keepalived',
    `keepalived.conf vrrp_instance web { ${options}`,
    'keepalived.conf }',
  ];
  const master: Logged = [49, 's2', 'Keepalived_vrrp: VRRP_Instance(web) Entering MASTER STATE'];
  const moved = [...withoutDrbd, ...address(49, 's2', true)];

  it('detects a lost master within down_timer_adverts', () => {
    const { phases, settings } = explained(config('down_timer_adverts 39'), [master], [...moved, silent]);
    expect(phases).to.equal('detect 49, reconnect 50');
    expect(settings).to.include('advert_int=1, down_timer_adverts=39');
  });

  it('has no detection if version 1 takes over from a master that has let go', () => {
    const decided: Logged = [10.6, 's2', 'Keepalived_vrrp: VRRP_Instance(web) Transition to MASTER STATE'];
    const { phases } = explained(
      config('advert_int 38.4'),
      [decided, master],
      [...moved, ...address(10, 's1', false)],
    );
    expect(phases).to.equal('release 49, reconnect 50');
  });
});
