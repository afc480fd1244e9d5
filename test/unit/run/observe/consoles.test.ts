import { expect } from 'chai';
import { watchConsoles } from '../../../../lab/run/observe/consoles.ts';
import { startJournal } from '../../../../lab/run/observe/journal.ts';
import { fakeLab } from '../../../fakes/lab.ts';

/** @param lastMs the time of the last frame of nfs02, on the clock of the run */
async function eventsFrom(printed: string, lastMs: number, isKnown = false) {
  const journal = startJournal();
  const { lab } = fakeLab();
  const network = { ...lab.network, lastFrameFromMs: () => Promise.resolve(journal.runStartMs + lastMs) };
  const consoleOf = (node: string) =>
    Promise.resolve(node === 'nfs02' ? printed : '[ 1.0] reboot: System halted\nlogin:');
  if (isKnown)
    journal.note(
      { source: 'fabric', kind: 'node-lost', subject: 'nfs02', text: '' },
      journal.runStartMs + lastMs,
    );
  await (
    await watchConsoles({ ...lab, network, console: consoleOf }, journal)
  )();
  return journal.events
    .filter(({ source }) => source === 'console')
    .map(({ kind, node, atMs }) => `${kind} ${node}${atMs < 0 ? ` ${atMs}` : ''}`);
}

describe('the consoles of a run', () => {
  const panic = 'nfs02 login: [   31.025] Kernel panic - not syncing: Fatal exception\r';
  const halt = '[   61.224662] reboot: System halted\r\n';

  it('show a panic that never reached a log, at the last frame if none followed', async () => {
    expect(await eventsFrom(panic, 0)).to.deep.equal(['kernel-crashed nfs02']);
    expect(await eventsFrom(panic, -9000)).to.deep.equal([
      'kernel-crashed nfs02 -9000',
      'node-lost nfs02 -9000',
    ]);
  });

  it('show a server that halted itself, and not one that the scenario halted', async () => {
    expect(await eventsFrom(halt, -9000)).to.deep.equal([
      'halted-itself nfs02 -9000',
      'node-lost nfs02 -9000',
    ]);
    expect(await eventsFrom('[ 61.2] reboot: Power down', -9000)).to.include('halted-itself nfs02 -9000');
    expect(await eventsFrom(halt, -9000, true)).to.deep.equal([]);
  });
});
