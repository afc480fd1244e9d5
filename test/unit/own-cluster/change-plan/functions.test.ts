// The conditions that test/agents/change-plan.test.ts cannot meet on its two servers with Pacemaker.
import { spawnSync } from 'node:child_process';
import { expect } from 'chai';
import { functionsFor } from '../../../../lab/own-cluster/change-plan/functions.ts';
import { folderWith } from '../../../own-clusters/files.ts';

/** @param programs shell functions that stand in for programs of the server */
function run(command: string, programs = '', files: Record<string, string> = {}): string {
  const script = `${functionsFor([command])}\n${programs}\n${command} && echo holds || echo fails`;
  const options = { cwd: folderWith(files), encoding: 'utf8', timeout: 60_000 } as const;
  return spawnSync('sh', ['-ec', script], options).stdout.trim();
}

describe('a condition of a change plan', () => {
  it('lets a server that only votes be in standby, but not the only one that could take over', () => {
    const healthOf = (...standby: boolean[]) => {
      const status = standby.map((each) => `<node name="n" online="true" standby="${each}"/>\n`).join('');
      return run('is_healthy', 'cibadmin() { :; }; crm_mon() { cat status; }', { status });
    };
    expect(healthOf(false, false, true)).to.equal('holds');
    expect(healthOf(false, true)).to.equal('No server can take over.\nfails');
  });

  for (const command of ['is_healthy', 'answer_monitors app', 'would_only_restart', 'cib_lacks //group'])
    it(`has failed if Pacemaker does not answer: ${command}`, () => {
      const programs = 'cibadmin() { return 102; }; crm_node() { echo a; }; timeout() { :; }';
      expect(run(command, programs)).to.match(/fails$/);
    });

  it('does not take a missing answer for the end of maintenance mode', () => {
    const command = '{ maintenance_mode || echo overwritten; }';
    expect(run(command, 'cibadmin() { echo; }')).to.equal('overwritten\nholds');
    expect(run(command, 'cibadmin() { return 102; }')).to.equal('');
  });

  it('finds a file that has changed since its program has started or reloaded', () => {
    const started = 'pgrep() { echo 1; }; ps() { echo 3600; }';
    const reloaded = (when: string) =>
      `systemctl() { echo "ExecReload={ path=/bin/kill ; start_time=[$(date -u -d '${when}' '+%a %F %T UTC')] ; stop_time=[n/a] }"; }`;
    const changed = (when: string, reload = 'systemctl() { :; }') =>
      run('has_read_its_files keepalived conf', `${started}; ${reload}; touch -d '${when}' conf`);
    const pending = 'conf is newer than what keepalived has read.\nfails';
    expect(changed('-2 hours')).to.equal('holds');
    expect(changed('-30 minutes')).to.equal(pending);
    expect(changed('-30 minutes', reloaded('-20 minutes'))).to.equal('holds');
    expect(changed('-10 minutes', reloaded('-20 minutes'))).to.equal(pending);
  });

  it('finds a stage of another plan that is half done', () => {
    const settled = {
      'lab-own-quiet/saved': '',
      'lab-old-quiet.undone-1/saved': '',
      'lab-old-lease/saved': '',
    };
    const command = 'no_other_plan_is_half_done ./lab-own-';
    expect(run(command, '', { ...settled, 'lab-old-lease/done': '' })).to.equal('holds');
    expect(run(command, '', settled)).to.equal('./lab-old-lease is half done.\nfails');
  });

  it('leaves out the replicas that an undo must not start or connect', () => {
    const drbdadm = `drbdadm() { case $1-$2 in
      *-down) return 10;; cstate-split) echo StandAlone;; dstate-broken) echo Diskless/UpToDate;;
      cstate-*) echo WFConnection;; *) echo UpToDate/DUnknown;; esac; }`;
    expect(run('working_replicas down split broken waiting', drbdadm)).to.equal('waiting\nholds');
  });
});
