import { expect } from 'chai';
import type { NetworkEvent } from '../../../../lab/machines/fabric/network-event.ts';
import { startJournal } from '../../../../lab/run/observe/journal.ts';
import { startObservers, type Observers } from '../../../../lab/run/observe/observers.ts';
import type { Monitor } from '../../../../lab/stack.ts';
import { pause } from '../../../../lab/util/time/wait.ts';
import { eventually, failureOf } from '../../../fakes/failure.ts';
import { fakeLab, type FakeMachine } from '../../../fakes/lab.ts';
import { fakeStack } from '../../../fakes/stack.ts';

const service = { address: '192.168.33.20', tcpPort: 2049 };
const monitor: Monitor = {
  node: 'nfs01',
  command: 'tail ha-log',
  parse: (line) => {
    if (line === 'bad') throw new Error('unreadable');
    if (line === 'nothing') return undefined;
    const guestMs = Number(line);
    return {
      source: 'cluster',
      kind: 'peer-dead',
      text: line,
      ...(Number.isNaN(guestMs) ? {} : { guestMs }),
    };
  },
};

const begun: Observers[] = [];

async function rig(monitors: Monitor[] = [monitor]) {
  const fake = fakeLab();
  let tell: (networkEvent: NetworkEvent) => void = () => undefined;
  const { fabric } = fake.lab;
  if (fabric === undefined) throw new Error('no fabric');
  const observe = fabric.observe.bind(fabric);
  fabric.observe = (filter, onNetworkEvent) => {
    tell = onNetworkEvent;
    return observe(filter, onNetworkEvent);
  };
  const journal = startJournal();
  const observers = await startObservers(
    fake.lab,
    { stack: fakeStack({ monitors: () => monitors }), settings: {} },
    service,
    journal,
  );
  begun.push(observers);
  return {
    ...fake,
    journal,
    observers,
    tell: (networkEvent: NetworkEvent) => {
      tell(networkEvent);
    },
    kinds: () => journal.events.map((event) => event.kind),
  };
}

/** Runs of the stack's own monitor. */
function followed({ streams }: FakeMachine): FakeMachine['streams'] {
  return streams.filter(({ command }) => command.startsWith('tail'));
}

describe('the observers of a run', () => {
  afterEach(async () => {
    for (const observers of begun.splice(0)) await observers.stop();
  });

  it('read the clocks of all nodes before anything happens, and once more at the end', async () => {
    const { machine, observers } = await rig();
    expect(machine('sv02').calibrations).to.equal(8);
    await observers.stop();
    expect(machine('sv02').calibrations).to.equal(11);
  });

  it('put lines of monitors on the clock of the run', async () => {
    const { machine, observers, journal } = await rig();
    const clock = machine('nfs01').wallClock;
    clock.reset();
    clock.add({ sentMs: journal.runStartMs, receivedMs: journal.runStartMs + 2, guestMs: 1_000_000 });
    machine('nfs01').say('tail', '1000099.000', journal.runStartMs + 120);
    machine('nfs01').say('tail', 'no time in it', journal.runStartMs + 500);
    machine('nfs01').say('tail', 'nothing');
    machine('nfs01').say('tail', 'bad');
    expect(journal.events.map((event) => [event.kind, event.atMs])).to.deep.include.members([
      ['peer-dead', 100],
      ['peer-dead', 500],
    ]);
    expect(journal.events[1]?.uncertaintyMs).to.equal(50);
    expect(journal.events[2]?.text).to.include('unreadable line: unreadable: bad');
    await observers.stop();
  });

  it('date a line anew by what is read of the clock after it: somebody set it meanwhile', async () => {
    const { machine, observers, journal } = await rig();
    const clock = machine('nfs01').wallClock;
    const readAt = (atMs: number, guestMs: number): void => {
      clock.add({
        sentMs: journal.runStartMs + atMs - 1,
        receivedMs: journal.runStartMs + atMs + 1,
        guestMs,
      });
    };
    clock.reset();
    readAt(100, 1e12 + 100);
    machine('nfs01').say('tail', '1000000001900.000', journal.runStartMs + 1010);
    const when = (): number | undefined => journal.events[0]?.atMs;
    expect(when()).to.equal(1010);
    readAt(2000, 1e12 + 2900);
    expect(when()).to.equal(1000);
    await observers.stop();
  });

  it('follow the service address on the servers, whatever the stack watches', async () => {
    const { machine, journal } = await rig([]);
    const now = journal.runStartMs;
    machine('nfs02').say('ip -o -ts monitor', `2: eth1    inet ${service.address}/24 scope global eth1`, now);
    expect(journal.events[0]).to.include({ node: 'nfs02', kind: 'address-added', subject: service.address });
    expect(machine('sv01').streams).to.deep.equal([]);
  });

  it('say so when a monitor ends that should go on, but not for a node that was broken or at the end', async () => {
    const { machine, observers, kinds } = await rig();
    observers.leave('nfs01');
    followed(machine('nfs01'))[0]?.end(null);
    await pause(1);
    await observers.rejoin('nfs01');
    expect(followed(machine('nfs01'))).to.have.length(2);
    expect(kinds()).to.deep.equal([]);
    followed(machine('nfs01'))[1]?.end(1);
    await eventually('it is noted', () => kinds().includes('monitor-ended'));
    await observers.stop();
    await observers.stop();
    expect(kinds()).to.deep.equal(['monitor-ended']);
  });

  it('record a server that has reset itself, date that by its uptime, and watch it again', async () => {
    const { lab, machine, journal, kinds } = await rig();
    const printed = ['[ 42.1] softdog: Initiating system reboot'];
    Object.assign(lab, { console: () => Promise.resolve(printed.pop() ?? '') });
    Object.assign(machine('nfs01'), {
      exec: () => Promise.resolve({ stdout: '4.00 1.00', stderr: '', status: 0 }),
    });
    const beforeMs = journal.nowMs();
    for (const stream of machine('nfs01').streams) stream.end(null);
    await eventually('it is watched again', () => followed(machine('nfs01')).length === 2);
    expect(kinds()).to.deep.equal(['reset-itself']);
    expect(journal.events[0]?.atMs).to.be.within(beforeMs - 4001, journal.nowMs() - 3999);
  });

  for (const [isOrdered, expected] of [
    [false, ['reset-itself']],
    [true, ['fault-injected', 'monitor-ended']],
  ] as const)
    it(`take a reboot that the scenario has ${isOrdered ? 'ordered for no' : 'not ordered for a'} reset`, async () => {
      const { lab, machine, journal, kinds } = await rig();
      const printed = ['[ 283.4] reboot: Restarting system'];
      Object.assign(lab, { console: () => Promise.resolve(printed.pop() ?? '') });
      Object.assign(machine('nfs01'), {
        exec: () => Promise.resolve({ stdout: '4.00 1.00', stderr: '', status: 0 }),
      });
      if (isOrdered)
        journal.note({
          source: 'lab',
          node: 'nfs01',
          kind: 'fault-injected',
          effects: { power: 'rebooted' },
          text: '',
        });
      followed(machine('nfs01'))[0]?.end(null);
      await eventually('it is noted', () => kinds().length === expected.length);
      expect(kinds()).to.deep.equal(expected);
    });

  it('start no monitor twice on a node that a fault left running', async () => {
    const { machine, observers, journal } = await rig();
    observers.leave('nfs01');
    await observers.rejoin('nfs01');
    expect(followed(machine('nfs01'))).to.have.length(1);
    machine('nfs01').say('tail', 'once');
    expect(journal.events.filter((event) => event.text === 'once')).to.have.length(1);
  });

  it('leave no node unread at the end but those in a hurry', async () => {
    const { machine, observers, done } = await rig();
    await observers.stop({ hurry: true });
    expect(machine('sv01').calibrations).to.equal(8);
    expect(done).to.deep.equal(['stop observing']);
    expect(machine('nfs01').streams.every((stream) => stream.stopped)).to.equal(true);
  });

  it('give names to what the fabric sees', async () => {
    const { tell, observers, kinds, journal } = await rig();
    const at = { atMs: journal.runStartMs + 1, network: 'lan', node: 'nfs02' };
    const arp = {
      kind: 'arp',
      ...at,
      operation: 'request',
      senderMac: 'm',
      senderIp: service.address,
      targetIp: service.address,
    } as const;
    tell({ kind: 'holder', ...at, address: service.address, mac: 'm', previous: 'nfs01' });
    tell({ kind: 'announcer', ...at, address: service.address, mac: 'm', previous: 'n' });
    tell({ kind: 'server', ...at, address: service.address, previous: null });
    tell({ ...arp, gratuitous: true });
    tell({ ...arp, gratuitous: false, senderIp: '192.168.33.11' });
    tell({ ...arp, gratuitous: false, senderIp: '192.168.33.11', targetIp: '192.168.33.99' });
    const tcp = {
      kind: 'tcp',
      ...at,
      from: `${service.address}:2049`,
      to: '192.168.33.11:800',
      payloadBytes: 0,
      first: false,
    } as const;
    const fromClient = { ...tcp, node: 'sv02', from: tcp.to, to: tcp.from };
    tell({ ...tcp, flags: ['RST'] });
    tell({ ...fromClient, flags: ['SYN'] });
    tell({ ...tcp, flags: ['SYN', 'ACK'] });
    tell({ ...tcp, flags: ['ACK'], payloadBytes: 40, first: true });
    tell({ ...fromClient, flags: ['ACK'], payloadBytes: 40, first: true });
    const fencing = {
      kind: 'fencing',
      atMs: at.atMs,
      node: 'nfs02',
      target: 'nfs01',
      action: 'reboot',
    } as const;
    tell({ ...fencing, outcome: 'asked' });
    tell({ ...fencing, outcome: 'done' });
    tell({ ...fencing, outcome: 'failed', reason: 'no answer' });
    tell({ ...fencing, action: 'on', outcome: 'done' });
    tell({ ...fromClient, flags: ['ACK'], payloadBytes: 40, again: true });
    tell({ ...fromClient, flags: ['ACK'], payloadBytes: 40, again: true });
    tell({ ...tcp, flags: ['ACK'], payloadBytes: 40, again: true });
    tell({ ...fromClient, flags: ['ACK'], payloadBytes: 40, silentMs: 60_000 });
    tell({ ...tcp, flags: ['ACK'], payloadBytes: 40, silentMs: 60_000 });
    tell({ kind: 'missed', atMs: journal.runStartMs + 2, count: 7 });
    expect(kinds()).to.deep.equal([
      'address-holder',
      'address-announcer',
      'service-holder',
      'address-announced',
      'address-asked',
      'connection-refused',
      'connection-attempt',
      'connection-accepted',
      'first-reply',
      'fence-asked',
      'fenced',
      'fence-failed',
      'powered-on',
      'retransmission',
      'retransmission',
      'request-unanswered',
      'sightings-missed',
    ]);
    expect(journal.events.filter((event) => event.kind.startsWith('fence'))).to.deep.equal(
      [
        ['fence-asked', 'nfs02 asks the host to fence nfs01 (reboot)'],
        ['fenced', 'nfs02 fenced nfs01 (reboot)'],
        ['fence-failed', 'nfs02 did not fence nfs01 (reboot): no answer'],
      ].map(([kind, text]) => ({
        atMs: 1,
        uncertaintyMs: 0,
        source: 'fabric',
        node: 'nfs02',
        kind,
        subject: 'nfs01',
        text,
        ...(kind === 'fenced' && { action: 'reboot' }),
      })),
    );
    expect(journal.events.find((event) => event.kind === 'address-announcer')).to.deep.include({
      mac: 'm',
      subject: service.address,
      text: `ARP from nfs02 says that ${service.address} is at m, before at n`,
    });
    const about = (kind: string): unknown =>
      journal.events.find((event) => event.kind === kind && event.source === 'fabric')?.subject;
    expect([about('connection-refused'), about('connection-attempt')]).to.deep.equal(['sv02', 'sv02']);
    await observers.stop();
  });

  it('tell a kind of segment between two machines once, and again after a silence or from another node', async () => {
    const { tell, observers, kinds, journal } = await rig();
    const accepted = (afterMs: number, node: string, port: number, client = '192.168.33.11'): void => {
      tell({
        kind: 'tcp',
        atMs: journal.runStartMs + afterMs,
        network: 'lan',
        node,
        from: `${service.address}:2049`,
        to: `${client}:${port}`,
        flags: ['SYN', 'ACK'],
        payloadBytes: 0,
        first: false,
      });
    };
    for (let n = 0; n < 30; n++) accepted(n * 100, 'nfs01', 800 + n);
    expect(kinds()).to.have.length(1);
    accepted(2950, 'nfs01', 900, '192.168.33.12');
    expect(kinds()).to.have.length(2);
    accepted(3000, 'nfs02', 901);
    accepted(3100, 'nfs02', 902);
    expect(kinds()).to.have.length(3);
    accepted(4101, 'nfs02', 903);
    expect(kinds()).to.have.length(4);
    await observers.stop();
  });

  it('watch a fenced node again when it has booted, without calling its monitors ended', async () => {
    const { tell, machine, done, kinds, journal } = await rig();
    const fencing = { kind: 'fencing', atMs: journal.runStartMs, node: 'nfs02', target: 'nfs01' } as const;
    machine('nfs01').disconnect = () => {
      followed(machine('nfs01'))[0]?.end(null);
    };
    tell({ ...fencing, action: 'reboot', outcome: 'done' });
    await eventually('it is watched again', () => followed(machine('nfs01')).length === 2);
    expect(done).to.include('reachable nfs01');
    expect(kinds()).to.deep.equal(['fenced']);
  });

  it('watch a fenced node before its fault is healed, and only once', async () => {
    const { tell, machine, observers, journal } = await rig();
    observers.leave('nfs01');
    machine('nfs01').disconnect = () => followed(machine('nfs01'))[0]?.end(null);
    tell({
      kind: 'fencing',
      atMs: journal.runStartMs,
      node: 'nfs02',
      target: 'nfs01',
      action: 'reboot',
      outcome: 'done',
    });
    await eventually('it is watched again', () => followed(machine('nfs01')).length === 2);
    await Promise.all([observers.rejoin('nfs01'), observers.rejoin('nfs01')]);
    expect(followed(machine('nfs01'))).to.have.length(2);
  });

  it('wait for the boot of a fenced node without power only when its fault is healed', async () => {
    const { tell, lab, done, observers, journal } = await rig();
    observers.leave('nfs01');
    lab.powerState = () => Promise.resolve('off');
    tell({
      kind: 'fencing',
      atMs: journal.runStartMs,
      node: 'nfs02',
      target: 'nfs01',
      action: 'off',
      outcome: 'done',
    });
    await new Promise(setImmediate);
    expect(done).not.to.include('reachable nfs01');
    await observers.rejoin('nfs01');
    expect(done).to.include('reachable nfs01');
  });

  it('say so when a fenced node is not seen again', async () => {
    const { tell, lab, kinds, journal } = await rig();
    lab.reachable = () => Promise.reject(new Error('no answer'));
    tell({
      kind: 'fencing',
      atMs: journal.runStartMs,
      node: 'nfs02',
      target: 'nfs01',
      action: 'off',
      outcome: 'done',
    });
    await eventually('it is noted', () => kinds().includes('monitor-ended'));
  });

  it('end what they began when one of them cannot begin', async () => {
    const fake = fakeLab();
    fake.machine('nfs02').calibrate = () => Promise.reject(new Error('no perl'));
    const starting = startObservers(
      fake.lab,
      { stack: fakeStack({ monitors: () => [monitor] }), settings: {} },
      service,
      startJournal(),
    );
    expect((await failureOf(starting)).message).to.equal('no perl');
    expect(fake.done).to.deep.equal(['stop observing']);
    expect(fake.machine('nfs01').streams.every((stream) => stream.stopped)).to.equal(true);
  });
});
