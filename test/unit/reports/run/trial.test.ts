import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect } from 'chai';
import { judgedAgain } from '../../../../lab/cli/results/records.ts';
import type { RunRecord } from '../../../../lab/results/record.ts';
import { recordOf } from '../../../../lab/store/read-record.ts';
import { verdictSentence } from '../../../../reports/run/verdict.ts';
import { galleryRun } from '../../../fixtures/gallery.ts';

const text = gunzipSync(readFileSync(new URL('../../../fixtures/trial.json.gz', import.meta.url))).toString();
/** A real trial of power-cut, which ended while the server had no power. It has lost a lock. */
const trial = recordOf(JSON.parse(text), 'trial');

const failedChecks = ({ checks }: RunRecord): string[] =>
  checks.filter(({ verdict }) => verdict === 'fail').map(({ name }) => name);

describe('the report of a trial', () => {
  it('does not fail it for its early end, and says what it is', () => {
    const record = judgedAgain({ ...trial, locks: null });
    expect(record.verdict).to.equal('unknown');
    expect(verdictSentence(record)).to.match(/^This run was a trial of a tuning/);
  });

  it('fails it for harm that it has seen', () => {
    expect(failedChecks(judgedAgain(trial))).to.deep.equal(['locks-kept']);
  });

  it('still fails a whole run that ends like that', () => {
    const record = judgedAgain({ ...trial, isTrial: undefined });
    expect(failedChecks(record)).to.include('faults-proven');
    expect(verdictSentence(record)).not.to.include('trial');
  });

  it('takes no older run that broke, and no whole one, for a trial', () => {
    const broken = { ...(JSON.parse(text) as object), broken: 'nfs2 ended unexpectedly' };
    expect(recordOf(broken, 'trial').isTrial).to.equal(undefined);
    expect(
      ['busy-mount', 'no-disk', 'older-pacemaker', 'dbus-stops-first'].filter(
        (name) => galleryRun(name).isTrial,
      ),
    ).to.deep.equal([]);
  });
});
