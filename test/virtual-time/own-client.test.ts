import { expect } from 'chai';
import { digestOf } from '../../lab/results/digest.ts';
import type { RunRecord } from '../../lab/results/record.ts';
import { loadSentences } from '../../reports/run/load.ts';
import { lab } from '../e2e/rig.ts';
import { onShared, shortCut, undisturbedRuns } from './shared-cluster.ts';

describe("a client of one's own, under load", () => {
  it('has its planted faults reported exactly, and the same run for the same seed [long]', async () => {
    await undisturbedRuns();
    const client =
      '[ $LAB_CLIENT$LAB_CALL != sv022 ] || { echo planted >&2; exit 7; }; echo $LAB_CALL >>"$LAB_DIRECTORY/$LAB_CLIENT"';
    const verify =
      'cmp "$LAB_MOUNT/lab/$LAB_CLIENT" "$LAB_SUCCEEDED" && [ $LAB_CLIENT = sv02 ] || { echo wrong sum; exit 1; }';
    const flags = [
      '--client',
      client,
      '--set',
      `client.verify=${verify}`,
      '--load',
      'stream',
      '--set',
      'load.rate=256',
      '--seed',
      '7',
      '--json',
    ];
    const run = async () => {
      const { status, stdout, stderr } = await lab('scenario', shortCut, ...onShared, ...flags);
      expect(status, stderr).to.equal(1);
      // Results have no word of a command that may be a secret, even if the command prints it.
      expect(stdout).to.not.include('planted');
      // The settings of a client do not build the cluster again.
      expect(stderr).to.not.match(/provision\b/);
      return (JSON.parse(stdout) as RunRecord[])[0] ?? expect.fail('no record');
    };
    const record = await run();
    const [own, load] = ['own-client-works', 'load-works'].map((name) =>
      record.checks.find((each) => each.name === name),
    );
    expect(record.checks.filter(({ verdict }) => verdict !== 'pass')).to.deep.equal([own]);
    expect(own?.message).to.match(
      /^client\.verify on sv01 ended with status 1: "… …"; your client failed in 1 of \d+ calls; call 2 on sv02 ended with status 7: "…"; /,
    );
    expect(load?.verdict).to.equal('pass');
    expect(loadSentences(record).join(' ')).to.match(
      /\d KiB\/s before, .* afterwards\. The load was writing on sv01 and sv02 when/,
    );
    expect(digestOf(await run())).to.equal(digestOf(record));
  });
});
