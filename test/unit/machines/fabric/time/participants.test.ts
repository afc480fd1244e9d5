import { expect } from 'chai';
import { createParticipants } from '../../../../../lab/machines/fabric/time/participants.ts';

describe('the participants of virtual time', () => {
  const create = () => {
    const log: string[] = [];
    const participants = createParticipants(
      () => log.push('publish'),
      () => log.push('reschedule'),
    );
    return { participants, log };
  };
  const settled = () => new Promise((resolve) => setImmediate(resolve));

  it('let time stand still while there is none of them, or one works', () => {
    const { participants } = create();
    expect(participants.untilNs(0)).to.equal(undefined);
    const one = participants.join();
    const other = participants.join();
    void one.sleep(20, false);
    expect(participants.untilNs(0)).to.equal(undefined);
    void other.sleep(10, false);
    expect(participants.untilNs(0)).to.equal(10e6);
    other.leave();
    expect(participants.untilNs(0)).to.equal(20e6);
    one.leave();
    expect(participants.untilNs(0)).to.equal(undefined);
  });

  it('wake up when their time has come, with the clock told before', async () => {
    const { participants, log } = create();
    const one = participants.join();
    const other = participants.join();
    void one.sleep(10, false).then(() => log.push('one wakes'));
    void other.sleep(20, false).then(() => log.push('other wakes'));
    log.length = 0;
    participants.afterRound(9e6);
    await settled();
    expect(log).to.deep.equal(['publish']);
    participants.afterRound(10e6);
    await settled();
    expect(log).to.deep.equal(['publish', 'publish', 'one wakes']);
  });

  it('all wake up after a round in which one of them was told something', async () => {
    const { participants, log } = create();
    for (const name of ['one', 'other'])
      void participants
        .join()
        .sleep(1000, false)
        .then(() => log.push(name));
    participants.notify();
    log.length = 0;
    participants.afterRound(1);
    await settled();
    expect(log).to.deep.equal(['publish', 'one', 'other']);
  });

  for (const when of ['while it sleeps', 'before its request to sleep has arrived'])
    it(`let no round begin until one of them has read its messages ${when}`, async () => {
      const { participants, log } = create();
      const one = participants.join();
      if (when !== 'while it sleeps') participants.notify();
      void one.sleep(10, false).then(() => log.push('wakes'));
      if (when === 'while it sleeps') participants.notify();
      expect(participants.untilNs(0)).to.equal(undefined);
      await settled();
      expect(log).to.include('wakes');
      void one.sleep(10, false);
      expect(participants.untilNs(0)).to.equal(10e6);
    });

  it('let time stand still during work of the fabric, also if it fails', async () => {
    const { participants } = create();
    void participants.join().sleep(10, false);
    let fail: () => void = () => undefined;
    const work = participants
      .whilePaused(
        () =>
          new Promise((_, reject) => {
            fail = () => {
              reject(new Error('no power'));
            };
          }),
      )
      .catch((error: unknown) => error);
    expect(participants.untilNs(0)).to.equal(undefined);
    fail();
    expect(await work).to.have.property('message', 'no power');
    expect(participants.untilNs(0)).to.equal(10e6);
  });

  it('keep the pace of the host if one of them asks for it', () => {
    const { participants } = create();
    void participants.join().sleep(10, false);
    expect(participants.isPaced()).to.equal(false);
    const shell = participants.join();
    void shell.sleep(10, true);
    expect(participants.isPaced()).to.equal(true);
    shell.leave();
    expect(participants.isPaced()).to.equal(false);
  });
});
