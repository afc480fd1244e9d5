import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { cp, mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect } from 'chai';
import { labRequest } from '../../../lab/cli/labs/request.ts';
import type { CliContext, GlobalOptions } from '../../../lab/cli/program.ts';
import { holdLock } from '../../../lab/util/files/file-lock.ts';
import { waitFor } from '../../../lab/util/time/wait.ts';
import type { LabDescription } from '../../../lab/run/cluster/lab-folder.ts';
import { rememberLab, knownVagrantLabs } from '../../../lab/providers/vagrant/all-labs.ts';
import { writeState } from '../../../lab/providers/vagrant/state.ts';
import { generateKeyPair } from '../../../lab/machines/ssh.ts';
import { resolveSettings } from '../../../lab/stack/settings.ts';
import { heartbeatSarge } from '../../../provisioners/heartbeat-sarge.ts';
import { withPrograms, type FakePrograms } from '../providers/vagrant/fake-programs.ts';
import { fakeVagrant } from '../providers/vagrant/fake-vagrant.ts';
import { runLab, type Outcome } from './run-lab.ts';

const ids = ['00000000-0000-4000-8000-000000000001', '00000000-0000-4000-8000-000000000002'] as const;

/** Keeps the state of each domain in a file; fails while there is a file `no-daemon`. */
const virsh = `
[ "$1" != -q ] || shift
shift 2
[ ! -e "$here/no-daemon" ] || { echo 'error: failed to connect to the hypervisor' >&2; exit 1; }
case $1 in
version) echo 'Using library: libvirt 9.0.0' ;;
domstate) cat "$here/$2" ;;
destroy) echo 'shut off' > "$here/$2" ;;
esac
`;

interface Rig extends FakePrograms {
  setState: (id: string, state: 'running' | 'shut off') => Promise<void>;
  /** The working folder. */
  cwd: string;
  home: string;
  lab: (argv: readonly string[], env?: NodeJS.ProcessEnv) => Promise<Outcome>;
  /** A lab on libvirt whose two machines run; without `whole`, it was never provisioned. */
  make: (name: string, options?: { whole?: boolean; home?: string }) => Promise<string>;
  /** Verbs that vagrant was given. */
  vagrant: () => Promise<string[]>;
}

const onRig = (work: (rig: Rig) => Promise<void>) => (): Promise<void> =>
  withPrograms(
    async (programs) => {
      await fakeVagrant(programs, { port: 1, privateKey: '' });
      await programs.script('virsh', virsh);
      const setState: Rig['setState'] = (id, state) => writeFile(join(programs.folder, id), state);
      for (const id of ids) await setState(id, 'running');
      const cwd = join(programs.folder, 'work');
      const home = join(cwd, '.lab');
      await mkdir(home, { recursive: true });
      await work({
        ...programs,
        setState,
        cwd,
        home,
        lab: (argv, env) => runLab(cwd, argv, { PATH: process.env['PATH'], ...env }),
        vagrant: async () =>
          (await programs.calls())
            .filter((call) => call.startsWith('vagrant '))
            .map((call) => call.split(' ')[1] ?? ''),
        make: async (name, { whole = true, home: place = home } = {}) => {
          const directory = join(place, name);
          for (const [n, id] of ids.entries()) {
            const folder = join(directory, '.vagrant', 'machines', `nfs0${n + 1}`, 'libvirt');
            await mkdir(folder, { recursive: true });
            await writeFile(join(folder, 'id'), id);
          }
          await writeFile(join(directory, 'Vagrantfile'), '');
          await rememberLab({ directory, provider: 'libvirt' });
          const description: LabDescription = {
            schema: 2,
            builtFrom: 'a',
            name,
            stack: 'heartbeat-sarge',
            edition: 'current',
            provider: 'libvirt',
            settings: resolveSettings(heartbeatSarge, {}),
            createdAt: '2024-05-01T12:00:00.000Z',
            snapshot: null,
          };
          if (whole) await writeFile(join(directory, 'lab.json'), JSON.stringify(description));
          return directory;
        },
      });
    },
    { alone: true },
  );

describe('a lab through Vagrant, on the command line', () => {
  const stopDaemon = ({ folder }: FakePrograms): Promise<void> => writeFile(join(folder, 'no-daemon'), '');

  it(
    'runs when one of its machines does, and is unknown when libvirt does not answer',
    onRig(async (rig) => {
      const { make, lab, setState, cwd } = rig;
      await make('one');
      const state = async (): Promise<unknown> =>
        (JSON.parse((await lab(['list', 'labs', '--json'])).stdout) as { state: string }[])[0]?.state;
      await setState(ids[0], 'shut off');
      expect(await state()).to.equal('running');
      await setState(ids[1], 'shut off');
      expect(await state()).to.equal('stopped');
      await setState(ids[1], 'running');
      await stopDaemon(rig);
      expect(await state()).to.equal('unknown');
      await rm(join(cwd, '..', 'path', 'virsh'));
      expect(await state()).to.equal('unknown');
    }),
  );

  it(
    'passes its own settings on to a command that gives none',
    onRig(async ({ make, cwd }) => {
      const file = join(await make('one'), 'lab.json');
      const stored = JSON.parse(await readFile(file, 'utf8')) as LabDescription;
      const settings = { ...stored.settings, deadtime: 7, autoFailback: false };
      await writeFile(file, JSON.stringify({ ...stored, settings }));
      const context = { cwd, env: process.env } as CliContext;
      const request = (set: string[]) => labRequest(context, {} as GlobalOptions, { set });
      const { inherited } = await request([]);
      expect(inherited).to.have.members(['deadtime=7', 'autoFailback=false']);
      expect(await request(inherited)).to.deep.nested.include({ inherited: [], 'spec.settings': settings });
    }),
  );

  /** Makes a running lab whose lab.json has version 1. */
  async function makeOlder(make: Rig['make']): Promise<string> {
    const directory = await make('one');
    const description = {
      schema: 1,
      name: 'one',
      stack: 'heartbeat-sarge',
      edition: 'current',
      provider: 'libvirt',
      settings: { deadtime: 7, removedSince: true },
      createdAt: '2024-05-01T12:00:00.000Z',
      snapshot: null,
    };
    await writeFile(join(directory, 'lab.json'), JSON.stringify(description));
    return directory;
  }

  it(
    'is listed but not used, if an older version of lab has started it',
    onRig(async ({ make, lab }) => {
      await makeOlder(make);
      expect((await lab(['status'])).stdout).to.match(/one +heartbeat-sarge +current +libvirt +running/);
      const { stderr } = await lab(['ssh', 'nfs01']);
      expect(stderr)
        .to.include("cluster 'one' was built by an older version of lab")
        .and.include('hint: provision it again with: lab up heartbeat-sarge --name one');
    }),
  );

  it(
    'keeps the settings that still exist, if an older version of lab has started it',
    onRig(async ({ make, cwd }) => {
      await makeOlder(make);
      const { spec } = await labRequest({ cwd, env: process.env } as CliContext, {} as GlobalOptions, {});
      expect(spec.settings).to.deep.equal(resolveSettings(heartbeatSarge, { deadtime: 7 }));
    }),
  );

  it(
    'is stopped with its fencing process, if an older version of lab has started it',
    onRig(async ({ make, lab, folder }) => {
      const fencing = join(await makeOlder(make), 'fencing');
      const config = join(fencing, 'order.json');
      await mkdir(fencing);
      await writeFile(config, '{}');
      // Like that process, hold the lock until its configuration is deleted.
      const lock = await holdLock(join(fencing, 'lock'), 'fencing');
      const exited = waitFor(
        'order.json to be deleted',
        () => (existsSync(config) ? { done: false, state: 'it exists' } : { done: true, value: true }),
        { timeoutMs: 20_000, everyMs: 20 },
      ).finally(() => lock.release());
      const [{ code, stdout }] = await Promise.all([lab(['down']), exited]);
      expect([code, stdout]).to.deep.equal([0, 'stopped: one\n']);
      for (const id of ids) expect(await readFile(join(folder, id), 'utf8')).to.equal('shut off\n');
    }),
  );

  it(
    'is neither healthy nor stopped while its hypervisor does not answer',
    onRig(async (rig) => {
      const one = await rig.make('one');
      await stopDaemon(rig);
      const status = await rig.lab(['status', '--health']);
      expect(status.stdout).to.match(/unknown .*failed to connect/);
      const down = await rig.lab(['down', '--all']);
      expect(down.stderr).to.include(`could not stop ${one}`);
      expect([status.code, down.code]).to.deep.equal([2, 69]);
    }),
  );

  it(
    'is stopped by down --all in a guru meditation',
    onRig(async ({ lab, home, script, folder }) => {
      const machine = join(home, 'one', '.vagrant', 'machines', 'nfs01', 'virtualbox');
      await mkdir(machine, { recursive: true });
      await writeFile(join(machine, 'id'), ids[0]);
      await writeFile(join(home, 'one', 'lab.json'), '');
      await rememberLab({ directory: join(home, 'one'), provider: 'virtualbox' });
      await writeFile(join(folder, 'vm'), 'VMState=gurumeditation');
      await script('VBoxManage', '[ "$3" != poweroff ] || echo VMState=poweroff >"$here/vm"; cat "$here/vm"');
      expect((await lab(['down', '--all'])).stdout).to.include('stopped: ');
      expect(await readFile(join(folder, 'vm'), 'utf8')).to.include('poweroff');
    }),
  );

  it(
    'may still run after its folder was moved, and is stopped from the new one',
    onRig(async ({ make, lab, folder, home }) => {
      const old = await make('one', { home: join(folder, 'old', '.lab') });
      await rename(old, join(folder, 'moved'));
      for (const flags of [['--purge'], []]) {
        const { stdout, stderr } = await lab(['down', '--all', ...flags]);
        expect(stdout).to.equal('no cluster was stopped\n');
        expect(stderr).to.include(`${old} was moved or deleted`);
      }
      await rename(join(folder, 'moved'), join(home, 'one'));
      expect((await lab(['down', '--all'])).stdout).to.equal(`stopped: ${join(home, 'one')}\n`);
    }),
  );

  for (const command of ['status', 'down', 'prune'])
    it(
      `is named by ${command} even if it is unfinished`,
      onRig(async ({ make, lab }) => {
        await make('half', { whole: false });
        const { stdout, stderr } = await lab([command]);
        expect(stdout + stderr)
          .to.include("'lab down half")
          .and.not.match(/no cluster(?! needs)/);
      }),
    );

  it(
    'is not offered VirtualBox in WSL, but may ask for it',
    onRig(async ({ script }) => {
      const { vagrantCandidates } = await import('../../../lab/cli/labs/candidates.ts');
      for (const name of ['VBoxManage', 'VBoxHeadless']) await script(name, 'echo 7.0.20r163906');
      for (const wanted of [undefined, 'virtualbox']) {
        const [found] = await vagrantCandidates(process.env, wanted, () => Promise.resolve({ isWsl: true }));
        expect(found?.usable).to.equal(wanted !== undefined);
      }
    }),
  );

  it(
    'has paused nodes reported as faults, but not nodes that could not be checked',
    onRig(async ({ make, lab, folder, script }) => {
      const one = await make('one');
      const names = ['nfs01', 'nfs02', 'sv01', 'sv02'];
      for (const name of names.slice(2))
        await cp(join(one, '.vagrant/machines/nfs02'), join(one, '.vagrant/machines', name), {
          recursive: true,
        });
      await script(
        'virsh',
        `${virsh}[ "$1" != dumpxml ] || echo "<domain type='kvm'><name>one</name><devices><disk/></devices></domain>"`,
      );
      const server = createServer((socket) => socket.destroy()).unref();
      await once(server.listen(0, '127.0.0.1'), 'listening');
      const ssh = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
      const { privateKey, publicKey: hostKey } = generateKeyPair('test');
      const nodes = Object.fromEntries(
        names.map((name) => [name, { ssh, hostKey, macs: { eth1: '', eth2: '' } }]),
      );
      await writeState(one, { schema: 1, provider: 'libvirt', box: '', versions: {}, privateKey, nodes });
      await writeFile(join(folder, ids[1]), 'paused');
      const { stdout } = await lab(['status', '--health']);
      server.close();
      expect(stdout, stdout)
        .to.include('FAIL  not healed: nfs02 is paused')
        .and.include('FAIL  nfs01 could not be checked');
    }),
  );

  it(
    'keeps its provider: another one is refused, whole or half-made',
    onRig(async ({ make, lab }) => {
      await make('one');
      await make('two', { whole: false });
      for (const name of ['one', 'two']) {
        const { code, stderr } = await lab([
          'up',
          'heartbeat-sarge',
          '--name',
          name,
          '--provider',
          'virtualbox',
        ]);
        expect(stderr).to.include(`cluster ${name} already exists with provider libvirt`);
        expect(stderr).to.match(/hint: remove it with 'lab down \w+ --purge'/);
        expect(code).to.equal(64);
      }
    }),
  );

  it(
    'is known by the provider whose machines its folder holds',
    onRig(async ({ make, home }) => {
      const { providerOfLab } = await import('../../../lab/cli/labs/known-labs.ts');
      await make('whole');
      await make('half', { whole: false });
      await mkdir(join(home, 'embedded'));
      await writeFile(join(home, 'embedded', 'machines.json'), '{}');
      await mkdir(join(home, 'empty', '.vagrant', 'machines', 'nfs01', 'libvirt'), { recursive: true });
      await mkdir(join(home, 'other', '.vagrant', 'machines', 'nfs01', 'virtualbox'), { recursive: true });
      await writeFile(join(home, 'other', '.vagrant', 'machines', 'nfs01', 'virtualbox', 'id'), ids[0]);
      const known = await Promise.all(
        ['whole', 'half', 'embedded', 'other', 'empty', 'none'].map((name) => providerOfLab(home, name)),
      );
      expect(known).to.deep.equal(['libvirt', 'libvirt', 'qemu', 'virtualbox', undefined, undefined]);
    }),
  );

  const unready: [string, (rig: Rig) => Promise<void>, string, RegExp][] = [
    [
      'there is no Vagrant',
      ({ cwd }) => rm(join(cwd, '..', 'path', 'vagrant')),
      'libvirt',
      /provider libvirt does not work here: Vagrant is not installed\n.*vagrant-libvirt is not installed\nhint: sudo apt-get install vagrant .*\nhint: .* vagrant-libvirt/,
    ],
    [
      'Vagrant is too old',
      ({ script }) => script('vagrant', "echo 'Vagrant 2.1.0'"),
      'libvirt',
      /Vagrant 2\.1\.0 is too old; lab needs 2\.3 or newer\nhint: update Vagrant/,
    ],
    [
      'Vagrant lacks the plugin',
      ({ script }) =>
        script(
          'vagrant',
          'if [ "$1" = --version ]; then echo "Vagrant 2.3.4"; else echo "No plugins installed."; fi',
        ),
      'libvirt',
      /plugin vagrant-libvirt is not installed\nhint: sudo apt-get install vagrant-libvirt/,
    ],
    [
      'no daemon answers',
      stopDaemon,
      'libvirt',
      /libvirt does not answer at qemu:\/\/\/system\n.*plugin.*\nhint: sudo systemctl start libvirtd/,
    ],
    [
      'there is no VirtualBox',
      () => Promise.resolve(),
      'virtualbox',
      /provider virtualbox does not work here: VirtualBox is not installed.*\nhint: install it/,
    ],
  ];
  for (const [what, change, provider, says] of unready)
    it(
      `is not begun where ${what}: exit 69, the reason and what to do`,
      onRig(async (rig) => {
        await change(rig);
        const { code, stderr } = await rig.lab(['up', 'heartbeat-sarge', '--provider', provider]);
        expect(stderr).to.match(says).and.not.include('    at ');
        expect(code).to.equal(69);
        expect(await rig.vagrant()).not.to.include('up');
      }),
    );

  it(
    'is on the provider of LAB_PROVIDER, unless a flag says otherwise',
    onRig(async ({ lab, cwd }) => {
      await rm(join(cwd, '..', 'path', 'vagrant'));
      const before = process.env['LAB_PROVIDER'];
      process.env['LAB_PROVIDER'] = 'libvirt';
      try {
        const env = { LAB_PROVIDER: 'libvirt' };
        const asked = await lab(['up', 'heartbeat-sarge'], env);
        expect(asked.stderr).to.include('provider: libvirt (from LAB_PROVIDER)');
        const flag = await lab(['up', 'heartbeat-sarge', '--provider', 'virtualbox'], env);
        expect(flag.stderr).to.include('provider: virtualbox (from --provider)');
        expect([asked.code, flag.code]).to.deep.equal([69, 69]);
      } finally {
        if (before === undefined) delete process.env['LAB_PROVIDER'];
        else process.env['LAB_PROVIDER'] = before;
      }
    }),
  );

  it(
    'is taken down by its name, and purged when that is asked or when it was never whole',
    onRig(async ({ make, lab, calls, vagrant }) => {
      const one = await make('one');
      expect(await lab(['down', 'one'])).to.deep.include({ code: 0, stdout: 'stopped: one\n' });
      const destroyed = (await calls()).flatMap((call) => / destroy (.*)/.exec(call)?.[1] ?? []);
      expect(destroyed).to.have.members([...ids]);
      expect(await vagrant()).to.deep.equal([]);
      expect(existsSync(join(one, 'lab.json'))).to.equal(true);
      const again = await lab(['down', 'one', '--json']);
      expect(JSON.parse(again.stdout)).to.deep.equal({ ended: [], deleted: [], purged: false });

      expect(await lab(['down', 'one', '--purge', '--json'])).to.deep.include({ code: 0 });
      expect([existsSync(one), await vagrant()]).to.deep.equal([false, ['destroy']]);

      const half = await make('half', { whole: false });
      expect((await lab(['down', 'half'])).code).to.equal(0);
      expect([existsSync(half), await vagrant()]).to.deep.equal([false, ['destroy', 'destroy']]);
      expect(await knownVagrantLabs()).to.deep.equal([]);
    }),
  );

  it(
    'stays, with exit 69 and Vagrant’s reason, when its machines cannot be removed',
    onRig(async ({ make, lab, folder }) => {
      const one = await make('one');
      await writeFile(join(folder, 'destroy-fails'), 'it is locked');
      const { code, stderr } = await lab(['down', 'one', '--purge']);
      expect(stderr).to.match(
        /vagrant destroy --force failed: it is locked\nhint: wait until the other vagrant command/,
      );
      expect(code).to.equal(69);
      expect(existsSync(join(one, '.vagrant', 'machines', 'nfs01', 'libvirt', 'id'))).to.equal(true);
    }),
  );

  it(
    'is ended by down --all wherever its folder is',
    onRig(async ({ make, lab, folder, vagrant }) => {
      const elsewhere = join(folder, 'elsewhere', '.lab');
      const far = await make('far', { home: elsewhere });
      const { code, stdout } = await lab(['down', '--all']);
      expect({ code, stdout }).to.deep.equal({ code: 0, stdout: `stopped: ${far}\n` });
      expect(await readFile(join(folder, ids[0]), 'utf8')).to.equal('shut off\n');
      expect([existsSync(far), await vagrant()]).to.deep.equal([true, []]);
      expect((await knownVagrantLabs()).map(({ directory }) => directory)).to.deep.equal([far]);
      expect((await lab(['down', '--all'])).stdout).to.equal('no cluster was running\n');
    }),
  );

  it(
    'is purged by down --all --purge in this folder alone, half-made ones too, running or not',
    onRig(async ({ make, lab, setState, folder }) => {
      const far = await make('far', { home: join(folder, 'elsewhere', '.lab') });
      const whole = await make('whole');
      const half = await make('half', { whole: false });
      for (const id of ids) await setState(id, 'shut off');
      const { code, stdout } = await lab(['down', '--all', '--purge']);
      expect(stdout).to.include('deleted: whole, half');
      expect(code).to.equal(0);
      expect([far, whole, half].map((directory) => existsSync(directory))).to.deep.equal([
        true,
        false,
        false,
      ]);
    }),
  );
});
