import { expect } from 'chai';
import { HostError, InterruptedError, TimeoutError } from '../../../../lab/util/errors.ts';
import type { Fault } from '../../../../lab/fault.ts';
import type { Lab } from '../../../../lab/provider.ts';
import { injectManually, ensureSupported } from '../../../../lab/run/cluster/manual-fault.ts';
import { failureOf } from '../../../fakes/failure.ts';
import { fakeLab } from '../../../fakes/lab.ts';
import { heardProgress } from '../../../fakes/stack.ts';

const never = new AbortController().signal;

function rig(changes: Partial<Fault> = {}): { fault: Fault; life: string[] } {
  const life: string[] = [];
  const step = (name: string) => (): Promise<void> => {
    life.push(name);
    return Promise.resolve();
  };
  const fault: Fault = {
    name: 'broken',
    title: 'it is broken',
    needs: [],
    inject: step('inject'),
    proven: async () => {
      await step('proven')();
      return { proof: ['evidence'] };
    },
    heal: step('heal'),
    healed: step('healed'),
    ...changes,
  };
  return { fault, life };
}

describe('a fault that is injected by hand', () => {
  it('stays after it was proven', async () => {
    const { fault, life } = rig();
    const options = { progress: heardProgress(), signal: never };
    expect(await injectManually(fakeLab().lab, fault, 'nfs01', options)).to.deep.equal(['evidence']);
    expect(life).to.deep.equal(['inject', 'proven']);
  });

  it('is healed after its time', async () => {
    const { fault, life } = rig();
    const startedMs = performance.now();
    await injectManually(fakeLab().lab, fault, 'nfs01', {
      holdMs: 80,
      progress: heardProgress(),
      signal: never,
    });
    expect(performance.now() - startedMs).to.be.at.least(79);
    expect(life).to.deep.equal(['inject', 'proven', 'heal', 'healed']);
  });

  it('is healed if it cannot be proven', async () => {
    const { fault, life } = rig({
      proven: () => Promise.reject(new TimeoutError('the fault', 50, 'nothing')),
    });
    const options = { progress: heardProgress(), signal: never };
    const error = await failureOf(injectManually(fakeLab().lab, fault, 'nfs01', options));
    expect(error).to.be.instanceOf(TimeoutError);
    expect(life).to.deep.equal(['inject', 'heal', 'healed']);
  });

  it('reports both errors if it can be neither proven nor healed', async () => {
    const fails = (text: string) => () => Promise.reject(new Error(text));
    const { fault } = rig({ proven: fails('no proof'), heal: fails('no answer') });
    const options = { progress: heardProgress(), signal: never };
    const error = await failureOf(injectManually(fakeLab().lab, fault, 'nfs01', options));
    expect(error).to.include({ message: 'no proof; then: no answer', hint: 'run lab heal' });
  });

  it('is healed if the command is interrupted, with a signal that has not fired', async () => {
    const controller = new AbortController();
    const signals: boolean[] = [];
    const { fault } = rig({
      heal: ({ signal }) => {
        signals.push(signal.aborted);
        return Promise.resolve();
      },
    });
    const progress = heardProgress();
    const held = injectManually(fakeLab().lab, fault, 'nfs01', {
      holdMs: 60_000,
      progress,
      signal: controller.signal,
    });
    setTimeout(() => {
      controller.abort();
    }, 20);
    expect(await failureOf(held)).to.be.instanceOf(InterruptedError);
    expect(signals).to.deep.equal([false]);
  });

  it('waits until guests that watch the network have heard the node, because silence proves some faults', async () => {
    const { fault, life } = rig();
    const { lab } = fakeLab();
    const heard = [null, null, 1000];
    const network: Lab['network'] = {
      ...lab.network,
      observer: 'guests',
      lastFrameFromMs: () => {
        life.push('listen');
        return Promise.resolve(heard.shift() ?? null);
      },
    };
    await injectManually({ ...lab, network }, fault, 'nfs01', { progress: heardProgress(), signal: never });
    expect(life).to.deep.equal(['listen', 'listen', 'listen', 'inject', 'proven']);
  });

  it('is refused if the provider does not support it', () => {
    const { fault } = rig({ needs: ['pause', 'power'] });
    const provider = { name: 'virtualbox', capabilities: new Set(['power'] as const) } as const;
    expect(() => {
      ensureSupported(provider, fault);
    }).to.throw(HostError, 'virtualbox does not support pausing machines, which broken needs');
    ensureSupported({ ...provider, capabilities: new Set(['power', 'pause'] as const) }, fault);
  });
});
