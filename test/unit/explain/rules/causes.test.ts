import { expect } from 'chai';
import { becauseOf, outagesOf } from '../../../../lab/explain/outages.ts';
import type { TimelineEvent } from '../../../../lab/results/events/timeline.ts';
import { drbd, event } from '../../../fakes/cluster-events.ts';
import {
  begins,
  ends,
  fails,
  line,
  monitorFails,
  stalledRun,
  unplugged,
  type Twin,
} from '../../../fakes/stalled-run.ts';

const outage = (events: TimelineEvent[], twin?: Twin) =>
  outagesOf(stalledRun(events, twin))[0] ?? expect.fail('no outage');
const ids = (events: TimelineEvent[], twin?: Twin) => outage(events, twin).causes.map(({ id }) => id);
const because = (events: TimelineEvent[], twin?: Twin) =>
  becauseOf(outage(events, twin).causes).replace(', because ', '');
const setting = (events: TimelineEvent[], twin?: Twin) => outage(events, twin).causes.at(-1)?.setting;

const command = (seconds: number, node: string): TimelineEvent => ({
  ...event(seconds, node, 'order'),
  source: 'lab',
  title: 'a command',
});
const startedLate = [begins(48, 'nfs02', 'start', 'fs'), ends(49, 'nfs02', 'fs')];

describe('the cause of an outage', () => {
  const failedStart = (resource: string) => [
    unplugged,
    begins(12, 'nfs02', 'start', resource),
    fails(13, 'nfs02', 'start', resource),
  ];

  it('is a failed start, in the words of its agent', () => {
    const words = line(12.5, 'nfs02', 'Filesystem(fs): ERROR: no such volume, password=secret');
    expect(
      because([...failedStart('fs'), line(12.2, 'nfs02', 'other: an error'), words, ...startedLate]),
    ).to.equal('the start of fs on nfs02 fails (“no such volume, password=replaced-by-lab”)');
  });

  it('is quoted from an error, and not from a later line that only informs', () => {
    const said = ['ERROR: /srv is not writable', 'INFO: the service is not running'].map((text, n) =>
      line(12.5 + n / 10, 'nfs02', `Filesystem(fs): ${text}`),
    );
    expect(outage([...failedStart('fs'), ...said, ...startedLate]).causes[0]?.reason).to.equal(
      '/srv is not writable',
    );
  });

  it('is not a failed start of something that the service came back without', () => {
    expect(outage(failedStart('power-switch'))).to.deep.include({ causes: [], isClean: false });
  });

  it('is a stop that times out, with the time limit that applied', () => {
    const stop = [begins(10, 'nfs01', 'stop', 'fs'), fails(30, 'nfs01', 'stop', 'fs', 'Timed Out after 20s')];
    const settings = { 'op_defaults.timeout': 60, 'fs.stop.timeout': '20s' };
    expect(setting([...stop, ...startedLate], { settings })).to.equal('fs.stop.timeout=20s (crm.txt:2)');
  });

  it('is a ban, which names migration-threshold only if that has decided it', () => {
    const ban = line(12, 'nfs02', 'warning: fs cannot run on nfs01 due to reaching migration threshold');
    const fatal = line(
      12,
      'nfs02',
      'error: Preventing fs from restarting on nfs01 because of hard failure (not installed)',
    );
    const twin = { settings: { 'fs.migration-threshold': 1 } };
    expect(ids([monitorFails(11, 'fs'), ban, ...startedLate], twin)).to.include('ban-after-failure');
    expect(setting([monitorFails(11, 'fs'), ban, ...startedLate], twin)).to.equal(
      'fs.migration-threshold=1 (crm.txt:1)',
    );
    expect(setting([monitorFails(11, 'fs'), ban, fatal, ...startedLate], twin)).to.equal(undefined);
  });

  it('is the wait for a monitor only if its interval accounts for that wait', () => {
    const events = [monitorFails(45, 'fs'), begins(46, 'nfs01', 'start', 'fs'), ends(47, 'nfs01', 'fs')];
    expect(setting(events, { settings: { 'fs.monitor.interval': '60s' } })).to.equal(
      'fs.monitor.interval=60s (crm.txt:1)',
    );
    expect(ids(events, { settings: { 'fs.monitor.interval': '10s' } })).to.deep.equal([]);
  });

  it('is a slow start, unless the scenario has repaired something meanwhile', () => {
    const slow = [unplugged, begins(12, 'nfs02', 'start', 'db'), ends(49, 'nfs02', 'db')];
    expect(because(slow)).to.equal('the start of db on nfs02 takes 37.0 s');
    expect(outage(slow).unexplainedSeconds).to.equal(0);
    expect(ids([...slow, command(40, 'nfs02')])).to.deep.equal([]);
  });

  it('is a slow stop, with the last thing that its agent said', () => {
    const said = ['INFO: Un-exporting file system', 'INFO: Sleeping 92 seconds'].map((text, n) =>
      line(11 + n, 'nfs01', `exportfs(share): ${text}`),
    );
    const stopped = event(49, 'nfs01', 'resource-stopped', 'share');
    expect(because([begins(10, 'nfs01', 'stop', 'share'), ...said, stopped])).to.equal(
      'the stop of share on nfs01 takes 39.0 s (“Sleeping 92 seconds”)',
    );
  });

  it('is a script of heartbeat only until the next one begins, and not the last one once it has worked', () => {
    const script = (seconds: number, name: string) =>
      event(seconds, 'nfs02', 'resource-starting', name, `Running /etc/init.d/${name} start`);
    const events = [
      unplugged,
      drbd(11, 'nfs02', 'role:Primary'),
      script(12, 'slow'),
      script(45, 'last'),
      event(46, 'nfs02', 'service-holder'),
    ];
    expect(because([...events, line(99, 'nfs02', 'later')], { manager: 'heartbeat' })).to.equal(
      'the start of slow on nfs02, with the status check of last after it, takes 33.0 s',
    );
  });

  it('is not a script of heartbeat that has reported its success long before the next one', () => {
    const success = (seconds: number) =>
      line(seconds, 'nfs02', '/usr/lib/ocf/resource.d//heartbeat/IPaddr(vip): INFO:  Success');
    const events = [
      unplugged,
      begins(12, 'nfs02', 'start', 'IPaddr'),
      begins(45, 'nfs02', 'start', 'Delay'),
      event(46, 'nfs02', 'serving'),
    ];
    const twin = { manager: 'heartbeat' } as const;
    expect(because([...events, success(44)], twin)).to.match(/^the start of IPaddr on nfs02 takes 32\.0 s/);
    expect(ids([...events, success(12.1)], twin)).to.deep.equal([]);
  });

  it("is not a client's back-off after a reset, if the client has kept trying", () => {
    const frame = (seconds: number, kind: TimelineEvent['kind']) => ({
      ...event(seconds, 'sv01', kind, 'sv01'),
      source: 'fabric' as const,
    });
    const backedOff = [frame(30, 'connection-reset'), frame(49.9, 'connection-attempt')];
    expect(outage(backedOff).unexplainedSeconds).to.equal(20);
    expect(outage([...backedOff, frame(46, 'connection-attempt')]).unexplainedSeconds).to.equal(40);
  });

  it('is DRBD that holds writes back for its fencing policy', () => {
    const suspended = (seconds: number, why: string) =>
      drbd(seconds, 'nfs01', `disk:UpToDate suspended:${why}`);
    expect(because([suspended(11, 'fencing'), suspended(49, 'no')])).to.equal(
      'DRBD on nfs01 suspends writes until its fence-peer handler returns',
    );
  });

  it('is not a command that merely comes before the end of the stall', () => {
    expect(
      ids([unplugged, event(15, 'nfs02', 'peer-dead', 'nfs01'), command(45, 'nfs02'), ...startedLate]),
    ).to.deep.equal([]);
  });

  it('is the fencing, with the timer of SBD if no power switch has fenced', () => {
    const decided = line(
      16,
      'nfs02',
      'warning: Cluster node nfs01 will be fenced: peer is no longer part of the cluster',
    );
    const events = [unplugged, decided, event(47, 'nfs02', 'fence-confirmed', 'nfs01'), ...startedLate];
    const twin = { settings: { 'sbd.msgwait': 30 } };
    expect([because(events, twin), setting(events, twin)]).to.deep.equal([
      'fencing of nfs01 takes 31.0 s',
      'sbd.msgwait=30 (crm.txt:1)',
    ]);
    expect(setting([...events, event(46, 'nfs02', 'fenced', 'nfs01')], twin)).to.equal(undefined);
  });

  it('is found for a second service too', () => {
    const record = stalledRun([unplugged]);
    const clients = ['NFS', 'Samba'].flatMap((service) =>
      record.clients.map((each) => ({ ...each, name: service, service })),
    );
    expect(outagesOf({ ...record, clients }).map(({ service, seconds }) => [service, seconds])).to.deep.equal(
      [
        ['NFS', 40],
        ['Samba', 40],
      ],
    );
  });

  it('is a master of keepalived that does not serve, unless it has mounted the disk and refuses nothing', () => {
    const retry = { ...event(40, 'sv01', 'retransmission', 'sv01'), source: 'fabric' as const };
    const events = [
      unplugged,
      event(13, 'nfs02', 'became-master'),
      retry,
      event(49, 'nfs02', 'first-reply', 'sv01'),
    ];
    const twin = { manager: 'keepalived' } as const;
    expect(because(events, twin)).to.equal('nfs02 is master, but does not start the service for 36.0 s');
    expect(ids([...events, event(14, 'nfs02', 'mounted', 'drbd0')], twin)).not.to.include(
      'master-does-not-serve',
    );
  });

  it('is a failback only if nothing else made the server let go', () => {
    const move = [event(10, 'nfs01', 'address-removed', 'vip'), event(11, 'nfs02', 'address-added', 'vip')];
    const earlier = [event(1, 'nfs02', 'address-added', 'vip'), event(2, 'nfs02', 'address-removed', 'vip')];
    const back = [...earlier, event(8, 'nfs01', 'peer-active', 'nfs02')];
    expect(ids([...back, ...move])).to.deep.equal(['failback', 'address-without-data']);
    expect(ids([...back, command(9, 'nfs01'), ...move])).to.deep.equal(['address-without-data']);
  });

  it('is a server that turns the clients away again and again', () => {
    const refusals = [11, 30, 48].map((seconds) => ({
      ...event(seconds, 'nfs01', 'connection-refused', 'sv01'),
      source: 'fabric' as const,
    }));
    const died = line(9.8, 'nfs01', 'systemd: nginx.service: Failed with result signal');
    const { causes, story } = outage([command(9.7, 'nfs01'), died, ...refusals]);
    expect(causes.map(({ id, strength }) => [id, strength])).to.deep.equal([
      ['refused-connections', 'symptom'],
    ]);
    expect(story.at(-2)?.quotes?.[0]?.text).to.contain('nginx.service');
    expect(ids(refusals.slice(0, 1))).to.deep.equal([]);
  });

  it('is a decision of Pacemaker to start the service nowhere', () => {
    const decides = (action: string) =>
      line(10, 'nfs02', `notice: Actions: ${action}    ( nfs01 )  due to node availability`);
    const away = [
      begins(10.1, 'nfs01', 'stop', 'fs'),
      event(10.5, 'nfs01', 'resource-stopped', 'fs'),
      drbd(11, 'nfs01', 'role:Secondary'),
      ...startedLate,
    ];
    const [cause] = outage([decides('Stop fs'), ...away]).causes;
    expect(cause).to.include({ id: 'starts-nothing', strength: 'symptom' });
    expect(cause?.quotes?.[0]?.text).to.equal('Actions: Stop fs (nfs01) due to node availability');
    expect(ids([decides('Stop fs'), decides('Move fs'), ...away])).to.deep.equal([]);
  });

  it('is not an attribute that changes shortly before, but the story tells of it', () => {
    const changed = line(8, 'nfs02', 'pacemaker-attrd: notice: Setting pingd[nfs01]: 1000 -> 0');
    const { causes, story } = outage([
      changed,
      begins(10, 'nfs01', 'stop', 'vip'),
      event(10.2, 'nfs01', 'resource-stopped', 'vip'),
    ]);
    expect(causes).to.deep.equal([]);
    expect(story.map(({ text }) => text)).to.include('the attribute pingd of nfs01 becomes 0');
  });

  it('is a resync only if its target takes over right after it', () => {
    const state = (seconds: number, replication: string) =>
      drbd(seconds, 'nfs02', `replication:${replication}`);
    const resync = [
      { ...state(11, 'SyncTarget'), kind: 'resync-started' as const },
      { ...state(45, 'Established'), kind: 'resync-finished' as const },
    ];
    const demoted = drbd(10, 'nfs01', 'role:Secondary');
    expect(ids([demoted, ...resync, drbd(46, 'nfs02', 'role:Primary')])).to.deep.equal(['waits-for-resync']);
    expect(ids(resync)).to.deep.equal([]);
  });

  it('is a second server that takes the address', () => {
    const second = [event(10, 'nfs02', 'address-added', 'vip'), event(10.1, 'nfs02', 'became-master')];
    const twin = { manager: 'keepalived' } as const;
    expect(because([...second, event(48, 'nfs02', 'address-removed', 'vip')], twin)).to.equal(
      'nfs02 takes the service address, although nfs01 still has the service',
    );
    expect(ids([unplugged, ...second], twin)).not.to.include('address-without-data');
  });

  it('is not a timer that merely happens to be as long as the wait', () => {
    const { causes, story } = outage([], { settings: { 'property.transition-delay': '39s' } });
    expect(causes).to.deep.equal([]);
    expect(story.flatMap((each) => each.setting ?? [])).to.deep.equal([]);
  });

  it('is unknown without evidence, and the story quotes what the servers logged meanwhile', () => {
    const { causes, unexplainedSeconds, story } = outage([line(20, 'nfs01', 'mydb: cannot get a lock')]);
    expect([causes, unexplainedSeconds]).to.deep.equal([[], 40]);
    expect(story.at(-2)?.text).to.equal(
      'lab cannot explain the next 40.0 s, in which nfs01 keeps the service',
    );
    expect(story.at(-2)?.quotes?.map(({ text }) => text)).to.deep.equal(['cannot get a lock']);
  });
});

describe("the scenario's own pause", () => {
  const pause = [
    event(10, 'nfs01', 'fault-injected', 'freeze'),
    event(49.9, 'nfs01', 'fault-lifted', 'freeze'),
  ];

  it('explains a stall that ends with it, although the other server has noticed it', () => {
    const noticed = [event(13, 'nfs02', 'token-lost'), event(48, 'nfs02', 'peer-dead', 'nfs01')];
    for (const events of [noticed.slice(0, 1), noticed])
      expect([ids([...pause, ...events]), outage([...pause, ...events]).unexplainedSeconds]).to.deep.equal([
        ['lasting-fault'],
        0,
      ]);
  });

  it('does not explain a stall in which the other server takes over', () => {
    const takeover = [event(16, 'nfs02', 'peer-dead', 'nfs01'), begins(17, 'nfs02', 'promote', 'disk')];
    expect(ids([...pause, ...takeover])).not.to.include('lasting-fault');
  });
});
