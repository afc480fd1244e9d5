import { expect } from 'chai';
import { execa } from 'execa';
import { noFailedStartCommand } from '../../../../../provisioners/parts/pacemaker/pacemaker-steps.ts';

/** The element is one that crm_mon 2.1.5 printed, with a shorter reason. */
async function afterFailed(task: string) {
  const xml = `<failure op_key="notify_${task}_0" node="alpha" exitstatus="error" exitreason="sm-notify failed" exitcode="1" call="46" status="complete" last-rc-change="2035-01-01 00:00:42Z" queued="0" exec="297" interval="0" task="${task}"/>`;
  const input = `crm_mon() { case "$*" in *xml) echo '${xml}' ;; *) echo the reason ;; esac; }\n${noFailedStartCommand}`;
  const { exitCode, stderr } = await execa('sh', ['-e', '-s'], { input, reject: false });
  return [exitCode, stderr];
}

describe('the check that every resource could start', () => {
  it("fails with Pacemaker's status after a failed start", async () => {
    expect(await afterFailed('start')).to.deep.equal([1, 'the reason']);
  });

  it('passes after a failed monitor, which Pacemaker repairs', async () => {
    expect(await afterFailed('monitor')).to.deep.equal([0, '']);
  });
});
