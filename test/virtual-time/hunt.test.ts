import { join } from 'node:path';
import { expect } from 'chai';
import type { Hunt } from '../../lab/results/hunt.ts';
import { lab, processesLeft } from '../e2e/rig.ts';
import { onShared } from './shared-cluster.ts';

describe('a hunt', () => {
  it('finds the split brain of a cluster without fencing, replays it, and does not repeat it when resumed', async () => {
    const { status, stdout, stderr } = await lab(
      'hunt',
      ...onShared,
      '--faults',
      'partition',
      '--tries',
      '1',
      '--no-remedy',
      '--json',
    );
    expect(status, stderr).to.equal(1);
    const { findings, folder } = JSON.parse(stdout) as Hunt & { folder: string };
    expect(findings.map(({ harm, replay }) => [harm.kind, harm.cause, replay?.isIdentical])).to.deep.equal([
      ['lost-writes', 'both servers were active', true],
    ]);
    expect((await lab('scenario', join(folder, 'finding-1.yaml'), '--check')).status).to.equal(0);
    const again = await lab('hunt', '--resume', '--no-remedy', '--json');
    expect(again.stderr).to.not.include('inject');
    expect((JSON.parse(again.stdout) as Hunt).findings).to.deep.equal(findings);
    expect(processesLeft()).to.deep.equal([]);
  });
});
