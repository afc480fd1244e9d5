import { expect } from 'chai';
import { rehearse } from '../../lab/campaigns/tune/rehearsal.ts';
import type { RehearsedPlan } from '../../lab/rehearsed-plan.ts';
import { applyRequest } from '../../lab/campaigns/tune/runs.ts';
import { reloadCommand } from '../../lab/software/corosync/reload.ts';
import { equipOperator, runScript } from '../../scenarios/parts/rehearsal/operator.ts';
import { rehearsalScenarios } from '../../scenarios/parts/rehearsal/scenarios.ts';
import { usualScenario } from '../../scenarios/parts/usual-checks.ts';
import { inPcs, inXml, withoutGroup } from '../unit/own-cluster/patch/clusters.ts';
import { edited, filesOf, type Files } from './files.ts';
import { withPlan } from './rehearsal.ts';

const lostLocks = filesOf('lost-locks');
const timers = ['token=2350', 'power-nfs1.pcmk_delay_base=4s'];
const ofPacemaker = [
  'token=2000',
  'property.stonith-timeout=90s',
  'rsc_defaults.resource-stickiness=200',
  'files.monitor.timeout=50s',
  'files.monitor.on-fail=fence',
  'files.stop.timeout=70s',
];

const clusters: Record<string, [Files, string[]]> = {
  crmsh: [lostLocks, timers],
  pcs: [edited(inPcs, 'corosync.conf', 'version: 2', '$&\n    config_version: 7'), ['token=2000']],
  xml: [withoutGroup(inXml), ofPacemaker],
  heartbeat: [filesOf('heartbeat-nfs'), ['deadtime=6', 'warntime=3']],
  keepalived: [edited(filesOf('keepalived'), 'keepalived.conf', /nopreempt/, ''), ['advert_int=2']],
};

describe('a change plan [long]', function () {
  this.timeout('1h');
  for (const [name, [files, set]] of Object.entries(clusters))
    it(`is made and undone while clients write, for ${name}`, async () => {
      const rehearsal = await withPlan(name, files, set, ({ runs, variant }) => rehearse(runs, variant, []));
      expect(rehearsal).to.include({ problem: null, verdict: 'pass', isWhole: true });
      expect(rehearsal?.costs[0]).to.include({ stage: 1, errors: 0 });
      expect(rehearsal?.costs[0]?.stallSeconds).to.be.below(1);
    });
});

describe('a change plan with a planted flaw [long]', function () {
  this.timeout('1h');

  function withScript(plan: RehearsedPlan, change: (text: string) => string): RehearsedPlan {
    const { 'apply.sh': apply, 'undo.sh': undo } = plan.scripts;
    expect(change(apply)).not.to.equal(apply);
    return { ...plan, scripts: { 'apply.sh': change(apply), 'undo.sh': undo } };
  }

  /** Returns what the check plan-works says about the changed script. */
  const problemWith = (change: (text: string) => string) =>
    withPlan('crmsh', lostLocks, timers, async ({ runs, variant, plan }) => {
      const route = { ...(variant.route ?? expect.fail()), ...rehearsalScenarios(withScript(plan, change)) };
      const { outcome } = (await runs.measure(applyRequest(route))) ?? expect.fail();
      return outcome.checks.find(({ name, verdict }) => name === 'plan-works' && verdict === 'fail')?.message;
    });

  it('fails with one reload of Corosync, and undoes the stage', async () => {
    const problem = await problemWith((text) =>
      text.replace(`\n${reloadCommand}\n`, '\ncorosync-cfgtool -R\n'),
    );
    expect(problem).to.match(/ended with status 2: .*Let Corosync read its file again.*WRONG: .*knet_ping/);
  });

  it('fails for a change that the patch does not have, although every check passes', async () => {
    const problem = await problemWith((text) =>
      text.replace('set nfs_server_scope nfs\n', '$&crm resource meta share set priority 5\n'),
    );
    expect(problem).to.match(/other changes than the patch: it has '\+ cib share .*name=priority value=5'/);
  });

  it('undoes a failed stage, and stays in maintenance mode with its port open if it cannot', async () => {
    const seen: Record<string, { status: number; output: string; state: string }> = {};
    const portblock = '/usr/lib/ocf/resource.d/lab/portblock';
    const state = `crm_attribute -n maintenance-mode -q -d false; iptables -S | grep -c DROP || true`;
    await withPlan('crmsh', lostLocks, timers, ({ runs, variant, plan }) => {
      const scenario = usualScenario({
        name: `planted-failures-${Date.now()}`,
        title: 'Steps of a plan fail',
        question: 'Is the cluster safe afterwards?',
        async run(stage) {
          const onServers = async (command: string) => {
            for (const node of stage.servers) await stage.read(node, command);
          };
          const run = async (name: string, call: string) => {
            const result = await runScript(stage, call);
            const active = await stage.settled({ forMs: 1000 });
            await stage.clientsWrite();
            seen[name] = {
              ...result,
              state: (await stage.read(active, state)).split(/\s+/).join(' ').trim(),
            };
          };
          await equipOperator(stage, plan);
          await run('too early', 'apply.sh 2');
          await run('first', 'apply.sh 1');
          await run('again', 'apply.sh 1');

          // The agent closes the port, and does not open it again.
          await onServers(
            `sed -i '1a [ "$1 $OCF_RESKEY_action" != "start unblock" ] || exit 1' ${portblock}`,
          );
          await run('step fails', 'apply.sh 2');

          await onServers(
            `printf '#!/bin/sh\\ncase $1 in --refresh) exit 1; esac\\nexec /usr/sbin/crm_resource "$@"\\n' >/usr/local/bin/crm_resource; chmod +x /usr/local/bin/crm_resource`,
          );
          await run('undo fails', 'apply.sh 2');
          await onServers(`rm /usr/local/bin/crm_resource; sed -i 2d ${portblock}`);
          await run('undo by hand', 'undo.sh 2');

          await onServers(
            `printf '#!/bin/sh\\nsystemctl stop ssh; pkill -x sshd\\n' >/usr/local/bin/crm; chmod +x /usr/local/bin/crm`,
          );
          await run('connection breaks', 'apply.sh 2');
          await onServers('rm /usr/local/bin/crm; systemctl start ssh');
          await run('continued', 'apply.sh 2');
        },
      });
      return runs.measure({
        title: 'planted failures',
        spec: (variant.route ?? expect.fail()).spec,
        scenario,
      });
    });
    const outputs = Object.values(seen)
      .map(({ output }) => output)
      .join('\n\n');
    const ends = Object.entries(seen).map(([name, each]) => `${name}: ${each.status}, ${each.state}`);
    expect(ends, outputs).to.deep.equal([
      'too early: 1, false 0',
      'first: 0, false 0',
      'again: 0, false 0',
      'step fails: 2, false 0',
      'undo fails: 3, TruE 0',
      'undo by hand: 0, false 0',
      'connection breaks: 3, TruE 0',
      'continued: 0, false 0',
    ]);
    for (const name of ['undo fails', 'connection breaks'])
      expect(seen[name]?.output).to.match(/nothing fails over[^]*sh undo\.sh 2/);
  });
});
