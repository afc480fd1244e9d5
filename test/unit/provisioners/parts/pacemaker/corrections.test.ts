import { spawnSync } from 'node:child_process';
import { expect } from 'chai';
import type { PlanStep } from '../../../../../lab/stack/plans/plan.ts';
import { fencePeerStep } from '../../../../../provisioners/parts/pacemaker/pacemaker-steps.ts';
import { folderWith, type Files } from '../../../../own-clusters/files.ts';

/** Runs a step on these files, which take the place of /usr/lib. */
function runOn(step: PlanStep, files: Files) {
  const commands = step.kind === 'run' ? step.commands : [];
  const input = commands.join('\n').replaceAll('/usr/lib', folderWith(files));
  return spawnSync('sh', ['-e'], { input, encoding: 'utf8' });
}

describe('the correction of crm-fence-peer.sh', () => {
  const runWith = (handler: string) => runOn(fencePeerStep(['nfs01']), { 'drbd/crm-fence-peer.sh': handler });

  it('fails unless sed finds its line', () => {
    expect(runWith('\t# if it is not enabled, no point in waiting for it.\n').status).to.equal(0);
    expect(runWith('\t# wait for fencing\n').status).to.equal(1);
  });

  it('accepts a handler that reads timestamps already', () => {
    expect(runWith('\tif [[ $crmd =~ ^[0-9]+$ ]]; then\n').status).to.equal(0);
  });
});
