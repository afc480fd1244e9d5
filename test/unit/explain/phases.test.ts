import { expect } from 'chai';
import type { Phase } from '../../../lab/results/record.ts';
import type { TimelineEvent } from '../../../lab/results/events/timeline.ts';
import type { PhaseMarker } from '../../../lab/stack.ts';
import { eventAt, phasesIn } from '../../fixtures/one-stall.ts';
import { seededNumbers } from '../../fixtures/samples.ts';

/** The kind of event that ends each phase. */
const kinds = {
  detect: 'peer-dead',
  promote: 'promoted',
  mount: 'mounted',
  serve: 'serving',
  reconnect: 'connection-accepted',
  grace: 'grace-ended',
  resume: 'first-reply',
} as const;
type Name = keyof typeof kinds;

function marker(name: Name, governedBy?: string): PhaseMarker {
  return {
    name,
    matches: ({ kind, node }) => kind === kinds[name] && node === 'nfs02',
    ...(governedBy === undefined ? {} : { governedBy }),
  };
}

function event(name: Name, atMs: number, uncertaintyMs = 1): TimelineEvent {
  const subject = name === 'detect' ? 'nfs01' : name === 'reconnect' ? 'sv01' : 'r0';
  return eventAt(atMs, kinds[name], 'nfs02', { subject, uncertaintyMs, text: `${name} happened` });
}

const stallOf = (startMs: number, endMs: number, open = false) => ({ startMs, endMs, open, client: 'sv01' });

function phasesOf(stall: ReturnType<typeof stallOf>, steps: PhaseMarker[], events: TimelineEvent[]): Phase[] {
  return phasesIn({ ...stall, events, stack: { phases: () => steps } });
}

function outline(phases: readonly Phase[]): [string, number | null, string[]][] {
  return phases.map((phase) => [phase.name, phase.seconds, phase.includes]);
}

const markers = [marker('detect', 'deadtime=10'), marker('promote'), marker('serve')];

describe('the phases of a stall', () => {
  it('ends each phase at its event and the last one at the acknowledgement', () => {
    const events = [event('detect', 10_000), event('promote', 12_500, 2), event('serve', 20_000)];
    const phases = phasesOf(stallOf(1000, 24_000), markers, events);
    expect(outline(phases)).to.deep.equal([
      ['detect', 9, []],
      ['promote', 2.5, []],
      ['serve', 7.5, []],
      ['reconnect', 4, []],
    ]);
    expect(phases[0]?.governedBy).to.equal('deadtime=10');
    expect(phases[1]).to.deep.include({ startMs: 10_000, endMs: 12_500, uncertaintyMs: 3 });
    expect(phases[1]?.evidence).to.equal('promote happened (cluster on nfs02, ±2.0 ms)');
    expect(phases.at(-1)?.evidence).to.include('first acknowledgement');
  });

  it('does not depend on the order in which events arrived', () => {
    const events = [event('serve', 20_000), event('detect', 10_000), event('promote', 12_500)];
    expect(outline(phasesOf(stallOf(1000, 24_000), markers, events)).map(([, s]) => s)).to.deep.equal([
      9, 2.5, 7.5, 4,
    ]);
  });

  it('puts the time of an unobserved phase into the next observed one, which names it', () => {
    const phases = phasesOf(stallOf(0, 10_000), markers, [event('promote', 7000), event('serve', 8000)]);
    expect(outline(phases)).to.deep.equal([
      ['detect', null, []],
      ['promote', 7, ['detect']],
      ['serve', 1, []],
      ['reconnect', 2, []],
    ]);
    expect(phases[0]).to.deep.include({ observed: false, startMs: null, endMs: null });
    expect(phases[0]?.evidence).to.equal('its end was not observed');
  });

  it('calls a stall in which nothing was seen a slow write if it is short, and else unexplained', () => {
    expect(outline(phasesOf(stallOf(0, 3000), markers, []))).to.deep.equal([['write', 3, []]]);
    expect(outline(phasesOf(stallOf(0, 30_000), markers, []))).to.deep.equal([['unexplained', 30, []]]);
  });

  it('gives 0 s to a phase that was over before the stall began', () => {
    const events = [event('detect', 500), event('promote', 3000), event('serve', 4000)];
    const [detect] = phasesOf(stallOf(1000, 5000), markers, events);
    expect(detect).to.deep.include({ seconds: 0, observed: true, startMs: 1000, endMs: 1000 });
    expect(detect?.evidence).to.include('0.500 s earlier');
  });

  it('gives 0 s to a phase whose end came before that of the phase before it, and says so', () => {
    const events = [event('detect', 4000), event('promote', 3000), event('serve', 5000)];
    const phases = phasesOf(stallOf(1000, 6000), markers, events);
    expect(outline(phases).map(([, s]) => s)).to.deep.equal([3, 0, 1, 1]);
    expect(phases[1]?.evidence).to.include('1.000 s earlier');
  });

  it('takes the first event after the previous phase', () => {
    const events = [event('promote', 2000), event('detect', 4000), event('promote', 4500)];
    const phases = phasesOf(stallOf(1000, 6000), markers, events);
    expect(phases[1]).to.deep.include({ seconds: 0.5, endMs: 4500 });
  });

  it('does not let an event after the acknowledgement explain the stall', () => {
    const events = [event('detect', 2000), event('promote', 3000), event('serve', 9000)];
    expect(outline(phasesOf(stallOf(1000, 6000), markers, events))).to.deep.equal([
      ['detect', 1, []],
      ['promote', 1, []],
      ['serve', null, []],
      ['reconnect', 3, ['serve']],
    ]);
  });

  it('takes an event within its uncertainty of the acknowledgement for the end', () => {
    const events = [event('detect', 2000), event('promote', 3000), event('serve', 6004, 5)];
    const phases = phasesOf(stallOf(1000, 6000), markers, events);
    expect(outline(phases).slice(2)).to.deep.equal([['serve', 3, []]]);
    expect(phases[2]?.endMs).to.equal(6000);
  });

  it('ends an open stall with a phase that says so, and leaves the time after the last step unexplained', () => {
    const phases = phasesOf(stallOf(1000, 6000, true), markers, [event('detect', 2000)]);
    expect(outline(phases)).to.deep.equal([
      ['detect', 1, []],
      ['unexplained', 4, []],
      ['open', 0, []],
    ]);
    expect(phases.at(-1)?.evidence).to.include('no acknowledged write');
  });

  it('takes from a reconnect marker only what governs it', () => {
    const withReconnect = [marker('promote'), marker('reconnect', 'timeo=50')];
    const events = [event('promote', 2000), event('reconnect', 2500)];
    const phases = phasesOf(stallOf(1000, 6000), withReconnect, events);
    expect(outline(phases)).to.deep.equal([
      ['promote', 1, []],
      ['reconnect', 4, []],
    ]);
    expect(phases[1]?.governedBy).to.equal('timeo=50');
  });

  const withGrace = [
    marker('promote'),
    marker('reconnect', 'timeo=600'),
    marker('grace'),
    marker('resume', 'its next try'),
  ];

  it('ends a reconnect that something follows at its event, and resume with the acknowledgement', () => {
    const events = [
      event('promote', 2000),
      event('reconnect', 4000),
      event('grace', 4500),
      event('resume', 4600),
    ];
    const phases = phasesOf(stallOf(1000, 6000), withGrace, events).slice(1);
    expect(outline(phases)).to.deep.equal([
      ['reconnect', 2, []],
      ['grace', 0.5, []],
      ['resume', 1.5, []],
    ]);
    expect(phases.map((phase) => phase.governedBy)).to.deep.equal(['timeo=600', undefined, 'its next try']);
  });

  it('does not blame the grace period if the client is still blocked after it', () => {
    const events = [event('promote', 2000), event('reconnect', 4000), event('grace', 4500)];
    expect(outline(phasesOf(stallOf(1000, 6000, true), withGrace, events))).to.deep.equal([
      ['promote', 1, []],
      ['unexplained', 4, []],
      ['open', 0, []],
    ]);
  });

  it('tells markers whose stall it is', () => {
    const own: PhaseMarker = {
      name: 'serve',
      matches: ({ kind, subject }, client) => kind === 'first-reply' && subject === client,
    };
    const events = [
      event('promote', 1500),
      { ...event('resume', 2000), subject: 'sv01' },
      { ...event('resume', 5000), subject: 'sv02' },
    ];
    const secondsOf = (client: string): number | null | undefined =>
      phasesOf({ ...stallOf(1000, 6000), client }, [own], events)[0]?.seconds;
    expect([secondsOf('sv01'), secondsOf('sv02')]).to.deep.equal([1, 4]);
  });

  it('adds up to the stall to the millisecond, whatever was seen and when', () => {
    for (let seed = 1; seed <= 200; seed++) {
      const next = seededNumbers(seed);
      next();
      const names = (Object.keys(kinds) as Name[]).slice(0, 1 + Math.floor(next() * 7));
      const startMs = next() * 100_000;
      const stall = stallOf(startMs, startMs + next() * 60_000, next() < 0.2);
      const events = Array.from({ length: Math.floor(next() * 20) }, () =>
        event(
          names[Math.floor(next() * names.length)] ?? 'detect',
          stall.startMs + (next() * 1.4 - 0.2) * (stall.endMs - stall.startMs),
          next() * 100,
        ),
      );
      const phases = phasesOf(
        stall,
        names.map((name) => marker(name)),
        events,
      );
      const observed = phases.filter((phase) => phase.observed);
      const told = `seed ${seed}`;
      const totalMs = observed.reduce((sum, phase) => sum + Math.round((phase.seconds ?? 0) * 1000), 0);
      expect(totalMs, told).to.equal(Math.round(stall.endMs - stall.startMs));
      expect(
        observed.every((phase) => (phase.seconds ?? -1) >= 0),
        told,
      ).to.equal(true);
      const included = observed.flatMap((phase) => phase.includes);
      const unobserved = phases.filter((phase) => !phase.observed).map((phase) => phase.name);
      expect(included, told).to.deep.equal(unobserved);
      let fromMs: number | null = stall.startMs;
      for (const phase of observed) {
        expect(phase.startMs, told).to.equal(fromMs);
        fromMs = phase.endMs;
      }
      expect(fromMs, told).to.equal(stall.endMs);
    }
  });
});
