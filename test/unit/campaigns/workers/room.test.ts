import { expect } from 'chai';
import { jobsThatFit, type FreeResources } from '../../../../lab/campaigns/workers/room.ts';
import { heartbeatSarge } from '../../../../provisioners/heartbeat-sarge.ts';

const clusters = [heartbeatSarge.topology()];
const virtual: FreeResources = {
  memoryMib: 64_000,
  diskMib: 100_000,
  cores: 8,
  freeCores: 8,
  emulated: true,
  virtual: true,
};

describe('the number of jobs', () => {
  for (const [what, changes, asked, count, why] of [
    ['one for each free core in virtual time', { freeCores: 5 }, undefined, 5],
    ['one for two cores in emulated real time', { virtual: false }, undefined, 4],
    ['one for each core with KVM', { virtual: false, emulated: false }, undefined, 8],
    ['one on a host without any room', { freeCores: 0, memoryMib: 100 }, undefined, 1],
    ['more than the cores in virtual time, if asked', { cores: 2, freeCores: 0 }, 8, 8],
    ['what memory allows', { memoryMib: 2 * 2560 + 512 }, undefined, 2],
    [
      'reduced for memory',
      { memoryMib: 2 * 2560 + 511 },
      4,
      1,
      '1 job instead of 4: each needs 2560 MiB of memory, and 5631 MiB are free',
    ],
    [
      'reduced for disk space',
      { diskMib: 5000 },
      4,
      3,
      '3 jobs instead of 4: each needs 1536 MiB of disk space, and 5000 MiB are free',
    ],
    [
      'reduced for cores in real time',
      { virtual: false },
      6,
      4,
      '4 jobs instead of 6: in real time, each needs 2 cores, and there are 8',
    ],
  ] as const)
    it(`is ${what}`, () => {
      expect(jobsThatFit(asked, { ...virtual, ...changes }, clusters)).to.deep.equal({
        count,
        ...(why && { note: `note: ${why}` }),
      });
    });
});
