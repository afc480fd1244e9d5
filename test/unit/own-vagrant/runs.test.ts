import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect } from 'chai';
import { judgedAgain } from '../../../lab/cli/results/records.ts';
import type { RunRecord } from '../../../lab/results/record.ts';
import { terminalText } from '../../../reports/document/terminal.ts';
import { eachServerSection } from '../../../reports/runs/each-server.ts';
import { parseRecord } from '../../fixtures/kept-records.ts';
import { storiesOf } from '../../../reports/run/story.ts';
import { notCheckedOnProject, withClockJumps } from '../../../lab/own-vagrant/run/cautions.ts';

/** A real run on a Vagrant project. */
function runOf(name: string): RunRecord {
  const file = new URL(`../../fixtures/projects/runs/${name}.json.gz`, import.meta.url);
  return judgedAgain(parseRecord(gunzipSync(readFileSync(file)).toString(), name));
}

const notPassed = (record: RunRecord) =>
  judgedAgain(record).checks.flatMap(({ name, verdict }) => (verdict === 'pass' ? [] : `${name} ${verdict}`));
const tableOf = (...names: string[]) =>
  terminalText(eachServerSection(names.map(runOf)), { colour: false, width: 100 });

describe('runs on a Vagrant project', () => {
  it('pass a proven fault that stalls nobody, but not one without proof', () => {
    const record = runOf('halt-web1');
    expect(notPassed(record)).to.eql([]);
    const faults = record.faults.map((fault) => ({ ...fault, proof: [] }));
    expect(notPassed({ ...record, faults })).to.eql(['faults-proven unknown']);
  });

  it('fail if the service returns only with the server', () => {
    expect(notPassed(runOf('halt-proxy'))).to.eql(['service-returns fail']);
  });

  it('count the planted commits of Patroni, and quote the journals of programs that lab does not know', () => {
    const record = runOf('planted-commits');
    expect([record.clients[0]?.lost, notPassed(record)]).to.eql([25, ['no-acknowledged-write-lost fail']]);
    expect(JSON.stringify(storiesOf(record))).to.include('became inactive');
  });

  it('do not fail if a clock has jumped, unless a fault has moved it', () => {
    const before = new Map([['proxy', 600]]);
    const verdictOf = (record: RunRecord, lagSeconds: number) => {
      const fails = (facts: RunRecord) => facts.verdict === 'fail';
      return judgedAgain(withClockJumps(record, before, new Map([['proxy', lagSeconds]]), fails)).verdict;
    };
    const failed = runOf('halt-proxy');
    const frozen = failed.faults.map((fault) => ({ ...fault, effects: { power: 'frozen' as const } }));
    expect([601, 0, 1200].map((lag) => verdictOf(failed, lag))).to.eql(['fail', 'unknown', 'unknown']);
    expect(verdictOf({ ...failed, faults: frozen }, 660)).to.equal('fail');
    expect(verdictOf(runOf('halt-web1'), 0)).to.equal('pass');
  });

  it('say that they have not seen all files of a volume that may spread them', () => {
    const seen = { unfollowed: [], hasAskedHealth: true, hasSkippedLock: false, expectsNoTakeover: false };
    const gapsOn = (type: string) =>
      notCheckedOnProject({ file: 'Vagrantfile', targets: [] }, { ...seen, mountTypes: [type] });
    expect([gapsOn('fuse.glusterfs').length, gapsOn('nfs4').length]).to.eql([1, 0]);
  });

  it('show a single point of failure in one table', () => {
    const table = tableOf('halt-web1', 'halt-web2', 'halt-proxy');
    expect(table).to.include('proxy is a single point of failure');
    expect(tableOf('halt-web1', 'halt-web2')).to.not.include('single point');
  });
});
