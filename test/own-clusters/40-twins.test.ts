import { chmodSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { execa } from 'execa';
import type { Plan } from '../../lab/stack/plans/plan.ts';
import type { RunRecord } from '../../lab/results/record.ts';
import { systems } from '../../provisioners/twin/basics/system.ts';
import { lab, processesLeft, workFolder } from '../e2e/rig.ts';
import { example, folderWith } from './files.ts';
import { problemsOf } from './typed.ts';
import { notPassed, runOnTwin } from './twin-run.ts';

const onSouth = (command: string) => lab('ssh', '--name', 'heartbeat-nfs', 'south', '--', command);

describe('hard-halt on twins [long]', () => {
  let heartbeat: RunRecord;
  let pacemaker: RunRecord;

  before(async () => {
    // In virtual time, they do not disturb each other.
    [heartbeat, pacemaker] = await Promise.all([
      runOnTwin('hard-halt', example('heartbeat-nfs')),
      runOnTwin('hard-halt', example('pacemaker-postgres')),
    ]);
  });
  after(async () => {
    for (const name of ['heartbeat-nfs', 'pacemaker-postgres']) await lab('down', name, '--purge');
    expect(processesLeft()).to.deep.equal([]);
  });

  it('loses the lock of a heartbeat cluster whose NFS state stays behind, as the audit warns', () => {
    expect(notPassed(heartbeat), JSON.stringify(heartbeat.checks)).to.deep.equal(['locks-kept']);
    expect(heartbeat.locks?.outcome).to.equal('lost');
  });

  it('names the line that governs the detection, and shows it changed', () => {
    expect(heartbeat.phases[0]?.governedBy).to.equal('deadtime=12 (ha.cf:3)');
    expect(heartbeat.phases[0]?.seconds).to.be.within(10, 14);
    expect(readFileSync(join(workFolder, 'lab-results', heartbeat.id, 'report.html'), 'utf8')).to.match(
      /ha.cf:3: deadtime \d # seconds/,
    );
  });

  it('observes the return of clients from another network', () => {
    expect(heartbeat.phases.find(({ name }) => name === 'reconnect')?.observed).to.equal(true);
  });

  it("keeps the user's names, addresses and disks", async () => {
    expect((await lab('up', example('heartbeat-nfs'), '--time', 'virtual')).status).to.equal(0);
    const { stdout } = await onSouth('uname -n; ip -o -4 address show ens18; stat -Lc %F /dev/vg0/home');
    expect(stdout).to.match(/^south\n.*192\.0\.2\.12\/24.*\nblock special file/);
  });

  it('has the versions that the audit names', async () => {
    const { stdout } = await onSouth(
      'cat /etc/os-release /proc/drbd; dpkg-query -W drbd-utils pacemaker corosync heartbeat keepalived resource-agents nfs-common',
    );
    for (const version of Object.values(systems['debian-12'].versions)) expect(stdout).to.include(version);
  });

  it('gives the same twin again from what lab collect finds on its servers', async () => {
    const command = `${process.execPath} ${join(import.meta.dirname, '../../bin/lab.js')} ssh --name heartbeat-nfs`;
    const bin = folderWith({ ssh: `#!/bin/sh\nshift $(($# - 2))\nexec ${command} "$1" -- "$2"\n` });
    chmodSync(join(bin, 'ssh'), 0o755);
    const env = { PATH: `${bin}:${process.env['PATH'] ?? ''}` };
    await execa(
      process.execPath,
      [join(import.meta.dirname, '../../bin/lab.js'), 'collect', 'north', 'south'],
      { cwd: workFolder, env },
    );
    const [original, collected] = await Promise.all(
      [example('heartbeat-nfs'), join(workFolder, 'my-cluster')].map(async (path) => {
        // The collected files show Debian 12, for which the twin would keep the packaged agents.
        const { stdout, stderr } = await lab('plan', path, '--json', '--set', 'agents=corrected');
        expect(stdout, stderr).not.to.equal('');
        const { settings, sections } = JSON.parse(stdout) as Plan;
        const files = sections
          .flatMap(({ steps }) => steps)
          .flatMap((step) =>
            step.kind === 'file' && /ha\.cf|haresources|home\.res|exports|lab\//.test(step.path)
              ? step.nodes.map((node) => `${node} ${step.path}\n${step.content}`)
              : [],
          );
        const problems = (await problemsOf(path))
          .map((each) => each.split(' ')[0])
          .filter((id) => id !== 'packaged-bug');
        return { settings, files: [...new Set(files)].sort(), problems };
      }),
    );
    expect(collected).to.deep.equal(original);
  });

  it('passes on Pacemaker with PostgreSQL, and reads every committed row back, also from both replicas', () => {
    expect(notPassed(pacemaker)).to.deep.equal([]);
    for (const { acknowledged, readBacks } of pacemaker.clients)
      expect(readBacks.filter(({ records }) => records >= Math.max(acknowledged, 20))).to.have.length(3);
  });

  it("observes a phase for each kind of resource, and the delay of the user's fence device", () => {
    const observed = pacemaker.phases.filter((phase) => phase.observed).map(({ name }) => name);
    expect(observed).to.deep.equal([
      'detect',
      'fence',
      'decide',
      'promote',
      'mount',
      'database',
      'address',
      'reconnect',
    ]);
    expect(pacemaker.phases[1]?.seconds).to.be.at.least(4 + 3);
    expect(pacemaker.phases[1]?.governedBy).to.equal('ipmi1.delay=4 (crm.txt:13)');
  });

  it('keeps no secret in the results', async () => {
    const { exitCode, stdout } = await execa(
      'grep',
      ['-rl', 'do-not-keep', join(workFolder, 'lab-results')],
      { reject: false },
    );
    expect([exitCode, stdout]).to.deep.equal([1, '']);
  });
});
