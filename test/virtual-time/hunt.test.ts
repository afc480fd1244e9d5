import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import type { Hunt } from '../../lab/results/hunts/hunt.ts';
import { lab, processesLeft } from '../e2e/rig.ts';
import { onShared, sharedName } from './shared-cluster.ts';

describe('a hunt', () => {
  let finding: { run: string; file: string };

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
    expect(findings.map(({ harm }) => [harm.kind, harm.cause])).to.deep.equal([
      ['lost-writes', 'both servers were active'],
    ]);
    finding = { run: findings[0]?.replay?.run ?? '', file: join(folder, 'finding-1.yaml') };
    // If the runs differ, the message says where.
    const first = readdirSync(folder, { recursive: true, encoding: 'utf8' }).find((file) =>
      file.endsWith('record.json'),
    );
    const compared = await lab('compare', join(folder, first ?? ''), finding.run);
    expect(compared.stdout, compared.stdout + compared.stderr).to.include('The runs are identical:');
    expect(findings[0]?.replay?.isIdentical).to.equal(true);
    expect((await lab('scenario', finding.file, '--check')).status).to.equal(0);
    const again = await lab('hunt', '--resume', '--no-remedy', '--json');
    expect(again.stderr).to.not.include('inject');
    expect((JSON.parse(again.stdout) as Hunt).findings).to.deep.equal(findings);
    expect(processesLeft()).to.deep.equal([]);
  });

  it('hands over a run that can be stopped just before an event', async () => {
    const { status, stderr } = await lab('replay', finding.run, finding.file, '--until', 'promoted-50ms');
    expect(status, stderr).to.equal(0);
    const roleAfter = async (seconds: number): Promise<string> =>
      (await lab('ssh', 'nfs02', '--', `sleep ${seconds}; cat /proc/drbd`)).stdout;
    expect(await roleAfter(0)).to.include('ro:Secondary/');
    expect(await roleAfter(0.2)).to.include('ro:Primary/');
    await lab('down', sharedName);
  });
});
