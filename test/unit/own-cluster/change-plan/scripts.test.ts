// Runs the scripts with an ssh that turns each server into a folder.
import { spawnSync } from 'node:child_process';
import { chmodSync, existsSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import {
  backupStep,
  doneStep,
  filesAreOurs,
  notDoneStep,
  restoreStep,
  setAsideStep,
} from '../../../../lab/own-cluster/change-plan/backup.ts';
import { functionsFor } from '../../../../lab/own-cluster/change-plan/functions.ts';
import type { Step } from '../../../../lab/own-cluster/change-plan/part.ts';
import { scriptsOf } from '../../../../lab/own-cluster/change-plan/scripts.ts';
import type { ChangePlan, OperatorStep } from '../../../../lab/results/change-plan.ts';
import { folderWith } from '../../../own-clusters/files.ts';

const ssh = `#!/bin/sh
while [ "$1" = -o ]; do shift 2; done
[ ! -e "$1/unreachable" ] || { echo 'No route to host'; exit 255; }
[ ! -e "$1/password" ] || { echo 'sudo: a password is required'; exit 1; }
cd "$1" && sh -c "$2"
`;

const on = 'every server';
const inStage = (stage: number, ...steps: Step[]): OperatorStep[] =>
  steps.map((step) => ({ stage, check: null, waitSeconds: 0, restarts: null, untried: null, ...step }));

/** Each stage adds a line to the file conf, and then runs the hook of its number, if the server has one. */
function planOf(): ChangePlan {
  const stages = [1, 2].map((number) => ({
    number,
    title: `No. ${number}`,
    on,
    backup: `backup-${number}/`,
    files: ['conf', 'new'],
  }));
  const hook = (name: string): Step => ({ title: name, on, command: `[ ! -e ${name} ] || sh ${name}` });
  const edit = (number: number): Step => ({
    title: 'Edit',
    on,
    command: `echo "it's ${number}" >>conf\nchmod 600 conf\ntouch new`,
    check: `grep ${number} conf`,
    ...(number === 2 && { restarts: 'the service', why: 'Clients lose their locks.' }),
  });
  const areOurs = stages.flatMap((each) => inStage(each.number, filesAreOurs(each, each.files)));
  return {
    functions: functionsFor(['back_up']),
    servers: ['a', 'b'],
    address: '192.0.2.100',
    stages,
    needs: [
      ...inStage(0, { title: 'Healthy', on, command: 'test ! -e sick', why: 'Heal it.' }),
      ...inStage(2, { title: 'As collected', on, command: 'grep secret conf', why: 'Collect it.' }),
      ...areOurs,
    ],
    commands: stages.flatMap((each) =>
      inStage(each.number, backupStep(each, []), edit(each.number), hook('apply-hook'), doneStep(each)),
    ),
    undo: {
      needs: areOurs,
      commands: stages.flatMap((each) =>
        inStage(
          each.number,
          notDoneStep(each),
          hook('undo-hook'),
          restoreStep(each.backup, each.files),
          { title: 'Healthy', on, command: 'test ! -e sick', ifNot: 'warn' },
          setAsideStep({ ...each, backup: `backup-${each.number}` }),
        ),
      ),
    },
    rescue: inStage(1, { title: 'Open the port', on, command: 'touch rescued' }),
  };
}

function twoServers(more: Record<string, string> = {}) {
  const cwd = folderWith({
    ...scriptsOf(planOf()),
    ssh,
    'a/conf': 'secret a\n',
    'b/conf': 'secret b\n',
    ...more,
  });
  chmodSync(join(cwd, 'a/conf'), 0o640);
  const shell = (command: string, input = '') => {
    const env = { ...process.env, SSH: 'sh ssh' };
    const { status, stdout, stderr } = spawnSync('sh', ['-c', command], {
      cwd,
      env,
      input,
      encoding: 'utf8',
      timeout: 120_000,
    });
    return { status, output: stdout + stderr };
  };
  const run = (call: string) => shell(`sh ${call}`);
  const path = (name: string) => join(cwd, name);
  return {
    run,
    shell,
    path,
    confs: () => ['a', 'b'].map((name) => readFileSync(path(`${name}/conf`), 'utf8')),
  };
}

const original = ['secret a\n', 'secret b\n'];

describe('the scripts of a change plan', function () {
  this.timeout('5m');

  it('only check without the number of a stage', () => {
    const { run, confs } = twoServers();
    expect(run('apply.sh')).to.include({ status: 0 });
    expect(run('apply.sh 3').output).to.include("There is no stage '3'");
    expect(confs()).to.deep.equal(original);
  });

  it('make the stages in order, once, and take them back', () => {
    const { run, path, confs } = twoServers();
    const calls = ['apply.sh 2', 'apply.sh 1', 'apply.sh 1', 'apply.sh 2', 'undo.sh 1'];
    expect(calls.map((call) => run(call).status)).to.deep.equal([1, 0, 0, 0, 1]);
    expect(confs()).to.deep.equal(original.map((text) => `${text}it's 1\nit's 2\n`));
    expect(['undo.sh 2', 'undo.sh 1', 'undo.sh 1'].map((call) => run(call).status)).to.deep.equal([0, 0, 0]);
    expect(confs()).to.deep.equal(original);
    expect(statSync(path('a/conf')).mode & 0o777).to.equal(0o640);
    expect(existsSync(path('a/new'))).to.equal(false);
  });

  const obstacles = {
    'an unhealthy cluster': [{ 'b/sick': '' }, /NOT MET on b: Healthy\nNothing was changed. hint: Heal it./],
    'a line that only a later stage changes': [{ 'b/conf': 'other\n' }, /NOT MET on b: As collected/],
    'a server on which sudo asks for a password': [
      { 'b/password': '' },
      /b cannot be reached: sudo: a password/,
    ],
    'a server that cannot be reached': [
      { 'b/unreachable': '' },
      /b cannot be reached: No route to host\nNothing was/,
    ],
  } as const;
  for (const [name, [files, message]] of Object.entries(obstacles))
    it(`refuse to begin with ${name}`, () => {
      const { run, path } = twoServers(files);
      const { status, output } = run('apply.sh 1');
      expect(status).to.equal(1);
      expect(output).to.match(message);
      expect(existsSync(path('a/backup-1'))).to.equal(false);
    });

  it('undo a stage whose step fails, even with the status of a broken connection', () => {
    const { run, confs } = twoServers({ 'b/apply-hook': 'echo it broke; exit 255' });
    const { status, output } = run('apply.sh 1');
    expect(status).to.equal(2);
    expect(output).to.match(/FAILED: .*1\.3 .* on b\.\n {4}it broke\nUndoing stage 1/);
    expect(confs()).to.deep.equal(original);
  });

  it('open the port, and say what to run, if the undo fails too', () => {
    const { run, path, confs } = twoServers({ 'b/apply-hook': 'false', 'a/undo-hook': 'false' });
    const { status, output } = run('apply.sh 1');
    expect(status).to.equal(3);
    expect(output).to.match(/The undo has failed[^]*\n {4}sh undo\.sh 1\n$/);
    expect(existsSync(path('b/rescued'))).to.equal(true);
    rmSync(path('a/undo-hook'));
    expect(run('undo.sh 1').status).to.equal(0);
    expect(confs()).to.deep.equal(original);
  });

  it('stop if a connection breaks, and continue later without repeating a step', () => {
    const { run, path, confs } = twoServers({ 'a/apply-hook': 'touch ../b/unreachable; rm apply-hook' });
    const { status, output } = run('apply.sh 1');
    expect(status).to.equal(3);
    expect(output).to.match(/b cannot be reached[^]*sh undo\.sh 1\n.*sh apply\.sh 1/);
    expect(existsSync(path('a/rescued'))).to.equal(true);
    rmSync(path('b/unreachable'));
    expect(run('apply.sh 1').status).to.equal(0);
    expect(confs()).to.deep.equal(original.map((text) => `${text}it's 1\n`));
  });

  /** Returns servers on which a broken connection has stopped stage 1 after its edit. */
  function halfDone() {
    const servers = twoServers({ 'a/apply-hook': 'touch ../b/unreachable; rm apply-hook' });
    expect(servers.run('apply.sh 1').status).to.equal(3);
    rmSync(servers.path('b/unreachable'));
    return servers;
  }

  it('check the conditions when they continue, but undo a stage on an unhealthy cluster', () => {
    const { run, path, confs } = halfDone();
    writeFileSync(path('b/sick'), '');
    for (const call of ['apply.sh', 'apply.sh 1']) {
      const { status, output } = run(call);
      expect(status).to.equal(1);
      expect(output).to.match(/NOT MET on b: Healthy\n.*sh undo\.sh 1/);
    }
    const { status, output } = run('undo.sh 1');
    expect(status).to.equal(0);
    expect(output).to.include('WARNING');
    expect(confs()).to.deep.equal(original);
  });

  it('neither continue nor undo a stage whose file somebody has changed since it stopped', () => {
    const { run, path, confs } = halfDone();
    writeFileSync(path('a/conf'), 'secret, and newer\n');
    expect(['apply.sh 1', 'undo.sh 1'].map((call) => run(call).status)).to.deep.equal([1, 1]);
    expect(confs()[0]).to.equal('secret, and newer\n');
  });

  it('rescue the cluster, and log that, if Ctrl-C has also ended the reader of their output', () => {
    const hook = 'rm apply-hook; kill $(cat ../reader); kill -TERM $(cat ../script)';
    const { shell, path } = twoServers({ 'a/apply-hook': hook });
    const script = `sh -c 'echo $$ >script; exec sh apply.sh 1'; echo $? >status`;
    const { output } = shell(`{ ${script}; } | sh -c 'echo $$ >reader; exec cat >/dev/null'`);
    expect(readFileSync(path('status'), 'utf8')).to.equal('3\n');
    expect(existsSync(path('b/rescued'))).to.equal(true);
    for (const text of [output, readFileSync(path('change.log'), 'utf8')])
      expect(text).to.match(/interrupted[^]*sh undo\.sh 1/);
  });

  it('say what the clients will suffer, and ask on a terminal before a restart', () => {
    const { shell, confs } = twoServers();
    const onTerminal = (call: string, answer: string) => shell(`script -qec 'sh ${call}' /dev/null`, answer);
    expect(onTerminal('apply.sh 1', '').status).to.equal(0);
    const { status, output } = onTerminal('apply.sh 2', 'no\n');
    expect(status).to.equal(1);
    expect(output).to.match(/This restarts the service[^]*Clients lose their locks[^]*Go on\?/);
    expect(confs()[0]).to.equal("secret a\nit's 1\n");
    expect(onTerminal('apply.sh 2', 'yes\n').status).to.equal(0);
  });

  it('do not discard what somebody has changed after the stage', () => {
    const { run, path, confs } = twoServers();
    run('apply.sh 1');
    writeFileSync(path('b/conf'), 'newer\n');
    expect(run('undo.sh 1').status).to.equal(1);
    expect(confs()).to.deep.equal(["secret a\nit's 1\n", 'newer\n']);
  });
});
