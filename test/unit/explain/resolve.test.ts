import { expect } from 'chai';
import { strengths, type Claim, type Strength } from '../../../lab/explain/claim.ts';
import { resolve } from '../../../lab/explain/resolve.ts';
import { seededRandom } from '../../../lab/util/seeded-random.ts';

type Named = Claim & { name: string };

function claim(name: string, fromMs: number, toMs: number, strength: Strength, phase?: string): Named {
  return { name, fromMs, toMs, strength, phase };
}

const stall = { startMs: 10, endMs: 100 };
const partsOf = (...claims: Named[]): string[] =>
  resolve(stall, claims).map((part) => `${part.fromMs}-${part.toMs} ${part.claim?.name ?? 'unexplained'}`);
const phasesOf = (...claims: Named[]): (string | undefined)[] =>
  resolve(stall, claims).map(({ phaseClaim }) => phaseClaim?.phase);

describe('the division of a stall among claims', () => {
  it('leaves the time that nothing claims unexplained', () => {
    expect(partsOf()).to.deep.equal(['10-100 unexplained']);
    expect(partsOf(claim('a', 20, 30, 'step'))).to.deep.equal([
      '10-20 unexplained',
      '20-30 a',
      '30-100 unexplained',
    ]);
  });

  it('ignores what lies outside the stall', () => {
    expect(partsOf(claim('a', -Infinity, Infinity, 'step'))).to.deep.equal(['10-100 a']);
    expect(partsOf(claim('before', 0, 10, 'proven'), claim('after', 100, 200, 'proven'))).to.deep.equal([
      '10-100 unexplained',
    ]);
  });

  it('lets a stronger claim interrupt a weaker one, but not the other way round', () => {
    expect(partsOf(claim('a', 10, 100, 'seen'), claim('b', 40, 60, 'stated'))).to.deep.equal([
      '10-40 a',
      '40-60 b',
      '60-100 a',
    ]);
    expect(partsOf(claim('a', 10, 100, 'seen'), claim('b', 40, 60, 'step'))).to.deep.equal(['10-100 a']);
  });

  it('prefers the earlier of two equal claims, even if both began before the stall', () => {
    expect(partsOf(claim('late', 5, 100, 'seen'), claim('early', 0, 50, 'seen'))).to.deep.equal([
      '10-50 early',
      '50-100 late',
    ]);
  });

  it('prefers the claim that is listed first if two equal ones begin together', () => {
    expect(partsOf(claim('a', 10, 100, 'seen'), claim('b', 10, 100, 'seen'))).to.deep.equal(['10-100 a']);
  });

  it('keeps the phases of weaker claims if the strongest names none', () => {
    const steps = [claim('a', 10, 40, 'step', 'promote'), claim('b', 40, 70, 'step', 'mount')];
    expect(phasesOf(claim('slow', 10, 100, 'seen'), ...steps)).to.deep.equal(['promote', 'mount', undefined]);
    expect(phasesOf(claim('cut', 10, 100, 'seen', 'outage'), ...steps)).to.deep.equal(['outage']);
  });

  it('does not call a time the wait of the client if a stronger claim explains it', () => {
    const wait = claim('wait', 10, 100, 'step', 'reconnect');
    expect(phasesOf(claim('slow', 10, 50, 'seen'), wait)).to.deep.equal([undefined, 'reconnect']);
  });

  it('covers any stall exactly, and gives each moment to the earliest of its strongest claims', () => {
    for (let seed = 1; seed <= 200; seed++) {
      let draws = 0;
      const below = (limit: number): number => Math.floor(limit * seededRandom(seed, String(draws++)));
      const startMs = below(10);
      const endMs = startMs + 1 + below(20);
      const claims = Array.from({ length: below(9) }, (_, n) => {
        const fromMs = below(30) - 5;
        return claim(`c${n}`, fromMs, fromMs + 1 + below(20), strengths[below(strengths.length)] ?? 'step');
      });
      const parts = resolve({ startMs, endMs }, claims);

      expect([...parts.map(({ fromMs }) => fromMs), endMs], `seed ${seed}`).to.deep.equal([
        startMs,
        ...parts.map(({ toMs }) => toMs),
      ]);
      parts.forEach((part, n) => {
        expect(part.toMs, `seed ${seed}`).to.be.above(part.fromMs);
        if (n > 0) expect(part.claim, `seed ${seed}`).not.to.equal(parts[n - 1]?.claim);
        for (let atMs = part.fromMs + 0.5; atMs < part.toMs; atMs++)
          expect(part.claim, `seed ${seed} at ${atMs}`).to.equal(winnerAt(atMs, claims));
      });
    }
  });
});

function winnerAt(atMs: number, claims: readonly Claim[]): Claim | undefined {
  const covering = claims.filter(({ fromMs, toMs }) => fromMs < atMs && atMs < toMs);
  const best = strengths.find((strength) => covering.some((each) => each.strength === strength));
  const strongest = covering.filter(({ strength }) => strength === best);
  const earliestMs = Math.min(...strongest.map(({ fromMs }) => fromMs));
  return strongest.find(({ fromMs }) => fromMs === earliestMs);
}
