import { expect } from 'chai';
import { stackNamed } from '../../../lab/cli/registry/stacks.ts';
import { ensureRunsOnArch } from '../../../lab/stack/arm-support.ts';
import { resolveSettings } from '../../../lab/stack/settings.ts';

const on =
  (arch: string, name: string, given = {}) =>
  () => {
    const stack = stackNamed(name);
    ensureRunsOnArch(arch, { stack, settings: resolveSettings(stack, given) });
  };

describe('ARM machines', () => {
  it('run heartbeat-sarge, but without a serial line', () => {
    expect(on('arm64', 'heartbeat-sarge')).to.not.throw();
    expect(on('arm64', 'heartbeat-sarge', { 'heartbeat.media': 'eth+serial' })).to.throw(
      'no second serial port',
    );
  });

  it('do not run heartbeat-lenny-vm, unlike others', () => {
    expect(on('arm64', 'heartbeat-lenny-vm')).to.throw('User Mode Linux');
    expect(on('x64', 'heartbeat-lenny-vm')).to.not.throw();
  });
});
