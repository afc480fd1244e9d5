// Runs the scripts with an ssh that turns each server into a folder.
import { spawnSync } from 'node:child_process';
import { chmodSync, existsSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import {
  backupStep,
  doneStep,
  notDoneStep,
  restoreStep,
  setAsideStep,
  unchangedSince,
} from '../../../../lab/own-cluster/change-plan/backup.ts';
import type { Step } from '../../../../lab/own-cluster/change-plan/part.ts';
import { scriptsOf } from '../../../../lab/own-cluster/change-plan/scripts.ts';
import type { ChangePlan, OperatorStep } from '../../../../lab/results/change-plan.ts';
import { folderWith } from '../../../own-clusters/files.ts';

const ssh = `#!/bin/sh
while [ "$1" = -o ]; do shift 2; done
[ ! -e "$1/unreachable" ] || { echo 'No route to host'; exit 255; }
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
  });
  return {
    servers: ['a', 'b'],
    address: '192.0.2.100',
    stages,
    needs: [
      ...inStage(0, { title: 'Healthy', on, command: 'test ! -e sick', why: 'Heal it.' }),
      ...inStage(2, { title: 'As collected', on, command: 'grep secret conf', why: 'Collect it.' }),
    ],
    commands: stages.flatMap((each) =>
      inStage(each.number, backupStep(each, []), edit(each.number), hook('apply-hook'), doneStep(each)),
    ),
    undo: {
      needs: stages.flatMap((each) => inStage(each.number, unchangedSince(each))),
      commands: stages.flatMap((each) =>
        inStage(
          each.number,
          notDoneStep(each),
          hook('undo-hook'),
          restoreStep(each.backup, each.files),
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
  const run = (call: string) => {
    const env = { ...process.env, SSH: 'sh ssh' };
    const { status, stdout, stderr } = spawnSync('sh', call.split(' '), {
      cwd,
      env,
      encoding: 'utf8',
      timeout: 120_000,
    });
    return { status, output: stdout + stderr };
  };
  const path = (name: string) => join(cwd, name);
  return { run, path, confs: () => ['a', 'b'].map((name) => readFileSync(path(`${name}/conf`), 'utf8')) };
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

  it('do not discard what somebody has changed after the stage', () => {
    const { run, path, confs } = twoServers();
    run('apply.sh 1');
    writeFileSync(path('b/conf'), 'newer\n');
    expect(run('undo.sh 1').status).to.equal(1);
    expect(confs()).to.deep.equal(["secret a\nit's 1\n", 'newer\n']);
  });
});
