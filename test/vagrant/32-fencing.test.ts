import { expect } from 'chai';
import { join } from 'node:path';
import { hasFenceServerIfNeeded } from '../../lab/providers/vagrant/fencing/client.ts';
import type { RunRecord } from '../../lab/results/record.ts';
import { waitFor } from '../../lab/util/time/wait.ts';
import { lab, tool, workFolder } from './lab.ts';
import { expectPass, runScenario } from './scenario.ts';

const directory = (): string => join(workFolder(), '.lab', 'pacemaker-nfs');

/**
 * The calculated limit leaves 5 s for the scheduler and for the handler of DRBD, which emulated machines
 * exceed.
 */
const longer = '--max-stall=40';

const fencings = ({ events }: RunRecord): string[] =>
  events.filter(({ kind, source }) => kind === 'fenced' && source === 'capture').map(({ text }) => text);

describe('fencing on libvirt', () => {
  before(async () => {
    // An emulated server that was not the coordinator needs longer than the default delay to become it.
    const { status, stderr } = await lab(
      'up',
      'pacemaker-nfs',
      '--provider=libvirt',
      '--set=fencing.delay=15',
    );
    expect(status, stderr).to.equal(0);
  });
  after(async () => {
    if (process.env['LAB_TEST_KEEP'] === undefined) await lab('down', 'pacemaker-nfs', '--purge');
  });

  it('resets a halted server before the other one takes over', async () => {
    const ran = await runScenario('hard-halt');
    expectPass(ran);
    expect(fencings(ran.record)).to.deep.equal(['nfs02 fenced nfs01 (reboot)']);
  });

  it('lets the active server win a race, after a restore', async () => {
    const ran = await runScenario('fencing-race', longer);
    expectPass(ran);
    expect(fencings(ran.record)).to.deep.equal(['nfs01 fenced nfs02 (reboot)']);
  });

  it('survives the loss of the link of the cluster', async () => {
    expectPass(await runScenario('cluster-link-cut'));
  });

  it('ends when the machines end without lab', async () => {
    expect(await hasFenceServerIfNeeded(directory())).to.equal(true);
    for (const node of ['nfs01', 'nfs02', 'sv01', 'sv02'])
      await tool('virsh', ['destroy', `pacemaker-nfs-${node}`]);
    await waitFor(
      'the end of the fencing process',
      async () =>
        (await hasFenceServerIfNeeded(directory()))
          ? { done: false, state: 'it runs' }
          : { done: true, value: true },
      { timeoutMs: 60_000 },
    );
  });
});
