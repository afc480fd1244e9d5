import { execFileSync } from 'node:child_process';
import { expect } from 'chai';
import { correctionCommands } from '../../../../lab/own-cluster/patch/corrections/commands.ts';
import { scriptsOf } from '../../../../lab/own-cluster/change-plan/scripts.ts';
import {
  isRehearsed,
  isTried,
  ofStage,
  restartedIn,
  rehearsedPartOf,
  type OperatorStep,
} from '../../../../lab/results/change-plan.ts';
import { expectGolden } from '../../../golden.ts';
import { below, edited, filesOf, type Files } from '../../../own-clusters/files.ts';
import { storedTools } from '../../audit/stored-tools.ts';
import { inCrm, inPcs, recipes, onRocky } from '../patch/clusters.ts';
import { allChanges, audited, ownSteps, patched, setting } from '../patch/patched.ts';

const [lostLocks, heartbeat, keepalived] = ['lost-locks', 'heartbeat-nfs', 'keepalived'].map(filesOf) as [
  Files,
  Files,
  Files,
];
const titlesOf = (steps: readonly OperatorStep[]) =>
  ownSteps(steps).map(({ title, on }) => `${title}: ${on}`);
const parse = (input: string) => execFileSync('sh', ['-n'], { input, encoding: 'utf8' });

describe('a change plan', function () {
  const tools = storedTools(this, 'change-plan');
  const planFor = async (files: Files, ...set: string[]) =>
    await (await patched(tools, files, setting(...set))).plan();
  const wholePlan = async (files: Files, ...set: string[]) =>
    await (await patched(tools, files, ...(await allChanges(tools, files)), setting(...set))).plan();

  it('has a stage of its own for what costs no outage, and each begins with a backup', async () => {
    const plan = await wholePlan(lostLocks, 'token=2350');
    expect(plan.stages.map(({ number }) => restartedIn(plan, number))).to.deep.equal([
      null,
      'nfsd, share, address',
    ]);
    expect(titlesOf(ofStage(plan.commands, 1))).to.include('Edit /etc/corosync/corosync.conf: every server');
    for (const { number } of plan.stages)
      expect(ofStage(plan.commands, number)[0]?.title).to.equal('Make a backup');
    expect(plan.commands.every(isRehearsed)).to.equal(true);
  });

  it('has the scripts of its golden files', async () => {
    for (const [name, text] of Object.entries(scriptsOf(await wholePlan(lostLocks, 'token=2350'))))
      expectGolden(`plans/change-plan.${name}.txt`, text);
  });

  it('has only steps, checks and scripts that the shell can parse', async () => {
    const plans = [
      await wholePlan(
        lostLocks,
        'token=2350',
        'wait_for_all=0',
        'nfs.leaseTime=20',
        'nfs.graceTime=30',
        'nfs.mountOptions=hard,timeo=50',
      ),
      await wholePlan(heartbeat, 'deadtime=6'),
      await planFor(keepalived, 'advert_int=2'),
    ];
    const steps = plans.flatMap(({ needs, commands, undo, rescue }) =>
      [needs, commands, undo.needs, undo.commands, rescue].flat(),
    );
    const corrections = Object.values(correctionCommands).flatMap(({ command, check }) => [command(), check]);
    const texts = [...steps.flatMap(({ command, check }) => [command, check ?? ':']), ...corrections];
    expect(parse([...new Set(texts)].map((text) => `(\n${text}\n)`).join('\n'))).to.equal('');
    for (const script of plans.flatMap((plan) => Object.values(scriptsOf(plan))))
      expect(parse(script)).to.equal('');
  });

  it('removes portblock without stopping it, which would close the port', async () => {
    const { undo } = await (await patched(tools, inCrm, ...recipes)).plan();
    expect(ownSteps(ofStage(undo.commands, 2)).map(({ title }) => title)).to.deep.equal([
      'Enter maintenance mode',
      'Open the port, and remove the state of portblock',
      'Remove address-unblock',
      'Let Pacemaker forget address-unblock',
      'Remove address-block',
      'Let Pacemaker forget address-block',
      'Start address before share',
      'Leave maintenance mode',
    ]);
  });

  it('restores a value that the files have, and removes one that they lack', async () => {
    const { undo } = await planFor(
      onRocky(inCrm),
      'property.stonith-timeout=90s',
      'property.cluster-recheck-interval=60s',
    );
    expect(ownSteps(undo.commands).map(({ title }) => title)).to.deep.equal([
      'Enter maintenance mode',
      'Remove cluster-recheck-interval',
      'Set stonith-timeout to 60s',
      'Leave maintenance mode',
    ]);
  });

  it('restarts one heartbeat at a time, unless the old and the new timers conflict', async () => {
    const restartsFor = async (...set: string[]) =>
      titlesOf((await planFor(heartbeat, ...set)).commands).filter(
        (each) => /t heartbeat|p heartbeat/.test(each) && !each.startsWith('Correct'),
      );
    expect(await restartsFor('deadtime=6')).to.deep.equal([
      'Restart heartbeat: the standby',
      'Restart heartbeat: the active server',
    ]);
    expect(await restartsFor('deadtime=2', 'keepalive=0.5')).to.deep.equal([
      'Stop heartbeat: the standby',
      'Stop heartbeat: the active server',
      'Start heartbeat: every server',
    ]);
  });

  it('never runs keepalived with two values of advert_int, in either direction', async () => {
    const { commands, undo } = await planFor(keepalived, 'advert_int=3');
    for (const steps of [commands, undo.commands])
      expect(titlesOf(steps).slice(1)).to.deep.equal([
        'Stop keepalived: the standby',
        'Let keepalived read its file again: the active server',
        'Start keepalived: the standby',
      ]);
  });

  it('names the server if only its file changes, and those that have a replica', async () => {
    const files = {
      ...below('nfs1', lostLocks),
      ...below('nfs2', edited(lostLocks, 'corosync.conf', 'token: 3000', 'token: 4000')),
    };
    expect(titlesOf((await planFor(onRocky(files), 'token=4000')).commands)[0]).to.equal(
      'Edit /etc/corosync/corosync.conf: nfs1',
    );
    const { commands } = await planFor(filesOf('three-nodes'), 'drbd.ping-int=5');
    expect(commands.find(({ command }) => command.startsWith('drbdadm adjust'))?.on).to.match(/^\w+, \w+$/);
  });

  it('marks the steps for DRBD 9 as untried, and leaves them out of the rehearsal', async () => {
    const plan = await planFor(
      { ...lostLocks, 'proc/drbd': 'version: 9.2.12 (api:2/proto:118-122)\n' },
      'drbd.ping-int=5',
      'token=2000',
    );
    expect(titlesOf(plan.commands.filter((step) => !isRehearsed(step)))).to.deep.equal([
      'Edit /etc/drbd.d/nfs.res: every server',
      'Let DRBD read its files again: every server',
    ]);
    expect(scriptsOf(plan)['apply.sh']).to.include('Let DRBD read its files again [untried]');
    expect(scriptsOf(rehearsedPartOf(plan))['apply.sh'])
      .to.include('corosync-cfgtool')
      .and.not.include('drbdadm adjust');
  });

  it('marks a step as untried if the twin has replaced what it depends on, and still rehearses it', async () => {
    const files = edited(lostLocks, 'crm.txt', 'nfsd nfsserver', '$& params nfs_init_script=/etc/init.d/nfs');
    const untriedFor = async (given: Files, ...set: string[]) => {
      const { commands } = await planFor(given, ...set);
      expect(commands.every(isRehearsed)).to.equal(true);
      return ownSteps(commands).flatMap((step) => (isTried(step) ? [] : step.title));
    };
    const scope = 'nfsd.nfs_server_scope=nfs';
    expect(await untriedFor(lostLocks, scope)).to.deep.equal([]);
    expect(await untriedFor(onRocky(files), scope)).to.deep.equal([
      'Set nfs_server_scope of nfsd to nfs',
      'Leave maintenance mode',
    ]);
    expect(await untriedFor(lostLocks, 'nfsd.nfs_shared_infodir=/srv/nfs/state')).to.deep.equal([
      'Correct fsidd.service',
    ]);
  });

  for (const [name, resource] of Object.entries({
    nfs_init_script: 'nfs_init_script=/etc/init.d/nfs-kernel-server',
    'a resource of its own': '\nprimitive old lsb:nfs-kernel-server',
  }))
    it(`leaves the init script of NFS executable for ${name}, and so does the audit`, async () => {
      const shared = `$& params nfs_shared_infodir=/srv/nfs/state ${resource}`;
      const files = edited(lostLocks, 'crm.txt', 'nfsd nfsserver', shared);
      const { commands } = await planFor(files, 'token=2350');
      const { findings } = await audited(tools, files);
      const hints = findings.flatMap(({ id, remedy }) => (id === 'packaged-bug' ? remedy : []));
      expect(hints).to.have.length(1);
      expect([...hints, ...commands.map(({ command }) => command)].join()).not.to.include('chmod 644');
      const whole = await wholePlan(files);
      expect(whole.stages.map(({ number }) => restartedIn(whole, number))).to.deep.equal([null, 'address']);
      const refusal = await planFor(files, 'nfsd.nfs_server_scope=nfs').then(() => 'not refused', String);
      expect(refusal).to.include('The plan would restart nfsd');
    });

  it('changes the set of defaults that the cluster has', async () => {
    const files = edited(lostLocks, 'crm.txt', 'rsc_defaults', '$& build-resource-defaults:');
    const { commands } = await planFor(files, 'rsc_defaults.resource-stickiness=150');
    expect(commands.map(({ command }) => command)).to.include(
      'crm configure rsc_defaults build-resource-defaults: resource-stickiness=150',
    );
  });

  it('does not repeat the description of an operation, which may hold a password', async () => {
    const files = edited(inPcs, 'setup.sh', 'timeout=40s', '$& description=Winterberry');
    const scripts = scriptsOf(await planFor(files, 'files.monitor.timeout=50s'));
    expect(scripts['apply.sh']).to.include('timeout="50s"').and.not.include('Winterberry');
  });

  it('has its new resources in the patch too, if a comment follows their neighbour', async () => {
    const files = filesOf('quorum-device');
    const { diff, unpatched } = await patched(tools, files, ...(await allChanges(tools, files)));
    expect(unpatched).to.deep.equal([]);
    expect(diff).to.include('+primitive address-unblock').and.not.include('#');
  });

  it('requires the programs that its steps need', async () => {
    const { needs } = await wholePlan(lostLocks);
    const programs = needs.flatMap(
      ({ command }) => /^has_programs (.*)/.exec(command)?.[1]?.split(' ') ?? [],
    );
    expect(programs).to.include.members(['iptables', 'crm', 'crm_simulate']);
  });

  it('undoes the times of NFS by writing the old ones, which the kernel would otherwise keep', async () => {
    const { undo } = await planFor(onRocky(lostLocks), 'nfs.graceTime=30', 'nfs.leaseTime=20');
    expect(ownSteps(undo.commands).map(({ title }) => title)).to.deep.equal([
      'Set lease-time of NFS to 90',
      'Restart the NFS server',
      'Set grace-time of NFS to 90',
    ]);
  });

  it('shortens the lease before the grace period, and gives the clients a stage of their own', async () => {
    const plan = await planFor(
      onRocky(lostLocks),
      'nfs.graceTime=30',
      'nfs.leaseTime=20',
      'nfs.mountOptions=hard,timeo=100',
    );
    expect(ownSteps(plan.commands).map(({ stage, title }) => `${stage} ${title}`)).to.deep.equal([
      '1 Set lease-time of NFS to 20',
      '1 Restart the NFS server',
      '1 Let the clients learn the new lease',
      '2 Set grace-time of NFS to 30',
      '3 Give the mounts the option timeo=100',
      '3 Mount again',
    ]);
    expect(plan.stages.at(-1)?.on).to.equal('every client');
    expect(rehearsedPartOf(plan).stages).to.deep.equal([]);
  });
});
