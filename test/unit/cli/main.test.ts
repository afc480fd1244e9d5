import { expect } from 'chai';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { commandNameOf, knownCommands } from '../../../lab/cli/load-commands.ts';
import { inFolder, runLab } from './run-lab.ts';

describe('the command line', () => {
  it('shows a stack trace with --verbose only', () =>
    inFolder(async (folder) => {
      const { stderr } = await runLab(folder, ['plan', 'nothing', '--verbose']);
      expect(stderr).to.contain('    at ');
    }));

  it('has examples in the help of every command', () =>
    inFolder(async (folder) => {
      for (const { name } of knownCommands) {
        const { code, stdout } = await runLab(folder, [name, '--help']);
        expect(code).to.equal(0);
        expect(stdout).to.match(/Examples:\n {2}\S*.*lab /s);
        expect(stdout).to.contain('--json');
      }
    }));

  it('lists every command in its help', () =>
    inFolder(async (folder) => {
      const { code, stdout, stderr } = await runLab(folder, ['--help']);
      for (const { name } of knownCommands) expect(stdout).to.match(new RegExp(`^  ${name} `, 'm'));
      expect(stderr).to.equal('');
      expect(code).to.equal(0);
    }));

  it('finds the verb behind options that take a value', () => {
    expect(commandNameOf(['--name', 'up', 'status'])).to.equal('status');
    expect(commandNameOf(['--time', 'real', 'status'])).to.equal('status');
    expect(commandNameOf(['--json', 'list', 'labs'])).to.equal('list');
    expect(commandNameOf(['help', 'plan'])).to.equal('plan');
    expect(commandNameOf(['--version'])).to.equal(undefined);
  });
});

describe('lab list', () => {
  it('prints JSON and nothing else with --json, before and after the verb', () =>
    inFolder(async (folder) => {
      for (const argv of [
        ['list', 'stacks', '--json'],
        ['--json', 'list', 'stacks'],
      ]) {
        const { stdout, stderr } = await runLab(folder, argv);
        const rows = JSON.parse(stdout) as { name: string }[];
        expect(rows.map((row) => row.name)).to.include('heartbeat-sarge');
        expect(stderr).to.equal('');
      }
    }));

  it('shows what each provider can do', () =>
    inFolder(async (folder) => {
      const { stdout } = await runLab(folder, ['list', 'providers', '--json']);
      const rows = JSON.parse(stdout) as { name: string; capabilities: string[] }[];
      expect(rows.map(({ name }) => name)).to.deep.equal(['qemu', 'virtualbox', 'libvirt']);
      expect(rows[0]?.capabilities).to.include('fabric');
      expect(rows[2]?.capabilities).to.include('link').and.not.include('fabric');
      const table = (await runLab(folder, ['list', 'providers'])).stdout;
      expect(table).to.match(/^virtualbox .*power, pause, link, snapshot, network-rules, fence$/m);
      expect(table).to.match(/^qemu .*fence, mixed-systems$/m);
    }));

  it('shows every setting with its unit and both defaults', () =>
    inFolder(async (folder) => {
      const { stdout } = await runLab(folder, ['list', 'settings', '--stack', 'heartbeat-sarge', '--json']);
      const rows = JSON.parse(stdout) as { name: string }[];
      expect(rows.find((row) => row.name === 'deadtime')).to.include({ unit: 's', current: 10, period: 10 });
    }));

  it('has a column for the period edition only if the stack has that edition', () =>
    inFolder(async (folder) => {
      const tableOf = async (stack: string) => (await runLab(folder, ['list', 'settings', stack])).stdout;
      expect(await tableOf('heartbeat-sarge')).to.match(/^name +unit +current +period +description\n/);
      expect(await tableOf('pacemaker-nfs')).to.match(
        /^name +unit +default +description\ntoken +ms +3000 +How/,
      );
    }));

  it('lists a run whose record is damaged with the reason', () =>
    inFolder(async (folder) => {
      await mkdir(join(folder, 'lab-results', 'r1'), { recursive: true });
      await writeFile(join(folder, 'lab-results', 'r1', 'record.json'), '{');
      const { code, stdout } = await runLab(folder, ['list', 'runs', '--json']);
      expect(JSON.parse(stdout)).to.have.nested.property('[0].verdict', 'unreadable');
      expect(code).to.equal(0);
    }));

  it('says so where there are no labs and no runs', () =>
    inFolder(async (folder) => {
      expect((await runLab(folder, ['list', 'labs'])).stdout).to.equal('no labs\n');
      expect((await runLab(folder, ['list', 'runs'])).stdout).to.equal('no runs\n');
      expect((await runLab(folder, ['status'])).stdout).to.match(/^no clusters in /);
      const unchecked = await runLab(folder, ['status', '--health', '--name', 'typo']);
      expect(unchecked.stdout).to.match(/^no cluster called typo in /);
      expect(unchecked.code).to.equal(2);
    }));
});
