import { expect } from 'chai';
import { execFileSync } from 'node:child_process';
import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { editionsOf } from '../../../lab/stack/editions.ts';
import { stackNamed, stacks } from '../../../lab/cli/registry/stacks.ts';
import { nodeNamed } from '../../../lab/machines/topology.ts';
import { withRealDisks } from '../../../lab/vagrantfile/standalone/disks.ts';
import { resolveSettings } from '../../../lab/stack/settings.ts';
import type { Plan, PlanStep } from '../../../lab/stack/plans/plan.ts';
import { scriptsOf } from '../../../lab/vagrantfile/standalone/scripts.ts';
import { stagesOf } from '../../../lab/vagrantfile/standalone/stages.ts';
import { file, run, wait } from '../../../provisioners/parts/guest/steps.ts';
import { heartbeatSarge } from '../../../provisioners/heartbeat-sarge.ts';
import { standaloneFiles, vagrantProviders } from '../../fixtures/vagrant-labs.ts';
import { inFolder } from '../cli/run-lab.ts';
import { hostile } from './hostile.ts';

const servers = ['nfs01', 'nfs02'];
const nodes: Plan['nodes'] = ['sv01', 'sv02', ...servers].map((name) => ({
  name,
  role: servers.includes(name) ? 'server' : 'client',
  addresses: [],
}));
const stagesFor = (steps: PlanStep[]) => stagesOf({ sections: [{ title: 'DRBD', steps }] });
const says = (on: string[], word: string, extra = {}) => run(on, `Say ${word}`, [`echo ${word}`], extra);

/** Runs all stages of a machine as the Vagrantfile does, and returns the words that they print. */
function provision(steps: PlanStep[], machine: string, isNew = true): string[] {
  const stages = stagesFor(steps);
  const scripts = scriptsOf(stages, nodes);
  const script = [scripts['common.sh'], scripts[servers.includes(machine) ? 'server.sh' : 'client.sh']].join(
    '',
  );
  const calls = stages.map(({ name }) => name).filter((name) => script.includes(`\n${name}() {`));
  const input = [`MACHINE=${machine} NEW_CLUSTER=${String(isNew)}`, script, ...calls].join('\n');
  return (
    execFileSync('bash', ['-e'], { input, cwd: '/', encoding: 'utf8', stdio: 'pipe' }).match(/\S+/g) ?? []
  );
}

describe('install_packages of a standalone cluster', () => {
  /** Returns the policy that apt-get meets, and the one that is left afterwards. */
  const policies = (before: string) =>
    inFolder(async (cwd) => {
      const helpers = await readFile(
        new URL('../../../lab/vagrantfile/standalone/helpers.sh', import.meta.url),
        'utf8',
      );
      const input = [
        helpers.replaceAll(/\/usr\/sbin|\/run/g, '.'),
        `touch apt-updated; ${before}`,
        'function dpkg-query { :; }; function apt-get { tail -n 1 policy-rc.d; }',
        '(install_packages a; install_packages b); cat policy-rc.d || echo none',
      ].join('\n');
      return execFileSync('bash', ['-e'], { input, cwd, encoding: 'utf8', stdio: 'pipe' });
    });

  it('refuses a helper machine instead of leaving it out', () => {
    const usual = heartbeatSarge.topology();
    const nodes = usual.nodes.map((each) =>
      each.name === 'sv02' ? { ...each, role: 'helper' as const } : each,
    );
    const stack = { ...heartbeatSarge, topology: () => ({ ...usual, nodes }) };
    expect(() => standaloneFiles(stack, 'current', 'virtualbox')).to.throw('cannot have the helper sv02');
  });

  it('keeps daemons from starting, and no longer afterwards', async () => {
    expect(await policies('')).to.equal('exit 101\nexit 101\nnone\n');
  });

  it('leaves the policy of a box alone', async () => {
    expect(await policies('echo own >policy-rc.d')).to.equal('own\nown\nown\n');
  });
});

describe('the stages of a standalone cluster', () => {
  const names = (...steps: PlanStep[]) => stagesFor(steps).map(({ name }) => name);

  it('keep steps together that the same machines do', () => {
    expect(names(says(servers, 'a'), file(['nfs01'], '/x', ''), says(servers, 'b'))).to.deep.equal([
      'set_up_drbd',
    ]);
  });

  it('let no machine overtake a command of another one', () => {
    expect(names(says(servers, 'a'), says(['nfs01'], 'b'), says(servers, 'b'))).to.deep.equal([
      'set_up_drbd',
      'say_b',
      'say_b_2',
    ]);
  });

  it('can be repeated after a wait has timed out', () => {
    const stages = stagesFor([says(servers, 'a'), wait(servers, 'it', 'true'), says(['nfs01'], 'b')]);
    expect(stages.map(({ steps }) => steps.map(({ kind }) => kind).join())).to.deep.equal([
      'run',
      'wait,run',
    ]);
  });
});

describe('the scripts of a standalone cluster', () => {
  const steps = [
    says(servers, 'both'),
    says(['nfs01'], 'mkfs'),
    says(['nfs01'], 'move', { onReplacement: ['echo link'] }),
    says(['sv01'], 'clock'),
    says(['sv02', ...servers], 'follow'),
  ];

  it('give each machine its steps, and further clients those of the last one', () => {
    expect(['nfs01', 'nfs02', 'sv01', 'sv05'].map((node) => provision(steps, node).join(' '))).to.deep.equal([
      'both mkfs move follow',
      'both follow',
      'clock',
      'follow',
    ]);
  });

  it('do not create the data again on a replaced server', () => {
    expect(provision(steps, 'nfs01', false)).to.deep.equal(['both', 'link', 'follow']);
  });

  it('end a cd with its step', () => {
    expect(
      provision([run(servers, 'Go', ['cd /usr']), run(servers, 'Look', ['pwd'])], 'nfs01'),
    ).to.deep.equal(['/']);
  });

  it('fail with a command that fails, and with a wait that times out', () => {
    expect(() => provision([run(['nfs01'], 'Fail', ['false', 'true'])], 'nfs01')).to.throw('Command failed');
    const never = wait(servers, "DRBD's peer", 'echo alone; false', { timeoutMs: 1000 });
    expect(() => provision([never], 'nfs01')).to.throw("waited 1 s for DRBD's peer; last seen: alone");
  });

  it('write any text byte for byte', () =>
    inFolder(async (folder) => {
      const files = hostile
        .filter((text) => !text.includes('\0'))
        .flatMap((text) => [text, `${text}\n`, `EOF\n ${text}\n\n`])
        .map((text, i) => file(['nfs01'], join(folder, "it's", String(i)), text, { mode: 0o600 }));
      provision(files, 'nfs01');
      for (const { path, content } of files) {
        expect(await readFile(path, 'utf8')).to.equal(content);
        expect((await stat(path)).mode & 0o777).to.equal(0o600);
      }
    }));

  for (const stack of stacks) {
    const scripts = (...given: Parameters<typeof standaloneFiles>) =>
      standaloneFiles(...given)
        .flatMap(({ path, text }) => (path.endsWith('.sh') ? [text] : []))
        .join('');

    it(`of ${stack.name} are valid, and leave names, addresses and secrets to the Vagrantfile`, () => {
      for (const { edition } of editionsOf(stack))
        execFileSync('bash', ['-n'], { input: scripts(stack, edition, 'libvirt') });
      const text = scripts(stack, 'current', 'libvirt').replace(/^\w+\(\) \{$/gm, '');
      expect(text.match(/.*(?:nfs0[12]|sv0[12]|168\W+33|[0-9a-f]{32}).*/g)).to.equal(null);
    });

    it(`of ${stack.name} use no loop device with real disks`, () => {
      const loop = /losetup|\/dev\/loop/;
      expect(scripts(stack, 'current', 'libvirt')).to.match(loop);
      expect(scripts(stack, 'current', 'libvirt', { realDisks: true }))
        .to.contain('/dev/cluster-disk0')
        .and.not.match(loop);
    });
  }
});

describe('the real disks of a standalone cluster', () => {
  it('differ in size, even if the loop devices do not', () => {
    const stack = stackNamed('heartbeat-sarge');
    const settings = resolveSettings(stack, {});
    const create = run(servers, 'Create', ['truncate -s 64M /a', 'truncate -s 64M /b', 'truncate -s 1M /c']);
    const plan = {
      ...stack.plan(settings, { authkeys: 'x' }),
      sections: [{ title: '', steps: [create] }],
    };
    const { topology } = withRealDisks(plan, stack.topology(settings));
    expect(nodeNamed(topology.nodes, 'nfs01').disks?.map(({ sizeMib }) => sizeMib)).to.deep.equal([
      64, 65, 8,
    ]);
  });
});

describe('the Vagrantfile of a standalone cluster', () => {
  for (const stack of stacks)
    it(`of ${stack.name} has at most 100 lines of at most 130 characters`, () => {
      for (const provider of vagrantProviders)
        for (const { edition } of editionsOf(stack))
          for (const realDisks of new Set([false, edition === 'current'])) {
            const [{ text } = { text: '' }] = standaloneFiles(stack, edition, provider, { realDisks });
            expect(text.trimEnd().split('\n'), `${provider}, ${edition}`).to.have.length.within(30, 100);
            expect(text.match(/.{131,}/g)).to.equal(null);
            if (edition === 'current')
              expect(text.includes('cluster.loop_disk "loop0"')).to.equal(!realDisks);
          }
    });
});
