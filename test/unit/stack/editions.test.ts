import { expect } from 'chai';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { blueprintOf } from '../../../lab/stack/editions.ts';
import { variantOf } from '../../../lab/stack/variant.ts';
import { heartbeatSarge } from '../../../provisioners/heartbeat-sarge.ts';
import { pacemakerNfs } from '../../../provisioners/pacemaker-nfs.ts';
import { inFolder, runLab } from '../cli/run-lab.ts';
import { planOf } from './plans/plan-of.ts';

describe('the period edition', () => {
  const refusal = 'the period edition of heartbeat-sarge cannot run';
  const commands = [
    'up heartbeat-sarge --check',
    'scenario hard-halt --stack heartbeat-sarge --check',
    'sweep hard-halt heartbeat-sarge --set deadtime=5,10 --dry-run --provider qemu',
  ];
  for (const command of commands)
    it(`is refused by lab ${command}`, () =>
      inFolder(async (folder) => {
        const { code, stderr } = await runLab(folder, [...command.split(' '), '--edition', 'period']);
        expect(code).to.equal(64);
        expect(stderr).to.contain(refusal).and.to.contain('lab plan heartbeat-sarge --edition period');
      }));

  it('is refused if lab.yaml asks for it, unless --edition current overrides that', () =>
    inFolder(async (folder) => {
      await writeFile(join(folder, 'lab.yaml'), 'stack: heartbeat-sarge\nedition: period\n');
      const words = ['sweep', 'hard-halt', '--set', 'deadtime=5,10', '--dry-run', '--provider', 'qemu'];
      expect((await runLab(folder, words)).stderr).to.contain(refusal);
      expect((await runLab(folder, [...words, '--edition', 'current'])).code).to.equal(0);
    }));

  it('does not exist without an article', () => {
    expect(() => blueprintOf(pacemakerNfs, 'period')).to.throw('pacemaker-nfs has no period edition');
  });

  it("of a variant has the variant's name, but the article's values", () => {
    const variant = variantOf(heartbeatSarge, { name: 'mine', title: 'Mine', settings: { deadtime: 20 } });
    expect(planOf('current', {}, variant).settings).to.include({ deadtime: 20 });
    const { stack, settings } = planOf('period', {}, variant);
    expect(stack).to.equal('mine');
    expect(settings).to.include({ deadtime: 10 });
  });
});
