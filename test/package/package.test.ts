import { existsSync, readFileSync } from 'node:fs';
import { copyFile, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect } from 'chai';
import { execa } from 'execa';
import { linksOutside } from '../markdown-links.ts';

const checkout = fileURLToPath(new URL('../../', import.meta.url));
const ownScenario = join(checkout, 'test/fixtures/own-scenarios/standby-reset.ts');
const { version } = JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8')) as { version: string };
const installGuide = readFileSync(join(checkout, 'docs/install.md'), 'utf8');
const tsc = join(checkout, 'node_modules/typescript/bin/tsc');

/** Ends what hangs; the whole suite takes about a minute. */
const timeout = 600_000;

/** The environment of a new user: `npm run` adds programs and settings of the checkout to it. */
const env = Object.fromEntries(
  Object.entries(process.env)
    .filter(([name]) => !/^(npm_(package|lifecycle|config_local_prefix)|LAB_|INIT_CWD)/.test(name))
    .map(([name, value = '']) => [
      name,
      name === 'PATH'
        ? value
            .split(':')
            .filter((place) => !place.includes('node_modules'))
            .join(':')
        : value,
    ]),
);

/** Runs a program in a folder, and returns its output. */
async function run(cwd: string, program: string, args: readonly string[]): Promise<string> {
  const { stdout } = await execa(program, args, { cwd, env, extendEnv: false, timeout });
  return stdout;
}

/** Files that only developers need. */
function superfluous(files: readonly string[]): string[] {
  return files.filter(
    (file) =>
      /^(test|bench|node_modules|\.)|\.test\.|\.tsbuildinfo$|\.log$/.test(file) || /(?<!\.d)\.ts$/.test(file),
  );
}

/** Returns the links in the pages of a package that lead to none of its files. */
function brokenLinks(files: string[]): string[] {
  return files
    .filter((file) => file.endsWith('.md'))
    .flatMap((page) =>
      linksOutside(files, page, readFileSync(join(checkout, page), 'utf8')).map((link) => `${page}: ${link}`),
    );
}

describe('the package', function () {
  this.timeout(timeout);
  let folder = '';
  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'lab-package-'));
  });
  after(async () => {
    await rm(folder, { recursive: true, force: true });
  });

  /** The files of this checkout, without anything that was installed or compiled. */
  async function freshCheckout(name: string): Promise<string> {
    const copy = join(folder, name);
    await mkdir(copy);
    const listed = await run(checkout, 'git', [
      'ls-files',
      '--cached',
      '--others',
      '--exclude-standard',
      '-z',
    ]);
    // Git still lists a file that was deleted, but not committed.
    for (const file of new Set(
      listed.split('\0').filter((each) => each !== '' && existsSync(join(checkout, each))),
    )) {
      await mkdir(dirname(join(copy, file)), { recursive: true });
      await copyFile(join(checkout, file), join(copy, file));
    }
    return copy;
  }

  /** An empty project with lab installed in it. */
  async function projectWith(name: string, source: string): Promise<string> {
    const project = join(folder, name);
    await mkdir(project);
    await writeFile(join(project, 'package.json'), '{}');
    // The project is set up as docs/install.md says.
    const [, npmrc = expect.fail('docs/install.md has no line for .npmrc')] =
      /^echo '(.+)' >> \.npmrc/m.exec(installGuide) ?? [];
    await writeFile(join(project, '.npmrc'), `${npmrc}\n`);
    await run(project, 'npm', ['install', '--prefer-offline', '--no-audit', '--no-fund', source]);
    return project;
  }

  /** What a new user tries first. */
  async function isUsable(cwd: string, program: string, args: readonly string[] = []): Promise<void> {
    const lab = (...words: string[]): Promise<string> => run(cwd, program, [...args, ...words]);
    expect(await lab('--version')).to.equal(version);
    expect(await lab('list', 'stacks')).to.include('heartbeat-sarge');
    expect(await lab('plan', 'heartbeat-sarge')).to.match(/^# .*\n[^]*drbd/);
  }

  it('is packed in a fresh checkout, and has what users need, and no tests', async () => {
    const fresh = await freshCheckout('fresh');
    const [packed] = JSON.parse(
      await run(fresh, 'npm', ['pack', '--prefer-offline', '--json', '--pack-destination', folder]),
    ) as [{ filename: string; files: { path: string }[] }];
    const files = packed.files.map(({ path }) => path);
    expect(files).to.include.members([
      'bin/lab.js',
      'dist/index.js',
      'dist/index.d.ts',
      'dist/lab/providers/qemu/virtual-time/gate.so',
      'dist/lab/vagrantfile/lib/base_box.rb',
      'README.md',
      'LICENSE',
    ]);
    expect(superfluous(files)).to.deep.equal([]);
    expect(
      superfluous(['test/all.js', 'dist/lab/x.ts', 'dist/lab/x.d.ts', 'dist/lab/x.test.js']),
    ).to.have.length(3);
    await copyFile(join(folder, packed.filename), join(folder, 'lab.tgz'));
    expect(brokenLinks(files), 'links to files that the package lacks').to.deep.equal([]);
  });

  it('works after an installation from npm pack, with types', async () => {
    const project = await projectWith('from-pack', join(folder, 'lab.tgz'));
    const lab = join(project, 'node_modules/.bin/lab');
    await isUsable(project, lab);
    await copyFile(ownScenario, join(project, 'mine.ts'));
    expect(await run(project, lab, ['scenario', './mine.ts', '--check'])).to.match(/standby-reset is valid/);
    const options = ['--noEmit', '--strict', '--skipLibCheck', '--module', 'nodenext', '--target', 'es2023'];
    await run(project, process.execPath, [tsc, ...options, 'mine.ts']);
    await writeFile(
      join(project, 'wrong.ts'),
      "import type { Scenario } from 'failover-lab';\nexport const s: Scenario = 1;\n",
    );
    const wrong = await run(project, process.execPath, [tsc, ...options, 'wrong.ts']).catch(String);
    expect(wrong).to.include("Type 'number' is not assignable to type 'Scenario'");
  });

  it('works after an installation from a Git repository', async () => {
    const repository = await freshCheckout('repository');
    await run(repository, 'git', ['init', '--quiet']);
    await run(repository, 'git', ['add', '--all']);
    const author = ['-c', 'user.name=test', '-c', 'user.email=test@example.com'];
    await run(repository, 'git', [...author, 'commit', '--quiet', '--no-verify', '--message', 'test']);
    const project = await projectWith('from-git', `git+file://${repository}`);
    await isUsable(project, join(project, 'node_modules/.bin/lab'));
  });

  it('works from the checkout, without installation', async () => {
    await isUsable(folder, process.execPath, [join(checkout, 'bin/lab.js')]);
  });
});
