import { basename } from 'node:path';
import { expect } from 'chai';
import type { RunRecord } from '../../lab/results/record.ts';
import { confirmedFindings } from '../../lab/advice/confirmed-findings.ts';
import { lab } from '../e2e/rig.ts';
import { edited, filesOf, folderWith } from './files.ts';
import { notPassed, runOnTwin } from './twin-run.ts';

const victimsOf = ({ events }: RunRecord) =>
  events.filter(({ kind }) => kind === 'fenced').map(({ subject }) => subject);

describe('a fencing race on a twin [long]', () => {
  let path: string;
  before(() => {
    path = folderWith(edited(filesOf('lost-locks'), 'crm.txt', / pcmk_delay_base=\S+/, ''));
  });
  after(() => lab('down', basename(path).toLowerCase(), '--purge'));

  it('takes both servers down without a delay, as the audit warns', async () => {
    const record = await runOnTwin('fencing-race', path);
    expect(victimsOf(record)).to.have.members(['nfs1', 'nfs2']);
    expect(notPassed(record)).to.include('active-server-survives');
    expect(confirmedFindings(record).map(({ id }) => id)).to.include('fence-race');
  });

  it('leaves the active server running with the advised delay', async () => {
    const record = await runOnTwin('fencing-race', path, 'power-nfs1.pcmk_delay_base=9s');
    expect(victimsOf(record)).to.deep.equal(['nfs2']);
    expect(notPassed(record)).to.deep.equal([]);
  });
});
