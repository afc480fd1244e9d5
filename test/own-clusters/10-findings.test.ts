// The command itself, with the real tools. The cases for each rule are in test/unit/audit.
import { expect } from 'chai';
import { stacks } from '../../lab/cli/registry/stacks.ts';
import { planOf } from '../unit/stack/plans/plan-of.ts';
import { below, edited, filesOf, folderWith, sound, type Files } from './files.ts';
import { findingsOf, problemsOf, typed } from './typed.ts';

describe('lab plan of a twin', () => {
  it('keeps node names that begin with the name of another node', async () => {
    const names: Files = { files1: 'nas', files2: 'nas-backup', witness: 'nas-vote' };
    const renamed = (text: string) =>
      text.replace(/\b(?:files[12]|(?<!-)witness)\b/g, (name) => names[name] ?? '');
    const files = Object.fromEntries(
      Object.entries(filesOf('three-nodes')).map(([file, text]) => [file, renamed(text)]),
    );
    const { stdout } = await typed('plan', folderWith(files));
    expect(stdout)
      .to.contain('nas-vote')
      .and.not.match(/\bserver\d/);
  });

  it('does not print secrets that differ between the servers', async () => {
    const withOtherSecret = edited(sound.pacemaker, 'orders.res', 'do-not-keep-1', 'do-not-keep-2');
    const folder = folderWith({ ...below('a', sound.pacemaker), ...below('b', withOtherSecret) });
    const { stdout } = await typed('plan', folder);
    expect(stdout).to.contain('The twin uses one secret').and.not.contain('do-not-keep');
  });
});

describe('lab audit of a built-in stack', () => {
  it('does not miss a server scope if the stack has the recommended settings', async () => {
    const idsOf = async (stack: string, ...more: string[]) =>
      (await findingsOf(stack, ...more)).map(({ id }) => id);
    expect(await idsOf('pacemaker-nfs')).not.to.include('server-scope');
    expect(await idsOf('pacemaker-centos7', '--set', 'recommended=on')).not.to.include('server-scope');
  });

  const errata = { 'no-fencing': /stonith/i, 'address-before-export': /export-before-address/ };
  for (const stack of stacks)
    it(`agrees with the errata of ${stack.name}`, async () => {
      const text = JSON.stringify(planOf('current', {}, stack).errata);
      const expected = Object.entries(errata).flatMap(([id, pattern]) => (pattern.test(text) ? id : []));
      const serious = (await findingsOf(stack.name)).filter(({ severity }) => severity === 'serious');
      // These two follow from DRBD without a fencing policy, which the errata do not list on its own.
      const ids = serious.map(({ id }) => id).filter((id) => !['stale-takeover', 'boots-alone'].includes(id));
      expect(ids).to.deep.equal(expected);
    });

  it('finds no problem in pacemaker-nfs', async () => {
    expect(await problemsOf('pacemaker-nfs')).to.deep.equal([]);
  });

  it('finds only the monitor of its article in pacemaker-centos7 with the recommended settings', async () => {
    expect(await problemsOf('pacemaker-centos7', '--set', 'recommended=on')).to.deep.equal([
      'unwatched root/lab-cib.xml:19',
    ]);
  });
});
