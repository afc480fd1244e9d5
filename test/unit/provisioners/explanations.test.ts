import { expect } from 'chai';
import { stacks } from '../../../lab/cli/registry/stacks.ts';
import { resolveSettings } from '../../../lab/stack/settings.ts';
import type { PhaseMarker, Stack, Takeover } from '../../../lab/stack.ts';
import { heartbeatEtchApache } from '../../../provisioners/heartbeat-etch-apache.ts';
import { heartbeatEtchIscsi } from '../../../provisioners/heartbeat-etch-iscsi.ts';
import { heartbeatLennyVm } from '../../../provisioners/heartbeat-lenny-vm.ts';
import { heartbeatSarge } from '../../../provisioners/heartbeat-sarge.ts';
import { pacemakerCentos7 } from '../../../provisioners/pacemaker-centos7.ts';
import { pacemakerNfs } from '../../../provisioners/pacemaker-nfs.ts';
import { explainsTakeovers } from './explains-takeovers.ts';
import { noFailback, shorterDeadtimes } from '../../../lab/software/heartbeat/advice.ts';
import { shorterTokens } from '../../../lab/software/corosync/advice.ts';
import { shorterGrace, shorterTimeo } from '../../../lab/software/nfs/advice.ts';

type Overrides = Readonly<Record<string, string>>;

const lost: Takeover = { cause: 'node-lost', from: 'nfs01', to: 'nfs02', emulated: true };
const planned: Takeover = { cause: 'planned', from: 'nfs02', to: 'nfs01', emulated: true };

function settings(stack: Stack, overrides: Overrides): ReturnType<typeof resolveSettings> {
  return resolveSettings(stack, overrides);
}

function timingOf(stack: Stack, overrides: Overrides = {}): ReturnType<Stack['timing']> {
  return stack.timing(lost, settings(stack, overrides));
}

function timersOf(stack: Stack, overrides: Overrides = {}): string[] {
  return timingOf(stack, overrides).timers.map((timer) => timer.name);
}

function changesOf(stack: Stack, phase: string, overrides: Overrides = {}, takeover = lost): string[] {
  const marker = stack.phases(takeover, settings(stack, overrides)).find(({ name }) => name === phase);
  return (marker?.shorten ?? []).map(({ change }) => change);
}

describe('what explanations and predictions need', () => {
  const variants: [Stack, Overrides][] = [
    [heartbeatSarge, { 'heartbeat.media': 'eth+serial' }],
    [heartbeatSarge, { 'nfs.version': '4.1' }],
    [heartbeatSarge, { 'nfs.version': '4.2', 'nfs.leaseTime': '10', 'nfs.graceTime': '15' }],
    [heartbeatSarge, { 'nfs.mountOptions': 'soft,proto=tcp,timeo=50,retrans=2' }],
    [heartbeatSarge, { deadtime: '5', warntime: '3', autoFailback: 'off' }],
    [heartbeatEtchApache, { 'heartbeat.media': 'eth+serial' }],
    [heartbeatEtchIscsi, { 'iscsi.ha': 'off' }],
    [heartbeatEtchIscsi, { 'iscsi.noopInterval': '0', 'iscsi.noopTimeout': '0' }],
    [heartbeatLennyVm, { 'vm.autostart': 'off' }],
    [pacemakerCentos7, { fencing: 'host' }],
    [pacemakerCentos7, { fencing: 'host', token: '12000' }],
    [pacemakerNfs, { 'fencing.delay': '0', token: '10000' }],
    [pacemakerNfs, { fencing: 'none', 'drbd.fencing': 'dont-care' }],
  ];
  for (const [stack, overrides] of variants) {
    const what = Object.entries(overrides).map((pair) => pair.join('='));
    it(`${stack.name} has with ${what.join(', ')}`, () => {
      explainsTakeovers(stack, settings(stack, overrides));
    });
  }

  for (const stack of stacks)
    it(`${stack.name} has: timers when a node is lost`, () => {
      expect(timersOf(stack)).not.to.be.empty;
    });

  const phasesWith = (phases: (own: PhaseMarker[]) => PhaseMarker[]): Partial<Stack> => ({
    phases: (takeover, values) => phases(heartbeatSarge.phases(takeover, values)),
  });
  const bad: [string, Partial<Stack>, RegExp][] = [
    [
      'a term that is meant for no phase',
      { budget: () => ({ seconds: 900, terms: [{ name: 'odd', seconds: 900, from: 'nothing' }] }) },
      /odd/,
    ],
    ['a term for a phase that it lacks', phasesWith((own) => own.slice(1)), /detection/],
    [
      'a phase without a term',
      phasesWith((own) => [...own, { name: 'boot', matches: () => false }]),
      /phases with a term/,
    ],
    [
      'advice without a source',
      phasesWith((own) =>
        own.map((phase) => ({
          ...phase,
          governedBy: 'it',
          shorten: [{ change: 'less of everything', risk: 'more of the rest', source: '' }],
        })),
      ),
      /length above 10/,
    ],
    [
      'clients that may take longer than the budget',
      {
        timing: () => ({
          timers: [],
          clients: { mostSeconds: () => 900, grows: false, from: '' },
          settings: [],
        }),
      },
      /to be at most/,
    ],
    [
      'timers of a planned takeover',
      { timing: (_takeover, values) => heartbeatSarge.timing(lost, values) },
      /to be empty|to be at most/,
    ],
  ];
  for (const [what, change, words] of bad)
    it(`is missing where there is ${what}`, () => {
      const stack = { ...heartbeatSarge, ...change };
      expect(() => {
        explainsTakeovers(stack, settings(stack, {}));
      }).to.throw(words);
    });
});

describe('timers of a takeover', () => {
  it('have the way of a heartbeat over a serial line, which the floor does not count on', () => {
    const media = { 'heartbeat.media': 'eth+serial' };
    expect(timersOf(heartbeatSarge)).to.deep.equal(['detection']);
    for (const [stack, baud] of [
      [heartbeatSarge, 19_200],
      [heartbeatEtchApache, 9600],
    ] as const) {
      const line = timingOf(stack, media).timers.find(({ name }) => name === 'serial line');
      expect(line).to.deep.include({ leastSeconds: 0, mostSeconds: 2000 / baud });
    }
  });

  it('have no fencing, whose time depends on the device', () => {
    const { timers } = timingOf(pacemakerCentos7, { fencing: 'host' });
    expect(timers).to.deep.equal(timingOf(pacemakerCentos7).timers);
  });

  it('are those of heartbeat before virtual machines and targets too', () => {
    for (const stack of [heartbeatLennyVm, heartbeatEtchIscsi]) {
      const { timers } = timingOf(stack, { deadtime: '20', keepalive: '2' });
      expect(timers[0]).to.deep.include({ leastSeconds: 18, mostSeconds: 20 });
      expect(stack.manager(settings(stack, { keepalive: '2' })).heartbeatIntervalMs).to.equal(2000);
    }
  });

  it('end no stall of a client whose target nobody takes over', () => {
    expect(timersOf(heartbeatEtchIscsi, { 'iscsi.ha': 'off' })).to.be.empty;
  });
});

describe('what clients add to a takeover', () => {
  it('has the grace period in it for NFSv4 only', () => {
    const v3 = timingOf(heartbeatSarge).clients;
    const v4 = timingOf(heartbeatSarge, { 'nfs.version': '4.1' }).clients;
    // The rest of timeo, 60 s, and 3 s for a refused connection; or 90 s of grace and another try.
    expect(v3.mostSeconds(40)).to.equal(20 + 3);
    expect(v4.mostSeconds(40)).to.equal(90 + 15);
  });

  it('is at most the timeout of a web client', () => {
    expect(timingOf(heartbeatLennyVm, { 'http.timeoutSeconds': '7' }).clients.mostSeconds(1000)).to.equal(7);
  });
});

describe('advice of a stack', () => {
  it('on the detection mentions missing fencing', () => {
    const risk = (stack: Stack, overrides: Overrides = {}): string | undefined =>
      stack.phases(lost, settings(stack, overrides))[0]?.shorten?.[0]?.risk;
    for (const stack of stacks.filter((each) => each !== pacemakerNfs))
      expect(risk(stack), stack.name).to.contain('without fencing');
    expect(risk(pacemakerNfs)).not.to.contain('without fencing');
    expect(risk(pacemakerNfs, { fencing: 'none', 'drbd.fencing': 'dont-care' })).to.contain(
      'without fencing',
    );
    expect(risk(pacemakerCentos7, { fencing: 'host' })).not.to.contain('without fencing');
  });

  it('never is to switch fencing off', () => {
    expect(changesOf(pacemakerCentos7, 'fence', { fencing: 'host' })).to.be.empty;
    expect(changesOf(pacemakerNfs, 'fence')[0]).to.contain('a smaller fencing.delay');
    expect(changesOf(pacemakerNfs, 'fence', { 'fencing.delay': '0' })).to.be.empty;
  });

  it('names values that the stack accepts', () => {
    for (const stack of stacks) {
      const own = settings(stack, {});
      const detections = [...shorterDeadtimes(own), ...shorterTokens(own)].map(({ advice }) => advice);
      const all = [...detections, shorterGrace(own), shorterTimeo(own), noFailback(own)];
      const sets = all.map((advice) => advice?.set).filter((set) => set !== undefined);
      expect(sets, stack.name).not.to.be.empty;
      for (const set of sets)
        settings(
          stack,
          Object.fromEntries(set.map((each) => [each.replace(/=.*/, ''), each.replace(/^[^=]*=/, '')])),
        );
    }
  });

  it('on a grace period is there where there is one', () => {
    expect(changesOf(heartbeatSarge, 'grace', { 'nfs.version': '4.1' })[0]).to.contain('nfs.graceTime');
  });

  it('on the way back of initiators follows from their settings', () => {
    const back = (overrides: Overrides): string =>
      changesOf(heartbeatEtchIscsi, 'reconnect', overrides).join();
    expect(back({}))
      .to.contain('a smaller iscsi.loginTimeout')
      .and.to.contain('a smaller iscsi.noopInterval');
    expect(back({ 'iscsi.noopInterval': '0', 'iscsi.noopTimeout': '0' })).to.contain('above 0');
    expect(back({ 'iscsi.ha': 'off' })).to.match(/^iscsi\.ha=on/);
  });

  it('on a virtual machine is about its file system and its clients', () => {
    expect(changesOf(heartbeatLennyVm, 'fsck')[0]).to.contain('e2fsck');
    expect(changesOf(heartbeatLennyVm, 'reconnect')[0]).to.contain('http.timeoutSeconds');
    expect(changesOf(heartbeatLennyVm, 'release', {}, planned)[0]).to.contain('autoFailback=off');
  });
});

describe('the risk of a shorter detection', () => {
  it('does not tell the owner of a twin with fence devices that there is no fencing', () => {
    const [detection] = shorterTokens({ token: 3000, 'fence.failing': 'none' });
    expect(detection?.advice.risk).to.include('it is then fenced, if your cluster fences');
  });
});
