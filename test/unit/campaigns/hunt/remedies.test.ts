import { expect } from 'chai';
import { remediesFor } from '../../../../lab/campaigns/hunt/findings.ts';
import { inFolder, runLab } from '../../cli/run-lab.ts';

describe('the remedies of a hunt', () => {
  const twin = {
    'drbd.wfc-timeout': 30,
    'drbd.protocol': 'A',
    'property.stonith-enabled': 'false',
    'property.stonith-timeout': 20,
    'corosync.bootDelay': false,
  };
  for (const [kind, causeId, expected] of [
    ['lost-writes', 'booted-alone', ['drbd.wfc-timeout=0', 'drbd.protocol=C']],
    ['two-active', 'both-active', ['property.stonith-enabled=true']],
    ['no-service', 'fencing-failed', ['property.stonith-timeout=300']],
    ['needs-operator', 'back-too-soon', ['corosync.bootDelay=true']],
    ['no-service', 'resource-failed', []],
    ['no-service', undefined, []],
  ] as const)
    it(`are values of the user's files for the cause ${causeId ?? 'that has only words'}`, () => {
      expect(remediesFor({}, twin, [{ kind, cause: 'fencing failed', causeId, message: '' }])).to.deep.equal(
        expected,
      );
    });

  it('leave out what the cluster has already', () => {
    const harms = [
      { kind: 'lost-writes' as const, cause: '', causeId: 'booted-alone' as const, message: '' },
    ];
    expect(remediesFor({}, { 'drbd.wfc-timeout': '0', 'drbd.protocol': 'C' }, harms)).to.deep.equal([]);
    expect(
      [true, false].map((recommended) => remediesFor({ recommended: {} }, { recommended }, harms)),
    ).to.deep.equal([[], ['recommended=on']]);
  });

  it('are refused before the search if the stack lacks them', () =>
    inFolder(async (cwd) => {
      const env = { LAB_STACK: 'heartbeat-sarge' };
      const { code, stderr } = await runLab(cwd, ['hunt', '--remedy', 'dedtime=5'], env);
      expect(stderr).to.match(/dedtime[^]*deadtime/);
      expect(code).to.equal(64);
    }));
});
