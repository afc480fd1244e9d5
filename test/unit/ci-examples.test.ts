import { expect } from 'chai';
import { execFile } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { parse } from 'yaml';
import { z } from 'zod';
import { ciJobs, gitlabPipeline } from '../../lab/campaigns/nightly/ci-matrix.ts';
import { durationSeconds } from '../../lab/util/time/duration.ts';
import { examples, jobsOf, Pipeline, read, runsOf, Workflow, type Files } from '../fixtures/ci-files.ts';
import { exampleCell } from '../fixtures/night-plans.ts';
import { accepted } from './cli/accepted.ts';
import { inFolder } from './cli/run-lab.ts';

/** Shell that is in the files, with what the CI system would put into it. */
function snippets(): { file: string; shell: string }[] {
  const github = Object.values(Workflow.parse(parse(read('github.yml'))).jobs)
    .flatMap(runsOf)
    .map((run) => run.replaceAll('${{ matrix.args }}', "--shard 1/4 --seed 7 --budget 4h --set 'a.b=c d'"))
    .map((run) => run.replaceAll('${{ matrix.shard }}', '1'));
  const gitlab = ['gitlab-ci.yml', 'gitlab-merge.yml'].flatMap((file) => [
    ...(Pipeline.parse(parse(read(file))).default?.before_script ?? []).map((shell) => ({ file, shell })),
    ...jobsOf(read(file)).flatMap(([, { before_script = [], script = [], after_script = [] }]) =>
      [...before_script, ...script, ...after_script].map((shell) => ({ file, shell })),
    ),
  ]);
  const jenkins = [...read('Jenkinsfile').matchAll(/^\s*sh '([^'\n]*)'$/gm)].map(([, shell = '']) => shell);
  const cron = cronLines(read('crontab')).map(({ command }) => command.replace('cd /srv/lab', 'cd .'));
  const unit = /^ExecStart=(.*)$/m.exec(read('lab-nightly.service'))?.[1] ?? '';
  return [
    ...github.map((shell) => ({ file: 'github.yml', shell })),
    ...gitlab,
    ...jenkins.map((shell) => ({ file: 'Jenkinsfile', shell })),
    ...cron.map((shell) => ({ file: 'crontab', shell })),
    { file: 'lab-nightly.service', shell: unit.replace('/srv/lab/', './') },
  ];
}

/** Five fields of times and a command (crontab(5)). */
function cronLines(text: string): { times: string[]; command: string }[] {
  return text
    .split('\n')
    .filter((line) => line !== '' && !/^\s*#|^\w+\s*=/.test(line))
    .map((line) => {
      const [, times = '', command = ''] = /^((?:\S+\s+){5})(.*)$/.exec(line) ?? [];
      return { times: times.trim().split(/\s+/), command };
    });
}

const ranges = [59, 23, 31, 12, 7];
function isTime(times: readonly string[]): boolean {
  return (
    times.length === 5 &&
    times.every((time, i) => time === '*' || (/^\d+$/.test(time) && Number(time) <= (ranges[i] ?? 0)))
  );
}

const run = promisify(execFile);

interface DryRun {
  folder: string;
  /** Arguments of each call of lab. */
  calls: string[][];
  failed: boolean;
}

/** Runs each piece of shell in a folder of its own, where lab notes its arguments and exits with `status`. */
async function dryRuns(cwd: string, pieces: { shell: string; status?: number }[]): Promise<DryRun[]> {
  for (const [i, { shell, status = 0 }] of pieces.entries()) {
    const folder = join(cwd, `${i}`);
    for (const path of ['bin', 'node_modules/.bin', 'shards/shard-1of2', 'shards/shard-2of2', 'night'])
      await mkdir(join(folder, path), { recursive: true });
    const noting = `#!/bin/sh\nprintf '%s\\n' "$@" . >> '${folder}/calls'\necho '{"include":[]}'\nexit ${status}\n`;
    await writeFile(join(folder, 'node_modules', '.bin', 'lab'), noting, { mode: 0o755 });
    await writeFile(join(folder, 'bin', 'npm'), '#!/bin/sh\ntest "$*" = ci\n', { mode: 0o755 });
    // Runs lab, and no command that would change this host. Like tee, it reads its input, or the writer might
    // get SIGPIPE.
    const sudo = '#!/bin/sh\ncase "$1" in env) exec "$@" ;; tee) cat >/dev/null ;; esac\n';
    await writeFile(join(folder, 'bin', 'sudo'), sudo, { mode: 0o755 });
    await writeFile(join(folder, 'night', 'night.md'), '# a night\n');
    await writeFile(join(folder, 'calls'), '');
    await writeFile(join(folder, 'shell'), shell);
  }
  // One process for all of them: to start one from here takes much longer.
  const each = `cd "$folder" && PATH="$folder/bin:$PATH" GITHUB_OUTPUT="$folder/output" GITHUB_STEP_SUMMARY="$folder/summary" \\
    bash -e -o pipefail shell > /dev/null || touch "$folder/failed"`;
  await run('bash', ['-c', `for folder in "$PWD"/*/; do folder=\${folder%/}; (${each}); done`], {
    cwd,
    env: { PATH: process.env['PATH'] ?? '', SHARD: '2', NIGHTS: '/nights' },
  });
  return pieces.map((_, i) => {
    const folder = join(cwd, `${i}`);
    const calls = readFileSync(join(folder, 'calls'), 'utf8').split('\n.\n');
    return {
      folder,
      calls: calls.filter((call) => call !== '').map((call) => call.split('\n')),
      failed: existsSync(join(folder, 'failed')),
    };
  });
}

describe('the examples for CI', () => {
  it('are those that the manual names, and hold no secret', () => {
    const page =
      readFileSync('docs/guides/nightly.md', 'utf8') + readFileSync('docs/reference/platforms.md', 'utf8');
    for (const file of Object.keys(examples)) {
      expect(page, file).to.contain(`](../ci/${file})`);
      expect(read(file), file).not.to.match(/secrets\.|password|token|credentials/i);
    }
  });

  it('run commands that lab understands', () =>
    inFolder(async (cwd) => {
      const pieces = snippets();
      expect(new Set(pieces.map(({ file }) => file))).to.have.length(6);
      for (const [i, { calls, failed }] of (await dryRuns(cwd, pieces)).entries()) {
        const { file, shell } = pieces[i] ?? {};
        expect({ file, shell, failed, calls: calls.length }).to.deep.equal({
          file,
          shell,
          failed: false,
          calls: shell?.includes('/lab ') ? 1 : 0,
        });
        for (const call of calls) await accepted(call);
      }
      // Loads every command, which is slow the first time.
    })).timeout(60_000);

  it('accept the verdict of a part, and fail with any other exit code', () =>
    inFolder(async (cwd) => {
      const shards = snippets().filter(({ shell }) => shell.includes('|| test $? -le 2'));
      expect(shards).to.have.length(2);
      const pieces = shards.flatMap(({ shell }) =>
        [0, 1, 2, 64, 69, 70, 130].map((status) => ({ shell, status })),
      );
      const outcomes = (await dryRuns(cwd, pieces)).map(({ failed }) => failed);
      const expected = [false, false, false, true, true, true, true];
      expect(outcomes).to.deep.equal([...expected, ...expected]);
    }));

  it('hand the list of jobs, the summary and all shards on', () =>
    inFolder(async (cwd) => {
      const of = (part: string) => ({
        shell: snippets().find(({ shell }) => shell.includes(part))?.shell ?? '',
      });
      const parts = ['--format github', 'night.md', 'report merge shards/*', '--seed 1'];
      const [list, summary, merge, jenkins] = await dryRuns(cwd, parts.map(of));
      expect(await readFile(join(list?.folder ?? '', 'output'), 'utf8')).to.equal('matrix={"include":[]}\n');
      expect(await readFile(join(summary?.folder ?? '', 'summary'), 'utf8')).to.equal('# a night\n');
      const shards = ['shards/shard-1of2', 'shards/shard-2of2'];
      expect(merge?.calls[0]?.slice(0, 4)).to.deep.equal(['report', 'merge', ...shards]);
      expect(jenkins?.calls[0]).to.include.members(['--shard', '2/3', '--seed', '1', 'shards/2']);
    }));

  it('are jobs that need each other and stages that there are', () => {
    const { jobs } = Workflow.parse(parse(read('github.yml')));
    for (const { needs } of Object.values(jobs))
      for (const need of [needs ?? []].flat()) expect(jobs).to.have.property(need);
    expect(jobs['shard']?.strategy?.matrix).to.contain('needs.plan.outputs.matrix');
    const { stages = [] } = Pipeline.parse(parse(read('gitlab-ci.yml')));
    for (const [, { stage }] of jobsOf(read('gitlab-ci.yml'))) expect(stages).to.contain(stage);
    expect(jobsOf(read('gitlab-merge.yml')).map(([, { stage }]) => stage)).to.deep.equal(['.post']);
    expect(jobsOf(read('gitlab-merge.yml'))[0]?.[1].artifacts?.reports?.junit).to.equal('night/junit.xml');
  });

  it('include one for KVM, which runs the commands of the README', async () => {
    const { jobs } = Workflow.extend({ on: z.array(z.string()) }).parse(parse(read('github-kvm.yml')));
    const runs = Object.values(jobs).flatMap(runsOf).join('\n');
    const [, commands = ''] = /```sh\n([^`]*)\n```/.exec(readFileSync('README.md', 'utf8')) ?? [];
    for (const command of commands.split('\n')) expect(runs).to.contain(command.replace(/ +#.*/, ''));
    for (const [, words = ''] of runs.matchAll(/lab\.js ([^|\n]*)/g)) await accepted(words.trim().split(' '));
  }).timeout(60_000);

  it('are a Jenkinsfile whose blocks close, with what a declarative pipeline has to have', () => {
    const text = read('Jenkinsfile')
      .replaceAll(/\/\/.*$/gm, '')
      .replaceAll(/'[^']*'|"[^"]*"/g, "''");
    expect(text.split('{').length).to.equal(text.split('}').length);
    const blocks = [...text.matchAll(/(\w+)(?:\([^()]*\))?\s*\{/g)].map(([, name = '']) => name);
    expect(blocks).to.include.members(['pipeline', 'stages', 'matrix', 'axes', 'axis', 'steps', 'post']);
    expect(text).to.match(/^\s*pipeline \{\s*agent none/);
  });

  it('are cron lines and units', () => {
    const lines = [...cronLines(read('crontab')), { times: '30 1 * * *'.split(' '), command: 'x' }];
    for (const { times, command } of lines) {
      expect(isTime(times), times.join(' ')).to.equal(true);
      // cron(8): an unescaped % ends the command.
      expect(command).not.to.match(/%|^$/);
    }
    expect(
      Workflow.parse(parse(read('github.yml'))).on.schedule.every(({ cron }) => isTime(cron.split(' '))),
    ).to.equal(true);
    for (const wrong of ['60 1 * * *', '1 24 * * *', '* * * *', '1 1 1 13 *'])
      expect(isTime(wrong.split(' '))).to.equal(false);
    const keys = (file: string): string[] =>
      read(file)
        .split('\n')
        .filter((line) => line !== '' && !line.startsWith('#'))
        .map((line) => (line.startsWith('[') ? line : line.slice(0, line.indexOf('='))));
    expect(keys('lab-nightly.service')).to.include.members([
      '[Unit]',
      '[Service]',
      'Type',
      'ExecStart',
      'User',
    ]);
    expect(keys('lab-nightly.timer')).to.include.members(['[Timer]', 'OnCalendar', '[Install]', 'WantedBy']);
    expect([...keys('lab-nightly.service'), ...keys('lab-nightly.timer')]).not.to.contain('');
  });
});

/** What the systems demand beyond their syntax. Each rule tells whether the files keep it. */
const demands: Record<string, (files: Files) => boolean> = {
  'GitHub: the job may build the system image and use KVM': (files) =>
    Object.values(Workflow.parse(parse(files['github.yml'] ?? '')).jobs).every((job) => {
      const runs = runsOf(job);
      const night = runs.findIndex((run) => run.includes('matrix.args'));
      const before = runs.slice(0, Math.max(night, 0)).join('\n');
      return (
        night < 0 ||
        (/sysctl -w kernel\.apparmor_restrict_unprivileged_userns=0$/m.test(before) &&
          /KERNEL=="kvm", MODE="0666"[^]*udevadm trigger .*kvm \|\| echo '::warning::/.test(before))
      );
    }),
  'GitLab: a container without privileges is reported at once': (files) =>
    Pipeline.parse(parse(files['gitlab-merge.yml'] ?? '')).default?.before_script.some((line) =>
      line.includes('lab doctor --fix'),
    ) === true,
  'GitLab: the night ends before GitLab.com ends the job': (files) => {
    const budgetSeconds = durationSeconds(budgetIn(files['gitlab-ci.yml']), 'budget');
    const jobs = ciJobs([exampleCell('a', 'x')], 1, []);
    const pipeline = gitlabPipeline(jobs, { command: 'lab', out: 'lab-results', budgetSeconds });
    return Number(/timeout: (\d+) minutes/.exec(pipeline)?.[1]) <= 180;
  },
  'GitHub: the night ends before the job': (files) => {
    const { jobs } = Workflow.parse(parse(files['github.yml'] ?? ''));
    const minutes = durationSeconds(budgetIn(files['github.yml']), 'budget') / 60;
    return (jobs['shard']?.['timeout-minutes'] ?? 0) >= minutes + 60;
  },
  'GitHub: a single shard arrives in a folder, as several do': (files) =>
    /--out shards\/\$\{\{ matrix\.shard \}\}[^]*path: shards\/\n[^]*merge-multiple: true/.test(
      files['github.yml'] ?? '',
    ),
  'the verdict of a part does not fail its job': (files) =>
    ['github.yml', 'Jenkinsfile'].every((file) =>
      (files[file] ?? '')
        .split('\n')
        .filter((line) => /matrix\.args|--shard /.test(line))
        .every((line) => line.includes('|| test $? -le 2')),
    ),
  'cron and systemd find Node in /usr/local/bin': (files) =>
    [
      /^PATH=(.*)$/m.exec(files['crontab'] ?? ''),
      /^Environment=PATH=(.*)$/m.exec(files['lab-nightly.service'] ?? ''),
    ].every((match) => match?.[1]?.split(':').includes('/usr/local/bin')),
};

function budgetIn(text = ''): string {
  return /--budget (\S+)/.exec(text)?.[1] ?? '';
}

const unmet = (files: Files): string[] =>
  Object.keys(demands).filter((name) => demands[name]?.(files) === false);

describe('the demands of CI systems', () => {
  it('are met by the examples', () => {
    expect(unmet(examples)).to.deep.equal([]);
  });

  const mistakes: [file: string, from: string | RegExp, to: string, demand: RegExp][] = [
    ['github.yml', /.*sysctl.*\n/g, '', /system image/],
    ['github.yml', /.*=kvm \|\|.*\n/, '', /system image/],
    ['gitlab-merge.yml', /.*doctor.*\n/, '', /privileges/],
    ['gitlab-ci.yml', '--budget 2h', '--budget 4h', /GitLab\.com/],
    ['github.yml', 'timeout-minutes: 350', 'timeout-minutes: 240', /before the job/],
    ['github.yml', ' || test $? -le 2', '', /verdict/],
    ['github.yml', /.*merge-multiple.*\n/, '', /single shard/],
    ['Jenkinsfile', ' || test $? -le 2', '', /verdict/],
    ['crontab', /^PATH=.*\n/m, '', /Node/],
    ['lab-nightly.service', /^Environment=.*\n/m, '', /Node/],
  ];
  for (const [file, from, to, demand] of mistakes)
    it(`are not met by ${file} with ${to === '' ? 'no' : `${to} for`} ${String(from)}`, () => {
      const found = unmet({ ...examples, [file]: read(file).replace(from, to) });
      expect(found).to.have.length(1);
      expect(found[0]).to.match(demand);
    });
});

describe('what reads the examples', () => {
  it('refuses steps, jobs and commands that are none', async () => {
    const github = read('github.yml');
    const wrong = [
      github.replace('actions/checkout@v6', 'actions/checkout@main'),
      github.replace('runs-on: ubuntu-24.04', 'run-on: ubuntu-24.04'),
      github.replace('timeout-minutes: 350', 'timeout-minutes: 700'),
    ];
    for (const text of wrong) expect(Workflow.safeParse(parse(text)).success).to.equal(false);
    expect(() => jobsOf(read('gitlab-merge.yml').replace('when: always', 'when: ever'))).to.throw();
    for (const argv of [
      ['nightly', '--shards-of', '3'],
      ['nightly', '--list', '--format', 'gitlap'],
      ['report', 'merge'],
      ['nightlie'],
    ])
      expect(
        await accepted(argv).then(
          () => 'taken',
          () => 'refused',
        ),
        argv.join(' '),
      ).to.equal('refused');
  });
});
