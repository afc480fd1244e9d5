import { expect } from 'chai';
import { remediesFor } from '../../../lab/hunt/remedies.ts';
import { inFolder, runLab } from '../cli/run-lab.ts';
import { causes } from './simulated-cluster.ts';

describe('the remedies of a hunt', () => {
  const twin = {
    'drbd.wfc-timeout': 30,
    'drbd.protocol': 'A',
    'property.stonith-enabled': 'false',
    'property.stonith-timeout': 20,
    'corosync.bootDelay': false,
  };
  for (const [kind, cause, expected] of [
    ['lost-writes', causes.alone, ['drbd.wfc-timeout=0', 'drbd.protocol=C']],
    ['two-active', causes.split, ['property.stonith-enabled=true']],
    ['no-service', 'fencing failed', ['property.stonith-timeout=300']],
    ['needs-operator', 'a fenced server came back too soon', ['corosync.bootDelay=true']],
    ['no-service', 'a resource failed', []],
  ] as const)
    it(`are values of the user's files if ${cause}`, () => {
      expect(remediesFor({}, twin, [{ kind, cause, message: '' }])).to.deep.equal(expected);
    });

  it('leave out what the cluster has already', () => {
    const harms = [{ kind: 'lost-writes' as const, cause: causes.alone, message: '' }];
    expect(remediesFor({}, { 'drbd.wfc-timeout': '0', 'drbd.protocol': 'C' }, harms)).to.deep.equal([]);
    expect(
      [true, false].map((recommended) => remediesFor({ recommended: {} }, { recommended }, harms)),
    ).to.deep.equal([[], ['recommended=on']]);
  });

  it('are refused before the search if the stack lacks them', () =>
    inFolder(async (cwd) => {
      const { code, stderr } = await runLab(cwd, ['hunt', 'heartbeat-sarge', '--remedy', 'dedtime=5']);
      expect(stderr).to.match(/dedtime[^]*deadtime/);
      expect(code).to.equal(64);
    }));
});
