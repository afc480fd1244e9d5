import { readdir, utimes } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'chai';
import {
  whyToolsNeedVm,
  withMachineTools,
  type WithMachine,
} from '../../../../lab/cli/load/tools-machine.ts';
import { failureOf } from '../../../fakes/failure.ts';
import { fakeLab, type FakeShell } from '../../../fakes/lab.ts';
import { inFolder } from '../run-lab.ts';

describe('the machine of the audit', () => {
  function rig(cache: string, shell: FakeShell = () => ({ stdout: '{"said":"yes"}' })) {
    const machine = fakeLab(shell).machine('sv01');
    const life: string[] = [];
    const withMachine: WithMachine = async (work) => {
      life.push('start');
      await work(machine).finally(() => life.push('remove'));
    };
    const context = { env: { XDG_CACHE_HOME: cache }, signal: new AbortController().signal };
    const ask = (...texts: string[]) =>
      withMachineTools(context, withMachine, (tools) =>
        Promise.all(texts.map((text) => tools('ask-corosync.py', { text }))),
      );
    return { ask, life, inputs: () => machine.executed.slice(1).map(({ input }) => input) };
  }

  it('is used wherever the host is not Linux on x86-64, or the user asks for it', () => {
    const hosts = [
      ['darwin', 'arm64'],
      ['win32', 'x64'],
      ['linux', 'arm64'],
      ['linux', 'x64'],
    ] as const;
    expect(
      hosts.map(([platform, arch]) => whyToolsNeedVm({ platform, arch }, {}) !== undefined),
    ).to.deep.equal([true, true, true, false]);
    expect(whyToolsNeedVm({ platform: 'linux', arch: 'x64' }, { LAB_AUDIT_MACHINE: 'on' })).to.include(
      'is on',
    );
  });

  it('starts once for all new questions, and not for those that it has answered', () =>
    inFolder(async (cache) => {
      const { ask, life, inputs } = rig(cache);
      expect(await ask('a', 'b', 'a')).to.deep.equal([{ said: 'yes' }, { said: 'yes' }, { said: 'yes' }]);
      expect(inputs()).to.deep.equal(['{"text":"a"}', '{"text":"b"}']);
      await ask('b', 'a');
      expect(life).to.deep.equal(['start', 'remove']);
      await ask('a', 'c');
      expect(life).to.deep.equal(['start', 'remove', 'start', 'remove']);
    }));

  it('is asked again after a month', () =>
    inFolder(async (cache) => {
      const { ask, life } = rig(cache);
      await ask('a');
      const folder = join(cache, 'lab', 'audit', 'answers');
      for (const name of await readdir(folder)) await utimes(join(folder, name), 0, 0);
      await ask('a');
      expect(life).to.have.length(4);
    }));

  it('is asked again if a tool ran out of time', () =>
    inFolder(async (cache) => {
      await rig(cache, () => ({ stdout: '{"error":"Command timed out after 120 seconds"}' })).ask('a');
      expect(await rig(cache).ask('a')).to.deep.equal([{ said: 'yes' }]);
    }));

  it('is removed after a failure, of which no answer is kept', () =>
    inFolder(async (cache) => {
      const failing = rig(cache, (_node, command) =>
        command.startsWith('unshare') ? { status: 1, stderr: 'no memory' } : {},
      );
      expect((await failureOf(failing.ask('a', 'b'))).message).to.include('no memory');
      expect(failing.life).to.deep.equal(['start', 'remove']);
      expect(await rig(cache).ask('a')).to.deep.equal([{ said: 'yes' }]);
    }));
});
