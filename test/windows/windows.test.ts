// lab with Node for Windows, under Wine. Wine makes no links, and its taskkill ends no children:
// test/unit/machines/host/laptops.test.ts has those.
import { existsSync, readdirSync } from 'node:fs';
import { appendFile, cp, mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join, relative, win32 } from 'node:path';
import { expect } from 'chai';
import { execa } from 'execa';
import { openStore } from '../../lab/store/open-store.ts';
import { smallRecord } from '../fixtures/runs.ts';
import { installStandIns, type StandIns } from './stand-ins.ts';
import { startWine, type Wine } from './wine.ts';

const sources = join(import.meta.dirname, '..', '..');
const checkout = 'C:\\Zoë Doe\\lab';
const project = 'C:\\Zoë Doe\\new project';
const npm = 'C:\\node\\node_modules\\npm\\bin\\npm-cli.js';

/** No guest runs, so none can be asked for its health. The fence agent in the plan makes the host fence. */
const ownStack = `import { heartbeatSarge } from 'failover-lab';
const agent = { kind: 'file', title: 'Agent', path: '/usr/sbin/fence_lab', mode: 0o755, content: '' };
const plan = (...given) => {
  const whole = heartbeatSarge.plan(...given);
  return { ...whole, sections: [...whole.sections, { title: 'Fencing', steps: [{ ...agent, nodes: [whole.nodes[0].name] }] }] };
};
export const stack = { ...heartbeatSarge, name: 'own', plan, health: async () => [{ what: 'all', ok: true, found: 'well' }] };
`;

describe('on Windows', () => {
  let wine: Wine;
  let close = (): void => undefined;

  async function node(cwd: string, args: readonly string[], status = 0, env = {}): Promise<string> {
    const end = await wine.node(cwd, args, env);
    expect(end.status, `${args.join(' ')}\n${end.output}`).to.equal(status);
    return end.output;
  }
  const program = 'node_modules\\failover-lab\\bin\\lab.js';
  const lab = (line: string, status = 0): Promise<string> =>
    node(project, [program, ...line.split(' ')], status);
  const script = (text: string): Promise<string> => node(project, ['--input-type=module', '--eval', text]);
  const inProject = (file: string): string => wine.path(`${project}\\${file}`);

  async function write(file: string, text: string): Promise<void> {
    await mkdir(inProject(win32.dirname(file)), { recursive: true });
    await writeFile(inProject(file), text.replaceAll('\n', '\r\n'));
  }

  /** npm for Linux gets the packages for Windows, because it knows how this host reaches its registry. */
  async function getPackages(...options: string[]): Promise<void> {
    const forWindows = ['--os=win32', '--cpu=x64', '--ignore-scripts', '--no-bin-links'];
    await execa('npm', ['ci', ...forWindows, '--prefer-offline', '--no-audit', '--no-fund', ...options], {
      cwd: wine.path(checkout),
      timeout: 600_000,
    });
  }

  before('install Wine and Node', async () => {
    wine = await startWine();
    close = () => {
      wine.close();
    };
  });
  after(() => {
    close();
  });

  before('pack a checkout, and install the package', async () => {
    const filter = (path: string): boolean =>
      !/^(node_modules|dist|lab-results|\.git|\.lab|\.install.*)$/.test(relative(sources, path));
    await cp(sources, wine.path(checkout), { recursive: true, filter });
    await getPackages('--omit=dev');
    // The project already has the packages that lab uses, so that npm needs no registry.
    const { dependencies } = JSON.parse(await readFile(join(sources, 'package.json'), 'utf8')) as {
      dependencies: object;
    };
    await write('package.json', JSON.stringify({ dependencies }));
    const packing = await node(checkout, [npm, 'pack', '--offline', '--pack-destination', project]);
    expect(packing).to.include('the package has no type declarations');
    await rename(wine.path(`${checkout}\\node_modules`), inProject('node_modules'));
    // npm would download a package again whose .cmd files are missing.
    await node(project, [npm, 'rebuild', '--offline', '--ignore-scripts']);
    const packed = readdirSync(inProject('.')).filter((name) => name.endsWith('.tgz'));
    await node(project, [npm, 'install', '--offline', '--no-audit', '--no-fund', ...packed]);
  });

  it('the package has its program', async () => {
    expect(existsSync(inProject('node_modules\\.bin\\lab.cmd'))).to.equal(true);
    expect(await lab('list stacks')).to.include('heartbeat-sarge');
  });

  it("the README's command and lab doctor name all that is missing", async () => {
    for (const line of ['scenario hard-halt --stack heartbeat-sarge', 'doctor'])
      expect(await lab(line, 69))
        .to.include('winget install Hashicorp.Vagrant')
        .and.include('winget install Oracle.VirtualBox');
    expect(await lab('up heartbeat-sarge --provider qemu', 69)).to.include('provider qemu needs Linux');
    expect(await lab('hunt heartbeat-sarge --tries 1', 69)).to.include('a hunt needs virtual time');
  });

  it('a standalone cluster has scripts that Linux can run', async () => {
    await lab('vagrantfile heartbeat-sarge --standalone --out .\\cluster');
    const scripts = readdirSync(inProject('cluster\\scripts'));
    expect(scripts).not.to.have.length(0);
    for (const name of scripts)
      expect(await readFile(inProject(`cluster\\scripts\\${name}`), 'utf8'), name).not.to.include('\r');
  });

  it('a default night can be planned', async () => {
    expect(await lab('nightly --list'))
      .to.include('on virtualbox')
      .and.include('heartbeat-sarge/hard-halt');
  });

  it("a mistake in the user's file is shown with its line", async () => {
    await write('stacks\\broken.ts', "\nthrow new Error('no stack yet');\n");
    expect(await lab('plan .\\stacks\\broken.ts', 64)).to.include('broken.ts, line 2: no stack yet');
  });

  it('results are merged into a folder whose index was cut short, and explained', async () => {
    await openStore(inProject('other')).keep(smallRecord({ id: 'second' }));
    await openStore(inProject('lab-results')).keep(smallRecord({ id: 'first' }));
    await appendFile(inProject('lab-results\\index.jsonl'), '{"sequence":');
    await lab('report merge .\\other --out lab-results');
    const kept = await openStore(inProject('lab-results')).summaries();
    expect(kept.map(({ id }) => id)).to.have.members(['first', 'second']);
    expect(await lab('explain lab-results\\second')).to.include('hard-halt');
  });

  it('a lock is kept by its holder, but not by a later process with the same id', async () => {
    const output = await script(`
      import { writeFileSync } from 'node:fs';
      import { holdLock, lockPurpose } from './node_modules/failover-lab/dist/lab/util/files/file-lock.js';
      writeFileSync('lock.' + process.pid + '--0123abcd', 'long ago');
      const lock = await holdLock('lock', 'testing');
      console.log(await lockPurpose('lock'));
      await lock.release();
      console.log(await lockPurpose('lock'));`);
    expect(output).to.match(/^testing \(process \d+\)\nundefined\n$/);
  });

  it('a file is replaced when its reader has finished', async () => {
    await write('busy.txt', 'old');
    const output = await script(`
      import { closeSync, openSync, readFileSync } from 'node:fs';
      import { replaceFile } from './node_modules/failover-lab/dist/lab/util/files/files.js';
      setTimeout(closeSync, 1000, openSync('busy.txt'));
      await replaceFile('busy.txt', 'new');
      console.log(readFileSync('busy.txt', 'utf8'));`);
    expect(output).to.equal('new\n');
  });

  it('a time limit holds although a child of the program lives on', async () => {
    await write(
      'launcher.cjs',
      `const options = { stdio: 'inherit', detached: true };
      require('child_process').spawn(process.execPath, ['-e', 'setTimeout(() => {}, 3600000)'], options);`,
    );
    const output = await script(`
      import { runProgram } from './node_modules/failover-lab/dist/lab/util/programs/run-program.js';
      console.log((await runProgram(process.execPath, ['launcher.cjs'], { timeoutMs: 3000, graceMs: 100 })).how);`);
    expect(output).to.equal('did not end within 3 s\n');
  });

  describe('a cluster of stand-ins', () => {
    let standIns: StandIns | undefined;
    after(() => standIns?.close());

    it('comes up, loses a server, is restored, fences and goes down', async () => {
      const { env, verbs, received, ...cluster } = (standIns = await installStandIns(wine));
      // lab allows 1 s to pause all machines. On a busy host, Wine takes longer to start VBoxManage once.
      await write(
        'slow.cjs',
        'const now = performance.now.bind(performance);\nperformance.now = () => now() / 100;\n',
      );
      const run = (line: string): Promise<string> =>
        node(project, ['--require', './slow.cjs', program, ...line.split(' ')], 0, env);
      await write('stacks\\own.ts', ownStack);
      await write(
        'lab.yaml',
        'stack: .\\stacks\\own.ts\nboxes:\n  debian-12: { name: my/box, prepare: false }\n',
      );

      expect(await run('up')).to.match(/own is running: .*built in/);
      expect(received.join('')).to.include('drbd').and.not.include('\r');
      expect(cluster.machine('nfs01').snapshots).to.have.length(1);

      expect(await run('inject power-off nfs01')).to.include('virtualbox reports that nfs01 is off');
      expect(cluster.machine('nfs01').state).to.equal('poweroff');

      expect(await run('up')).to.include('restored in');
      expect(cluster.machine('nfs01').state).to.equal('running');

      expect(await cluster.fence('nfs01', 'off nfs02')).to.equal('a1 ok off');
      expect(cluster.machine('nfs02').state).to.equal('poweroff');

      await run('down');
      expect(cluster.machine('sv01').state).to.equal('poweroff');
      await run('down --purge');
      expect(verbs.filter((verb) => ['up', 'destroy'].includes(verb))).to.deep.equal(['up', 'destroy']);
      expect(existsSync(inProject('.lab\\own'))).to.equal(false);
    });
  });

  it('a checkout compiles itself, and its npm test names what needs Linux', async () => {
    await getPackages('--include=dev');
    await rm(wine.path(`${checkout}\\dist\\lab\\cli`), { recursive: true });
    expect(await node(checkout, ['bin\\lab.js', '--help'])).to.include('scenario');
    const output = await node(checkout, ['test\\all.js', '--unit', 'test/unit/check.test.ts']);
    expect(output).to.match(/a failover on real machines: needs Linux[^]*\n[1-9]\d* passed, 0 failed/);
  });
});
