import { expect } from 'chai';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { debian12 } from '../../lab/machines/platforms/debian-12.ts';
import type { Lab, LabRequest, Provider } from '../../lab/provider.ts';
import { qemuProvider } from '../../lab/providers/qemu.ts';
import { silent } from '../../lab/util/progress.ts';
import { fakeTopology } from '../fakes/lab.ts';

const request: LabRequest = {
  name: 'flush',
  platform: debian12,
  topology: { ...fakeTopology, nodes: fakeTopology.nodes.slice(0, 1) },
};
const never = new AbortController().signal;

/**
 * Flushes 101 times, while another process keeps the CPU busy, and prints the median in ns: single ones take
 * twice as long.
 */
const program = `cat >/run/flushes.pl <<'end'
use Time::HiRes qw(clock_gettime CLOCK_MONOTONIC);
open my $file, '+>', '/root/flushed' or die;
my @seconds;
for (1 .. 101) {
  sysseek $file, 0, 0;
  syswrite $file, 'x' x 4096;
  my $start = clock_gettime(CLOCK_MONOTONIC);
  syscall(75, fileno $file) == 0 or die; # fdatasync
  push @seconds, clock_gettime(CLOCK_MONOTONIC) - $start;
}
printf '%.0f', 1e9 * (sort { $a <=> $b } @seconds)[50];
end
while :; do :; done & perl /run/flushes.pl; kill $!`;

describe('a flush of a disk in virtual time [long]', () => {
  let home: string;
  const withFlushMs = (flushMs: number): Provider =>
    qemuProvider({ home, time: 'virtual', virtualTime: { flushMs } });
  let lab: Lab | undefined;
  before(() => {
    home = mkdtempSync(join(tmpdir(), 'lab-flush-'));
  });
  after(async () => {
    lab?.close();
    await withFlushMs(0).destroy(request.name, { purge: true });
    rmSync(home, { recursive: true });
  });

  async function medianNs(flushMs: number): Promise<number> {
    lab?.close();
    lab = await withFlushMs(flushMs).restore(request, 'first', silent, never);
    return Number((await lab?.machine('sv01').exec(program))?.stdout);
  }

  it('takes the set time, and always the same', async function () {
    lab = await withFlushMs(0).up(request, silent, never);
    // Mocha's time limit must not count as a pending timer, which would make the clock follow the host's.
    (this.runnable().timer as NodeJS.Timeout).unref();
    await lab.snapshot('first', silent, never);
    const first = await medianNs(10);
    expect(first).to.be.within(10_000_000, 10_100_000); // with the system call
    expect(await medianNs(10)).to.equal(first);
  });
});
