import { expect } from 'chai';
import { execa } from 'execa';
import { guestProgram } from '../../../../lab/util/programs/guest-program.ts';

const file = new URL('../../../../lab/run/writers/write-loop.pl', import.meta.url);

/**
 * Runs the loop on a clock of its own, with a write every second. Write 1 hangs. Returns when the writes 2
 * and 3 were due.
 */
async function dueAfterStallOf(seconds: number, maxLagMs = '60e3'): Promise<number[]> {
  const loop = guestProgram(file, { maxLagMs });
  const surroundings = `
    my ($first, $begin, $interval, $lifetime, $file, $clock) = (0, 0, 1000, 3600, undef, 0);
    BEGIN { *CORE::GLOBAL::select = sub { $main::waited = $_[3]; 0 } }
    sub now { $clock += 1e3 * $main::waited; $main::waited = 0; $clock }
    sub record { '' }
    sub operate { $clock += ${seconds}e3 if $_[0] == 1; 0 }
    sub report { print "$_[1]\\n"; exit if $_[0] == 3 }
  `;
  const { stdout } = await execa('perl', ['-e', surroundings + loop], { timeout: 20_000 });
  return stdout
    .split('\n')
    .slice(2)
    .map((ms) => Number(ms) / 1000);
}

describe('the schedule of a writer', () => {
  it('is kept after a stall of a minute, so that the writes that were due are made up', async () => {
    expect(await dueAfterStallOf(60)).to.deep.equal([2, 3]);
  });

  it('begins again after any stall, if missed writes are skipped', async () => {
    expect(await dueAfterStallOf(19, '$interval')).to.deep.equal([21, 22]);
    expect(await dueAfterStallOf(2, '$interval')).to.deep.equal([4, 5]);
    expect(await dueAfterStallOf(0.5, '$interval')).to.deep.equal([2, 3]);
  });

  it('begins again after a longer stall', async () => {
    expect(await dueAfterStallOf(61)).to.deep.equal([63, 64]);
  });
});
