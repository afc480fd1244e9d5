import { expect } from 'chai';
import { mixedVersions } from '../../../scenarios/mixed-versions.ts';
import { fakeStage, fakeTargets } from '../../fakes/stage.ts';

/** Returns the windows and the power cuts of a run that begins with the service on nfs01. */
async function stepsOf(older: string, newer: string, failsBack: boolean): Promise<string[]> {
  let active = 'nfs01';
  const { stage, calls } = fakeStage({
    failsBack,
    faultTargets: () => ({ ...fakeTargets, midUpgrade: { older, newer } }),
    active: () => Promise.resolve(active),
    serviceOn: (node) => {
      active = node;
      return Promise.resolve();
    },
  });
  await mixedVersions.run(stage);
  return calls.flatMap(
    (call) => /(?<=^window ).*?(?= cause=)|(?<=^inject power-)off \S+/.exec(call)?.[0] ?? [],
  );
}

describe('mixed-versions', () => {
  it('crashes the newer server first, and each while it is active', async () => {
    expect((await stepsOf('nfs02', 'nfs01', false)).join(', ')).to.equal(
      'there, back, newer failover, off nfs01, newer rejoin, older failover, off nfs02, older rejoin',
    );
  });

  it('moves the service to the newer server for that', async () => {
    expect((await stepsOf('nfs01', 'nfs02', false)).join(', ')).to.equal(
      'there, back, again, newer failover, off nfs02, newer rejoin, older failover, off nfs01, older rejoin',
    );
  });

  it('expects no takeover from a server on which the service does not stay', async () => {
    expect((await stepsOf('nfs01', 'nfs02', true)).join(', ')).to.equal(
      'there, back, newer loss, off nfs02, newer rejoin, older failover, off nfs01, older failback',
    );
  });
});
