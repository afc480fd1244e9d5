import { expect } from 'chai';
import { healLab } from '../../../lab/faults/parts/heal-lab.ts';
import { fakeLab, type FakeLab } from '../../fakes/lab.ts';
import { failureOf } from '../../fakes/failure.ts';

const never = new AbortController().signal;

function powered(fake: FakeLab, states: Readonly<Record<string, 'paused' | 'off'>>): void {
  fake.lab.powerState = (node) => Promise.resolve(states[node] ?? 'running');
}

describe('healing a lab of which nobody remembers what was broken', () => {
  it('finds nothing on a whole one, and does nothing to it', async () => {
    const { lab, done } = fakeLab();
    expect(await healLab(lab, never)).to.deep.equal([]);
    expect(done).to.deep.equal([]);
  });

  it('lets frames pass before any node comes back, and again if that brings its rule back', async () => {
    const fake = fakeLab();
    powered(fake, { nfs01: 'off' });
    const rule = { network: 'lan', from: 'nfs01', effect: { kind: 'drop' as const }, ttlMs: 9000 };
    fake.lab.network.rules = () => Promise.resolve([{ ...rule, id: 'r7', expiresInMs: 8000, hits: 3 }]);
    fake.lab.network.removeRule = (id) => {
      fake.done.push(`remove ${id}`);
      return Promise.resolve(true);
    };
    expect(await healLab(fake.lab, never)).to.deep.equal([
      'removed the drop rule for frames from nfs01 to any node on lan',
      'powered on nfs01',
    ]);
    expect(fake.done).to.deep.equal(['remove r7', 'power nfs01 on', 'reachable nfs01', 'remove r7']);
  });

  it('gives power to what is off or halted, and lets go on what is frozen', async () => {
    const fake = fakeLab((node, command) => ({ status: node === 'nfs02' && command === 'true' ? 255 : 0 }));
    powered(fake, { nfs01: 'paused' });
    fake.consoles.set('nfs02', 'reboot: System halted\n');
    expect(await healLab(fake.lab, never)).to.deep.equal(['resumed nfs01', 'booted nfs02, which was halted']);
    expect(fake.done).to.have.members(['resume nfs01', 'power nfs02 on', 'reachable nfs02']);
  });

  it('leaves alone what answers, also when its console still has the last words of the boot before', async () => {
    const fake = fakeLab();
    fake.consoles.set('nfs02', 'reboot: System halted\n');
    expect(await healLab(fake.lab, never)).to.deep.equal([]);
    expect(fake.done).to.deep.equal([]);
  });

  it('waits for a node that boots by itself', async () => {
    const fake = fakeLab((node, command) => ({ status: node === 'nfs01' && command === 'true' ? 255 : 0 }));
    // It was halted and then fenced: a reset would only delay it.
    fake.consoles.set('nfs01', 'reboot: System halted\n[    0.032000] the next kernel\n');
    expect(await healLab(fake.lab, never)).to.deep.equal(['waited for nfs01 to boot']);
    expect(fake.done).to.deep.equal(['reachable nfs01']);
  });

  it('plugs in the cables that nodes miss, and undoes what was done inside of them', async () => {
    const fake = fakeLab((node, command) => {
      if (node !== 'nfs02') return {};
      if (command.includes('carrier')) return { stdout: '/sys/class/net/eth2/carrier\n' };
      return command.includes('.undo') ? { stdout: 'clock-jump\ndisk-full\n' } : {};
    });
    expect(await healLab(fake.lab, never)).to.deep.equal([
      'restored the link of eth2 on nfs02',
      'healed clock-jump on nfs02',
      'healed disk-full on nfs02',
    ]);
    expect(fake.done).to.deep.equal(['link nfs02 eth2 up']);
  });

  it('says which node cannot be set right', async () => {
    const { lab } = fakeLab((node, command) =>
      node === 'nfs01' && command.includes('.undo') ? { status: 1, stderr: 'device busy' } : {},
    );
    expect((await failureOf(healLab(lab, never))).message)
      .to.include('nfs01')
      .and.include('device busy');
  });
});
