import { execFileSync } from 'node:child_process';
import { readFileSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { inFolder } from '../../../cli/run-lab.ts';
import { planOf } from '../../../stack/plans/plan-of.ts';
import { withReservedSpace } from '../../../../../provisioners/model/plan.ts';

const mib = 1024 * 1024;
const allocatedMib = (path: string) => Math.floor((statSync(path).blocks * 512) / mib);

describe('the space that a plan reserves on the root file system', () => {
  /**
   * Runs the step in a folder that stands for /var/log, with a loop device of 8 MiB and so much free space.
   */
  function reserve(folder: string, freeMib: number, kept: string[]): string {
    const disk = join(folder, 'disk.img');
    writeFileSync(disk, 'data');
    truncateSync(disk, 8 * mib);
    const program = (name: string, text: string) => {
      writeFileSync(join(folder, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
    };
    program('losetup', `echo ${disk}`);
    program('stat', `[ "$1" != -f ] || exec echo '${freeMib * 256} * 4096'; exec /usr/bin/stat "$@"`);
    const step = withReservedSpace(planOf('current'), kept).sections.at(-1)?.steps[0];
    const script = (step?.kind === 'run' ? step.commands : []).join('\n').replaceAll('/var/log', folder);
    execFileSync('sh', ['-ec', script], { env: { PATH: `${folder}:${process.env['PATH'] ?? ''}` } });
    return disk;
  }

  it('covers the whole of each disk, and leaves its data alone', () =>
    inFolder((folder) => {
      const disk = reserve(folder, 1000, []);
      expect(allocatedMib(disk)).to.equal(8);
      expect(readFileSync(disk, 'latin1')).to.equal('data'.padEnd(8 * mib, '\0'));
      return Promise.resolve();
    }));

  it('does not cover a disk that would fill it', () =>
    inFolder((folder) => {
      expect(allocatedMib(reserve(folder, 260, []))).to.equal(0);
      return Promise.resolve();
    }));

  it('lets logs grow, also those that have no line yet, and changes no other file', () =>
    inFolder((folder) => {
      const [old, fresh, config] = [join(folder, 'old'), join(folder, 'fresh'), join(folder, 'ha.cf')];
      for (const path of [old, config]) writeFileSync(path, 'a line\n');
      reserve(folder, 1000, ['/var/log/old', '/var/log/absent/log', '/var/log/fresh', config]);
      expect([old, fresh, config].map(allocatedMib)).to.deep.equal([16, 16, 0]);
      expect([old, fresh].map((path) => readFileSync(path, 'utf8'))).to.deep.equal(['a line\n', '']);
      return Promise.resolve();
    }));
});
