import { expect } from 'chai';
import { nicsOf } from '../../../../lab/run/stage/stage-actions.ts';
import { stageCommands } from '../../../../lab/run/stage/stage-commands.ts';
import { CommandError, NotRecoveredError, UsageError } from '../../../../lab/util/errors.ts';
import { failureOf } from '../../../fakes/failure.ts';
import { fakeLab, fakeTopology, type FakeShell } from '../../../fakes/lab.ts';
import { blindWaiting } from '../../../fakes/waiting.ts';

function rig(shell: FakeShell) {
  const notes: string[] = [];
  const log: Parameters<typeof stageCommands>[2] = {
    step: (_text, work) => work(),
    note: (text, kind, node) => notes.push(`${kind ?? 'step'} ${node ?? '-'}: ${text}`),
  };
  return { commands: stageCommands(fakeLab(shell).lab, 1000, log, blindWaiting()), notes };
}

describe('the machines on the stage', () => {
  it('knows the NICs of a node on a network', () => {
    expect(nicsOf(fakeTopology, 'nfs01', 'lan')).to.deep.equal(['eth1']);
    expect(() => nicsOf(fakeTopology, 'nfs01', 'cross')).to.throw(UsageError, 'nfs01 has no NIC on cross');
    expect(() => nicsOf(fakeTopology, 'nfs03', 'lan')).to.throw(UsageError, 'there is no node "nfs03"');
  });

  it('runs commands of an operator, and records those that succeed', async () => {
    const { commands, notes } = rig((_node, command) => ({ status: command === 'fail' ? 1 : 0 }));
    await commands.runCommand({ node: 'nfs01', title: 'nfs01 goes standby', command: 'hb_standby' });
    const refused = commands.runCommand({ node: 'nfs01', title: 'x', command: 'fail' });
    expect(await failureOf(refused)).to.be.instanceOf(CommandError);
    expect(notes).to.deep.equal(['order nfs01: nfs01 goes standby: hb_standby']);
  });

  it('waits for the output of a command on any of several nodes, and records it', async () => {
    const look = { node: ['nfs02', 'nfs01'], what: 'a lone replica', command: 'cat', prints: /StandAlone/ };
    let calls = 0;
    const { commands, notes } = rig((node) => ({
      stdout: node === 'nfs01' && (calls += 1) > 1 ? 'cs:StandAlone' : 'cs:WFConnection',
    }));
    expect(await commands.see(look, { timeoutMs: 5000 })).to.equal('cs:StandAlone');
    expect(notes).to.deep.equal(['seen nfs01: a lone replica: cs:StandAlone']);
    const error = await failureOf(commands.see({ ...look, node: 'nfs02' }, { timeoutMs: 20 }));
    expect(error).to.be.instanceOf(NotRecoveredError);
    expect(error.message).to.include('last seen: nfs02: cs:WFConnection');
  });
});
