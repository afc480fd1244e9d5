import { readdirSync } from 'node:fs';
import { expect } from 'chai';
import { TimeoutError } from '../../lab/util/errors.ts';
import { healLab } from '../../lab/faults/parts/heal-lab.ts';
import { failureOf } from '../fakes/failure.ts';
import type { FaultCase } from './fault-case.ts';
import { isSettled } from './looks.ts';
import { contextOf, injectAndDie, lab, restoreLab, untilBroken } from './rig.ts';

const files = readdirSync(new URL('faults/', import.meta.url)).sort();
const all = await Promise.all(
  files.map(async (file) => {
    const { cases } = (await import(`./faults/${file}`)) as { cases: FaultCase[] };
    return { file, cases };
  }),
);

/** One for each mechanism that heals a fault without its runner. */
const typical = ['disk-stall.ts', 'freeze.ts', 'halt.ts', 'link-cut.ts', 'partition.ts'];

const never = new AbortController().signal;
const standing = { ttlMs: 300_000, provenWithinMs: 120_000 };
/** Long enough to be seen, short enough to wait for. */
const shortTtlMs = 6000;
const showsWithinMs = 60_000;

describe('faults, on a real lab', () => {
  for (const { file, cases } of all)
    cases.forEach(({ what, node, make, broken, ttlMs = shortTtlMs, unsettles = false, endsAlone }, index) => {
      const long = typical.includes(file) && index === 0 ? '' : ' [long]';
      describe(`${file.replace(/\.ts$/, '')}: ${what}${long}`, () => {
        let isRestored = false;
        before(async () => {
          // The cuts of an earlier case can add up to more than a timer of DRBD or heartbeat.
          if (!(await isSettled(await lab()))) await restoreLab();
        });
        after(async () => {
          if (unsettles && !isRestored) await restoreLab();
        });

        it('is not proven while nothing is broken', async () => {
          expect(await broken(await lab())).to.equal(false);
          const untouched = make({ ttlMs: 1000, provenWithinMs: 1500 });
          const refused = await failureOf(untouched.proven(await contextOf(node)));
          expect(refused).to.be.instanceOf(TimeoutError);
        });

        it('bites, and heals, and heals twice', async () => {
          const fault = make(standing);
          const context = await contextOf(node);
          await fault.inject(context);
          try {
            const { proof } = await fault.proven(context);
            expect(proof).not.to.be.empty;
            await untilBroken(broken, true, showsWithinMs);
          } finally {
            await fault.heal(context);
          }
          await fault.heal(context);
          await fault.healed(context);
          await untilBroken(broken, false, showsWithinMs);
        });

        it('is healed by somebody else after its runner was killed', async () => {
          await injectAndDie(file, index, standing.ttlMs, true);
          const here = await lab();
          // A loose cable that nobody moves any more may be in.
          const stood = await broken(here);
          const healed = await healLab(here, never);
          if (endsAlone !== true) expect(healed.length > 0 || !stood, 'something was found').to.equal(true);
          await untilBroken(broken, false, showsWithinMs);
          expect(await healLab(here, never)).to.be.empty;
        });

        it('is gone after its runner was killed', async () => {
          const { ttlMs: endsAfterMs } = make(standing);
          await injectAndDie(file, index, ttlMs, endsAfterMs === undefined);
          if (endsAfterMs === undefined) {
            expect(await restoreLab()).to.equal('restored');
            isRestored = true;
          } else {
            await untilBroken(broken, true, showsWithinMs);
            await untilBroken(broken, false, ttlMs + showsWithinMs);
          }
          expect(await broken(await lab())).to.equal(false);
        });
      });
    });
});
