import { expect } from 'chai';
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { StandaloneCluster } from '../../lab/vagrantfile/standalone.ts';
import { heartbeatSarge } from '../../provisioners/heartbeat-sarge.ts';
import { standaloneFiles } from '../fixtures/vagrant-labs.ts';
import { inVagrantFolder } from './vagrant.ts';
import type { VagrantFolder } from './vagrant.ts';

/**
 * A provider whose machines are there as soon as they are asked for, and which brings them up side by side as
 * libvirt does; each function that is called on one goes to a log, and fails if $FAIL names it.
 */
const noMachines = `
class NoMachines < Vagrant.plugin("2", :provider)
  def self.usable?(raise_error = false) = true
  def initialize(machine) = @machine = machine
  def ssh_info = { host: "127.0.0.1", port: 9 }

  def state
    id = @machine.id ? :running : :not_created
    Vagrant::MachineState.new(id, id.to_s, id.to_s)
  end

  def action(name)
    Vagrant::Action::Builder.new.tap do |builder|
      builder.use Vagrant::Action::Builtin::Provision if [:up, :provision].include?(name)
      builder.use Create if name == :up
    end
  end

  class Create
    def initialize(app, env) = @app = app

    def call(env)
      machine = env[:machine]
      machine.id ||= machine.name.to_s + "-made"
      @app.call(env)
    end
  end
end

class NoCommunication < Vagrant.plugin("2", :communicator)
  def self.match?(machine) = true
  def initialize(machine) = @machine = machine
  def ready? = true
  def wait_for_ready(timeout) = true
  def reset! = nil
  def test(*, **) = true
  def execute(*, **) = 0

  def sudo(script, **)
    function = script[/^(.*)\\nsync -f/, 1] or return 0
    call = [@machine.name, function].join(" ")
    return 1 if ENV["FAIL"] == call

    @machine.env.root_path.join(@machine.name.to_s + ".sh").write(script)
    @machine.env.root_path.join("log").write(call + "\\n", mode: "a")
    0
  end
end

class NothingReal < Vagrant.plugin("2")
  name "nothing-real"
  provider("nothing", parallel: true, box_optional: true) { NoMachines }
  communicator("nothing") { NoCommunication }
end

Vagrant.configure("2") { |config| config.vm.communicator = "nothing" }
`;

/** Runs `vagrant up`, and returns the stages that it ran, as "nfs01 set_up_drbd". */
async function up(folder: VagrantFolder, env: NodeJS.ProcessEnv = {}, ...words: string[]) {
  await folder.write('log', '');
  const ended = await folder.vagrant(['up', '--provider=nothing', ...words], env);
  const calls = (await read(folder, 'log')).split('\n').filter((line) => /^\w+ (?!after_)/.test(line));
  return { ...ended, calls, machines: [...new Set(calls.map((call) => call.split(' ')[0]))].sort() };
}

const read = (folder: VagrantFolder, file: string) => readFile(join(folder.directory, file), 'utf8');
const forget = (folder: VagrantFolder, path: string) =>
  rm(join(folder.directory, '.vagrant', path), { recursive: true });

async function inLab(
  work: (folder: VagrantFolder) => Promise<void>,
  more: Partial<StandaloneCluster> = {},
): Promise<void> {
  await inVagrantFolder(async (folder) => {
    await folder.writeHome(noMachines);
    for (const { path, text } of standaloneFiles(heartbeatSarge, 'current', 'virtualbox', more))
      await folder.write(path, text);
    await work(folder);
  });
}

async function expectRefusal(folder: VagrantFolder, env: NodeJS.ProcessEnv, reason: string): Promise<void> {
  const { status, output, calls } = await up(folder, env);
  expect(output).to.contain(reason).and.contain('hint: ');
  expect([status, calls]).to.deep.equal([1, []]);
}

describe('vagrant up of a standalone cluster, on imitated machines', () => {
  it('provisions once, and not with --no-provision, also from a single file', () =>
    inLab(
      async (folder) => {
        expect(await up(folder, {}, '--no-provision')).to.deep.include({ status: 0, calls: [] });
        expect((await up(folder)).machines).to.deep.equal(['nfs01', 'nfs02', 'sv01', 'sv02']);
        expect(await read(folder, 'nfs02.sh')).to.match(/1 sha1 [0-9a-f]{32}/);
        expect(await up(folder)).to.deep.include({ status: 0, calls: [] });
      },
      { oneFile: true },
    ));

  it('continues with the stage that failed', () =>
    inLab(async (folder) => {
      const broken = await up(folder, { FAIL: 'nfs02 set_up_drbd' });
      expect(broken.output).to.contain('set_up_drbd failed on nfs02');
      expect([broken.status, broken.calls.at(-1)]).to.deep.equal([1, 'nfs01 set_up_drbd']);
      const mended = await up(folder);
      expect([mended.status, mended.calls[0]]).to.deep.equal([0, 'nfs02 set_up_drbd']);
    }));

  it('remembers the environment, adds a client, and refuses another network', () =>
    inLab(async (folder) => {
      const first = await up(folder, { LAB_SERVERS: 'a,b', LAB_CLIENTS: '1', LAB_NETWORK: '10.1.2' });
      expect(first.machines, first.output).to.deep.equal(['a', 'b', 'sv01']);
      expect(await read(folder, 'b.sh')).to.contain('a IPaddr::10.1.2.20/24');
      await expectRefusal(folder, { LAB_NETWORK: '10.1.3' }, 'built with network 10.1.2, not 10.1.3');
      expect((await up(folder, { LAB_CLIENTS: '3' })).machines).to.deep.equal(['sv02', 'sv03']);
    }));

  it('refuses invalid variables', () =>
    inLab(async (folder) => {
      await expectRefusal(folder, { LAB_MEMORY: '1G' }, 'LAB_MEMORY cannot be "1G"');
      await expectRefusal(folder, { LAB_SERVERS: 'sv01,b' }, 'the same name');
    }));

  it('reads a script that an editor has saved with CRLF and a byte order mark', () =>
    inLab(async (folder) => {
      const path = 'scripts/server.sh';
      await folder.write(path, `\ufeff${(await read(folder, path)).replaceAll('\n', '\r\n')}`);
      await up(folder);
      expect(await read(folder, 'nfs01.sh')).to.not.match(/[\r\ufeff]/);
    }));

  it('gives the scripts the disks of the Vagrantfile', () =>
    inLab(async (folder) => {
      const text = await read(folder, 'Vagrantfile');
      await folder.write(
        'Vagrantfile',
        text.replace('"/var/lib/lab/drbd-r0.img", mib: 64', '"/big", mib: 100'),
      );
      await up(folder);
      const lines = (await read(folder, 'nfs01.sh')).match(
        /truncate -s .*|losetup \/dev\/loop0 .*|\d+ linear/g,
      );
      expect(lines).to.include.members(['truncate -s 100M /big', 'losetup /dev/loop0 /big', '204800 linear']);
    }));

  it('keeps the box of a cluster that was built before there was a base box', () =>
    inLab(async (folder) => {
      const text = await read(folder, 'Vagrantfile');
      await folder.write('Vagrantfile', text.replace('box: "lab-base-debian-12"', 'box: "bento/debian-12"'));
      await up(folder);
      await folder.write('Vagrantfile', text);
      expect(await up(folder)).to.deep.include({ status: 0, calls: [] });
      await expectRefusal(folder, { LAB_BOX: 'a/b' }, 'box bento/debian-12, not a/b');
    }));

  it('refuses to build a new cluster around old machines', () =>
    inLab(async (folder) => {
      await up(folder);
      for (const server of ['nfs01', 'nfs02']) await forget(folder, `machines/${server}`);
      await expectRefusal(folder, {}, 'servers that are gone');
      await forget(folder, 'cluster.json');
      await expectRefusal(folder, {}, 'another Vagrantfile created');
    }));
});
