import { expect } from 'chai';
import { execa } from 'execa';
import { shorterTokens } from '../../../lab/software/corosync/advice.ts';
import { checkCommand } from '../../../lab/software/corosync/reload.ts';
import { survivedPauseMs } from '../../../lab/software/corosync/timers.ts';

describe('the pause that Corosync survives', () => {
  it('leaves time for both sides to bring their links up again', () => {
    // Real Corosync with this token lost 7 of 24 pauses of 3.5 s, and none of 80 of 2.4 s.
    expect(survivedPauseMs({ token: 2700 })).to.equal(5940 - 642 - 3 * (675 + 200) - 250);
  });

  it('follows the token that Corosync uses, with its coefficient and its own consensus', () => {
    expect(survivedPauseMs({ token: 3000 })).to.equal(2786);
    expect(survivedPauseMs({ token: 2350 }, { furtherTokenMs: 650 })).to.equal(2786);
    expect(survivedPauseMs({ token: 3000, consensus: 4600 })).to.equal(3786);
  });

  it('follows the slowest link, and the other timers of the file', () => {
    const links = [{}, { intervalMs: 1000, pongCount: 3 }];
    expect(survivedPauseMs({ token: 3000 }, { links })).to.equal(6600 - 714 - 4 * 1200 - 250);
    expect(survivedPauseMs({ token: 3000, token_retransmits_before_loss_const: 10 })).to.equal(2786 + 420);
    expect(survivedPauseMs({ token: 3000, join: 1000 })).to.equal(2786 - 950);
  });
});

describe('the advice on a shorter token', () => {
  it('names the pause that remains, and the second reload', () => {
    const { risk } = shorterTokens({ token: 3000 })[0]?.advice ?? {};
    expect(risk).to.include('pauses for more than 0.9 s').and.include('corosync-cfgtool -R twice');
  });

  it('keeps a consensus of its own above the token that three nodes use', () => {
    const setWith = (furtherTokenMs: number) =>
      shorterTokens({ token: 5000, consensus: 7000 }, { furtherTokenMs })[0]?.advice.set;
    expect(setWith(650)).to.deep.equal(['token=2500', 'consensus=3780']);
    expect(setWith(0)).to.deep.equal(['token=2500', 'consensus=3000']);
  });
});

describe('the check of the running timers', () => {
  /** @param values the answer of corosync-cmapctl */
  const check = async (values: Record<string, number>) => {
    const lines = Object.entries(values).map(
      ([name, value]) => `runtime.config.totem.${name} (u32) = ${value}`,
    );
    const script = `corosync-cmapctl() { cat; }; ${checkCommand({ token: 2700 }, {})}`;
    const { exitCode, stdout } = await execa('bash', ['-c', script], {
      input: lines.join('\n'),
      reject: false,
    });
    return [exitCode, stdout.match(/^WRONG/gm)?.length ?? 0];
  };
  const totem = { consensus: 3240, token: 2700, token_retransmit: 642 };
  const pings = (link: number, tokenMs: number) => ({
    [`interface.${link}.knet_ping_interval`]: tokenMs / 4,
    [`interface.${link}.knet_ping_timeout`]: tokenMs / 2,
  });

  it('accepts those of a fresh start, also without knet', async () => {
    expect(await check({ ...totem, ...pings(0, 2700), ...pings(1, 2700) })).to.deep.equal([0, 0]);
    expect(await check(totem)).to.deep.equal([0, 0]);
  });

  it('rejects the pings that one reload leaves behind', async () => {
    expect(await check({ ...totem, ...pings(0, 2700), ...pings(1, 5000) })).to.deep.equal([1, 2]);
  });

  it('rejects another token, and a Corosync that does not answer', async () => {
    expect(await check({ ...totem, token: 12_700 })).to.deep.equal([1, 1]);
    expect(await check({})).to.deep.equal([1, 0]);
  });
});
