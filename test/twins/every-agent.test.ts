import { expect } from 'chai';
import { lab } from '../e2e/rig.ts';
import { example } from '../own-clusters/files.ts';
import { runOnTwin } from '../own-clusters/twin-run.ts';
import { coveringClusters } from './clusters.ts';

/**
 * These checks show that the service moved with its data. Others, such as locks-kept, judge the design of the
 * cluster.
 */
const requiredChecks = ['service-on-expected-node', 'no-acknowledged-write-lost', 'redundancy-restored'];

for (const name of coveringClusters)
  describe(`the twin of ${name}`, () => {
    after(() => lab('down', name, '--purge'));

    it('starts, and moves its service to the other server and back', async () => {
      const { checks, events } = await runOnTwin('planned-switchover', example(name));
      const passed = checks.filter(({ verdict }) => verdict === 'pass').map((check) => check.name);
      expect(passed, JSON.stringify(checks)).to.include.members(requiredChecks);
      expect(events.filter(({ kind }) => kind === 'resource-failed')).to.deep.equal([]);
    });
  });
