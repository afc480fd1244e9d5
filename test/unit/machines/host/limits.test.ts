import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from 'chai';
import { limitsOf } from '../../../../lab/machines/host/limits.ts';
import { inFolder } from '../../cli/run-lab.ts';

const mib = (count: number) => `${count * 2 ** 20}\n`;

describe('the limits of a container', () => {
  const cases: [string, string, Record<string, string>, [number, number]][] = [
    ['are none without control groups', '', {}, [Infinity, Infinity]],
    [
      'are none if they say max',
      '0::/\n',
      { 'cpu.max': 'max 100000\n', 'memory.max': 'max\n' },
      [Infinity, Infinity],
    ],
    [
      'leave the page cache free, but not shared memory',
      '0::/\n',
      {
        'cpu.max': '150000 100000\n',
        'memory.max': mib(4096),
        'memory.current': mib(4000),
        'memory.stat': `shmem ${mib(500)}inactive_file ${mib(2000)}active_file ${mib(1000)}`,
      },
      [1.5, 3096],
    ],
    [
      'are the tightest of all groups above',
      '0::/ci.slice/job\n',
      {
        'ci.slice/cpu.max': '200000 100000\n',
        'ci.slice/job/cpu.max': '400000 100000\n',
        'ci.slice/job/memory.max': mib(512),
      },
      [2, 512],
    ],
    [
      'are read from version 1, where a container sees its group at the top',
      '4:memory:/docker/1f\n2:cpu,cpuacct:/docker/1f\n',
      {
        'cpu,cpuacct/cpu.cfs_quota_us': '300000\n',
        'cpu,cpuacct/cpu.cfs_period_us': '100000\n',
        'memory/memory.limit_in_bytes': mib(2048),
        'memory/memory.usage_in_bytes': mib(1024),
        'memory/memory.stat': `inactive_file ${mib(100)}total_inactive_file ${mib(100)}`,
      },
      [3, 1124],
    ],
  ];
  for (const [title, groups, files, [cores, freeMemoryMib]] of cases)
    it(title, () =>
      inFolder((root) => {
        const all = Object.entries(files).map(([name, text]) => [`sys/fs/cgroup/${name}`, text]);
        for (const [name = '', text = ''] of [...all, ['proc/self/cgroup', groups]]) {
          mkdirSync(dirname(join(root, name)), { recursive: true });
          writeFileSync(join(root, name), text);
        }
        expect(limitsOf(root)).to.deep.equal({ cores, freeMemoryMib });
      }),
    );
});
