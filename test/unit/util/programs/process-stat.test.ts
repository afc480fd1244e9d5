import { expect } from 'chai';
import { parseProcessStat, processStat } from '../../../../lab/util/programs/process-stat.ts';

const stat = (state: string, threads: number) =>
  parseProcessStat(
    `10572 (qemu) Z x) ${state} 1 10510 1667 34816 10600 4194304 236 0 1 0 70 5 900 900 20 0 ${threads} 0 714666 8077312 1193`,
  );

describe('the state of a process', () => {
  it('is read after its name, which may look like other fields', () => {
    expect(stat('R', 1)).to.deep.equal({
      hasExited: false,
      hasClosedFiles: false,
      group: 10510,
      foregroundGroup: 10600,
      cpuTicks: 75,
      startTime: '714666',
    });
  });

  it('has open files until the last thread has exited', () => {
    expect(stat('Z', 3)).to.include({ hasExited: true, hasClosedFiles: false });
    expect(stat('Z', 1)).to.include({ hasExited: true, hasClosedFiles: true });
    expect(stat('X', 1)).to.include({ hasExited: true, hasClosedFiles: true });
  });

  it('is undefined if there is no such process', () => {
    expect(processStat(2 ** 23)).to.equal(undefined);
  });
});
