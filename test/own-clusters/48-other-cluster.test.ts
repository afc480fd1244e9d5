// Change plans on a running twin that differs from the files for which they were written.
import { expect } from 'chai';
import type { Stage } from '../../lab/scenario.ts';
import { equipOperator, runScript } from '../../scenarios/parts/rehearsal/operator.ts';
import { usualScenario } from '../../scenarios/parts/usual-checks.ts';
import { edited, filesOf } from './files.ts';
import { withPlan } from './rehearsal.ts';

const initScript = '/etc/init.d/nfs-kernel-server';
const onDebian = {
  ...filesOf('lost-locks'),
  'etc/os-release': 'PRETTY_NAME="Debian GNU/Linux 12 (bookworm)"\n',
};
const plain = edited(onDebian, 'crm.txt', 'nfsd nfsserver', '$& params nfs_shared_infodir=/srv/nfs/state');
const withInitScript = edited(plain, 'crm.txt', '/srv/nfs/state', `$& nfs_init_script=${initScript}`);

/** Runs a command on the first server, and waits until Pacemaker has acted on it. */
async function change(stage: Stage, command: string): Promise<void> {
  const [node = ''] = stage.servers;
  await stage.runCommand({
    node,
    title: command,
    command: `${command}; crm_resource --wait`,
    timeoutMs: 300_000,
  });
}

describe('a change plan for other files [long]', function () {
  this.timeout('2h');

  it('harms nothing with an init script or another resource, and is undone with a failed one', async () => {
    const { 'apply.sh': stale } = await withPlan('plain', plain, [], ({ plan }) =>
      Promise.resolve(plan.scripts),
    );
    const unguarded = stale.replace(/^cib_lacks .*nfs_init_script.*/m, 'true');
    const ends: string[] = [];
    const outputs: string[] = [];
    const measured = await withPlan('init-script', withInitScript, [], ({ runs, variant, plan }) => {
      const scenario = usualScenario({
        name: `other-cluster-${Date.now()}`,
        title: 'The cluster differs from its files',
        question: 'Does the plan harm it?',
        async run(stage) {
          const run = async (name: string, call: string) => {
            const active = await stage.active();
            const before = await stage.read(active, 'pgrep -ox nfsd');
            const { status, output } = await runScript(stage, call);
            await stage.settled({ forMs: 1000 });
            await stage.clientsWrite();
            const nfs = (await stage.read(active, 'pgrep -ox nfsd')) === before ? 'kept' : 'restarted';
            const state = `stat -c %a ${initScript}; crm_attribute -n maintenance-mode -q -d false`;
            ends.push(
              [`${name}:`, status, nfs, ...(await stage.read(active, state)).trim().split(/\s+/)].join(' '),
            );
            outputs.push(output);
            if (process.env['LAB_TEST_VERBOSE'] !== undefined)
              process.stdout.write(`${output}\n${ends.join('\n')}\n`);
          };
          const scripts = { ...plan.scripts, 'stale.sh': stale, 'unguarded.sh': unguarded };
          await equipOperator(stage, { ...plan, scripts });
          // A twin drops this parameter. After a refresh, Pacemaker sees no reason for a restart.
          await change(stage, 'crm_attribute --name maintenance-mode --update true');
          await change(stage, `crm_resource -r nfsd -p nfs_init_script -v ${initScript}`);
          await change(stage, 'crm_resource --refresh --force -r nfsd');
          await change(stage, 'crm_attribute --name maintenance-mode --delete');
          await run('plan from before the parameter', 'stale.sh 1');
          await run('the same without its condition', 'unguarded.sh 1');
          await run('first stage', 'apply.sh 1');

          await change(
            stage,
            'crm configure primitive report Dummy; crm configure order report-last nfs report',
          );
          await run('another resource', 'apply.sh 2');
          await change(stage, 'crm configure delete report-last');
          await run('second stage', 'apply.sh 2');

          await change(stage, 'crm resource param report set state /missing/state');
          await run('undo with a failed resource', 'undo.sh 2');
          await run('undo of the first stage', 'undo.sh 1');
        },
      });
      return runs.measure({ title: 'other cluster', spec: (variant.route ?? expect.fail()).spec, scenario });
    });
    expect(ends, outputs.join('\n\n')).to.deep.equal([
      'plan from before the parameter: 1 kept 755 false',
      'the same without its condition: 2 kept 755 false',
      'first stage: 0 kept 755 false',
      'another resource: 2 kept 755 false',
      'second stage: 0 kept 755 false',
      'undo with a failed resource: 0 kept 755 false',
      'undo of the first stage: 0 kept 755 false',
    ]);
    expect(outputs[1]).to.include('nfsd belongs here, and its monitor answers 5');
    expect(outputs[3]).to.include('Pacemaker would also do this: Restart report');
    expect(outputs[6]).to.match(/WARNING[^]*<failure op_key="report/);
    const { events, clients } = measured?.record ?? expect.fail();
    expect(events.filter(({ kind }) => kind.startsWith('fenc'))).to.deep.equal([]);
    expect(clients.map(({ lost }) => lost)).to.deep.equal([0, 0]);
  });
});
