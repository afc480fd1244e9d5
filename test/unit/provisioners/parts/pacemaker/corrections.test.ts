import { spawnSync } from 'node:child_process';
import { expect } from 'chai';
import type { PlanStep } from '../../../../../lab/stack/plans/plan.ts';
import { fencePeerStep } from '../../../../../provisioners/parts/pacemaker/pacemaker-steps.ts';
import { portblockStep } from '../../../../../provisioners/parts/pacemaker/portblock-agent.ts';
import { folderWith, type Files } from '../../../../own-clusters/files.ts';

/** Runs a step on these files, which take the place of /usr/lib. */
function runOn(step: PlanStep, files: Files) {
  const commands = step.kind === 'run' ? step.commands : [];
  const input = commands.join('\n').replaceAll('/usr/lib', folderWith(files));
  return spawnSync('sh', ['-e'], { input, encoding: 'utf8' });
}

describe('the correction of portblock', () => {
  const runWith = (agent: string) =>
    runOn(portblockStep(['nfs01']), { 'ocf/resource.d/heartbeat/portblock': agent });

  it('accepts the agents of Debian 12 and 13', () => {
    expect(runWith('echo "^DROP${w}${1}${w}--${w}${src}"\n').status).to.equal(0);
    expect(runWith('echo "^DROP${w}${prot}${w}--${w}${src}"\n').status).to.equal(0);
  });

  it('fails with a hint for an agent that sed does not change', () => {
    const { status, stderr } = runWith('echo "^DROP +$1 +--"\n');
    expect(status).to.equal(1);
    expect(stderr).to.match(/^lab could not correct .*portblock, .*\nhint: /);
  });
});

describe('the correction of crm-fence-peer.sh', () => {
  const runWith = (handler: string) => runOn(fencePeerStep(['nfs01']), { 'drbd/crm-fence-peer.sh': handler });

  it('fails unless sed finds its line', () => {
    expect(runWith('\t# if it is not enabled, no point in waiting for it.\n').status).to.equal(0);
    expect(runWith('\t# wait for fencing\n').status).to.equal(1);
  });
});
