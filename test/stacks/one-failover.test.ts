import { join } from 'node:path';
import { expect } from 'chai';
import { stacks } from '../../lab/cli/registry/stacks.ts';
import { lab, processesLeft } from '../e2e/rig.ts';
import { expectVerdict, soundRun } from '../e2e/sound-run.ts';
import { expectPhasesToAddUp, failedChecks } from './stack-survives.ts';

const crash = join(import.meta.dirname, '..', '..', 'bench', 'advice', 'crash.ts');

/** every-stack.test.ts runs with the articles' own timers. */
const shorterWaits: Record<string, string[]> = {
  'heartbeat-etch-apache': ['deadtime=15', 'initdead=30', 'probe.intervalMs=500'],
  'heartbeat-etch-iscsi': ['probe.intervalMs=500'],
  'heartbeat-lenny-vm': ['deadtime=10', 'probe.intervalMs=500'],
  // It has no setting for the grace period, in which the monitors take most of the CPU time.
  'pacemaker-centos7': [
    'monitorInterval=120',
    'drbd.monitorInterval=120',
    'drbd.monitorDelay=0',
    'probe.intervalMs=1000',
  ],
  'pacemaker-nfs': ['nfs.leaseTime=15', 'nfs.graceTime=15', 'probe.intervalMs=500'],
};

// The quickest run of each stack. The server does not return, which would double the time.
describe('one failover', () => {
  for (const { name } of stacks)
    it(`of ${name} is measured and explained, and loses no write`, async () => {
      const run = await soundRun(crash, name, shorterWaits[name]).finally(() => lab('down', name, '--purge'));
      expectVerdict(run, 4, failedChecks[name]);
      expectPhasesToAddUp(run.record);
      expect(run.record.final?.active).to.deep.equal(['nfs02']);
      expect(run.record.clients.map(({ lost }) => lost)).to.deep.equal([0, 0]);
      expect(processesLeft()).to.deep.equal([]);
    });
});
