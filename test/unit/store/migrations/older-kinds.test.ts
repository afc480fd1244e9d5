import { expect } from 'chai';
import { judgedAgain } from '../../../../lab/cli/results/records.ts';
import { keptRecord, keptRecords, parseRecord } from '../../../fixtures/kept-records.ts';

function read(name: (typeof keptRecords)[number], changes = {}) {
  return parseRecord(JSON.stringify({ ...JSON.parse(keptRecord(name)), ...changes }), name);
}

describe('a record from before version 21', () => {
  it('gets its kind', () => {
    expect(read('schema-20-hard-halt').kind).to.equal('built');
    expect(read('schema-11-libvirt-hard-halt').kind).to.equal('built');
    expect(read('schema-14-measured-halt').kind).to.equal('real');
    expect(read('schema-14-measured-halt', { provider: 'libvirt' }).kind).to.equal('project');
  });

  it('is a trial if it has one window, and nothing was read after it', () => {
    const { windows } = read('schema-20-hard-halt');
    const cutShort = { windows: windows.slice(0, 1), final: null, versions: {}, files: [] };
    expect(read('schema-20-hard-halt', cutShort).isTrial).to.equal(true);
    expect(read('schema-20-hard-halt', { ...cutShort, broken: 'QEMU has died' }).isTrial).to.equal(undefined);
    expect(keptRecords.filter((name) => read(name).isTrial)).to.eql([]);
  });

  it('gets the harms that its failed checks state today', () => {
    const harmsOf = ({ checks }: ReturnType<typeof read>) => checks.flatMap(({ harm }) => harm ?? []);
    const record = read('schema-17-lost-lock');
    expect(harmsOf(record)).to.eql(['lost-lock']);
    expect(harmsOf(judgedAgain(record))).to.eql(['lost-lock']);
    expect(harmsOf(read('schema-20-hard-halt'))).to.eql([]);
  });
});
