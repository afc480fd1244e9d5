import { expect } from 'chai';
import { hostClock } from '../../../lab/util/time/lab-clock.ts';
import { InterruptedError, TimeoutError } from '../../../lab/util/errors.ts';
import type { FabricPort } from '../../../lab/machines/fabric/fabric.ts';
import type { FaultContext } from '../../../lab/fault.ts';
import { halt, haltProvenWithin } from '../../../lab/faults/halt.ts';
import type { Lab } from '../../../lab/provider.ts';
import { failureOf } from '../../fakes/failure.ts';
import { fakeLab } from '../../fakes/lab.ts';

const port = (node: string, lastFrameFromNodeMs: number | null): FabricPort => ({
  node,
  nic: 'eth1',
  network: 'lan',
  connected: true,
  framesFromNode: 1,
  framesToNode: 1,
  framesDropped: 0,
  lastFrameFromNodeMs,
});
const never = new AbortController().signal;

function contextOf(lab: Lab, changes: Partial<FaultContext> = {}): FaultContext {
  return { lab, node: 'nfs01', consoleFromByte: 0, signal: never, tell: () => undefined, ...changes };
}

describe('the fault halt', () => {
  it('halts the node with the command of its platform, behind the back of its own shell', async () => {
    const { lab, machine } = fakeLab();
    await halt.inject(contextOf(lab));
    expect(machine('nfs01').executed[0]?.command).to.include('halt -f -f').and.match(/&$/);
  });

  it('is proven by silence on the fabric and the last words of the kernel', async () => {
    const fake = fakeLab();
    const lastMs = hostClock.nowMs() - 4000;
    fake.ports = [port('nfs01', lastMs - 500), port('nfs01', lastMs), port('nfs02', hostClock.nowMs())];
    fake.consoles.set('nfs01', 'reboot: System halted');
    const { proof, lostMs } = await halt.proven(contextOf(fake.lab));
    expect(lostMs).to.equal(lastMs);
    expect(proof).to.have.length(2);
  });

  describe('of a node that sends again within 3 s', () => {
    /**
     * The node's last frame is from the time of the halt until lab has looked this often; then it keeps
     * sending.
     */
    async function provenAfter(silentLooks: number, fencedAfterMs: number | undefined) {
      const fake = fakeLab();
      const fault = haltProvenWithin(fencedAfterMs === 0 ? 30_000 : 200);
      const context = contextOf(fake.lab);
      const lastMs = hostClock.nowMs();
      await fault.inject(context);
      fake.consoles.set('nfs01', 'reboot: System halted');
      const atMs = hostClock.nowMs() + (fencedAfterMs ?? Infinity);
      fake.fencings = [{ by: 'nfs02', node: 'nfs01', action: 'reboot', state: 'on', atMs }];
      let looks = 0;
      Object.defineProperty(fake, 'ports', {
        get: () => [port('nfs01', ++looks <= silentLooks ? lastMs : hostClock.nowMs())],
      });
      return { lastMs, ...(await fault.proven(context)) };
    }

    it('is proven if its peer has fenced it, with the last frame before that', async () => {
      const { proof, lostMs, lastMs } = await provenAfter(1, 0);
      expect(proof[1]).to.equal('nfs02 fenced nfs01, which has booted again');
      expect(lostMs).to.equal(lastMs);
    });

    it('does not take a frame of the next boot for the last one', async () => {
      expect(await provenAfter(0, 0)).not.to.have.property('lostMs');
    });

    it('is not proven without fencing, or by fencing before the halt', async () => {
      for (const fencedAfterMs of [undefined, -60_000])
        expect(await failureOf(provenAfter(1, fencedAfterMs))).to.be.instanceOf(TimeoutError);
    });
  });

  const notHalted: [string, (FabricPort | 'now')[], string, string][] = [
    ['that goes on sending', ['now'], 'reboot: System halted', 'ms ago'],
    ['that is not on the fabric', [port('nfs02', 1)], 'reboot: System halted', 'it never sent a frame'],
    ['that never sent a frame', [port('nfs01', null)], 'reboot: System halted', 'it never sent a frame'],
    ['that is silent but whose kernel runs', [port('nfs01', 1)], 'login:', 'login:'],
  ];
  for (const [what, ports, console, state] of notHalted)
    it(`is not proven for a node ${what}, and the last state is told`, async () => {
      const fake = fakeLab();
      Object.defineProperty(fake, 'ports', {
        get: () => ports.map((each) => (each === 'now' ? port('nfs01', hostClock.nowMs() - 10) : each)),
      });
      fake.consoles.set('nfs01', console);
      const quick = haltProvenWithin(60);
      const error = await failureOf(quick.proven(contextOf(fake.lab)));
      expect(error).to.be.instanceOf(TimeoutError);
      expect(error.message).to.include(state);
    });

  it('is not proven by what the console said before it', async () => {
    const fake = fakeLab();
    fake.ports = [port('nfs01', 1)];
    fake.consoles.set('nfs01', 'reboot: System halted');
    const consoleFromByte = await fake.lab.consoleBytes('nfs01');
    const quick = haltProvenWithin(60);
    const context = contextOf(fake.lab, { consoleFromByte });
    expect(await failureOf(quick.proven(context))).to.be.instanceOf(TimeoutError);
  });

  it('is not waited for once the run is interrupted', async () => {
    const fake = fakeLab();
    const controller = new AbortController();
    const waiting = failureOf(halt.proven(contextOf(fake.lab, { signal: controller.signal })));
    controller.abort();
    expect(await waiting).to.be.instanceOf(InterruptedError);
  });

  it('is lifted by the cluster where a peer had the node rebooted after it, and not before it', async () => {
    const fake = fakeLab();
    const injectedMs = hostClock.nowMs();
    const context = contextOf(fake.lab);
    const fencing = { by: 'nfs02', node: 'nfs01', action: 'reboot', state: 'on' } as const;
    const found = (): Promise<string | undefined> | undefined => halt.liftedByCluster?.(context, injectedMs);
    expect(await found()).to.equal(undefined);
    fake.fencings = [{ ...fencing, atMs: injectedMs - 1 }];
    expect(await found()).to.equal(undefined);
    fake.fencings = [{ ...fencing, atMs: injectedMs + 1, node: 'nfs02' }];
    expect(await found()).to.equal(undefined);
    fake.fencings = [{ ...fencing, atMs: injectedMs + 1, action: 'off', state: 'off' }];
    expect(await found()).to.equal(undefined);
    fake.fencings = [{ ...fencing, atMs: injectedMs + 1 }];
    expect(await found()).to.match(
      /^nfs02 fenced nfs01 -?\d+\.\d s ago \(power off and on\); it is booting$/,
    );
  });

  it('is healed by power, also twice', async () => {
    const fake = fakeLab();
    const context = contextOf(fake.lab);
    await halt.heal(context);
    await halt.heal(context);
    await halt.healed(context);
    expect(fake.done).to.deep.equal(['power nfs01 on', 'power nfs01 on', 'reachable nfs01']);
  });
});
