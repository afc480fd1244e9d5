import { expect } from 'chai';
import { hasVirtualisation, processorId } from '../../../../lab/machines/host/processor.ts';
import { whereIs } from '../../../../lab/machines/host/programs.ts';
import { requirements } from '../../../../lab/machines/host/requirements.ts';
import { savedStateFormat } from '../../../../lab/providers/qemu/kept-machines.ts';

const cpuinfo = (flags: string, mhz = 2000) =>
  `processor\t: 0\nmodel\t\t: 143\ncpu MHz\t\t: ${mhz}\nflags\t\t: ${flags}\n\n`;

describe('the processor of a host', () => {
  it('is another one with other flags or another kernel, but not at another speed', () => {
    const id = processorId(cpuinfo('fpu vmx'), '6.1');
    expect(processorId(cpuinfo('fpu vmx', 3100), '6.1')).to.equal(id);
    expect([
      processorId(cpuinfo('fpu vmx avx2'), '6.1'),
      processorId(cpuinfo('fpu vmx'), '6.8'),
    ]).to.not.include(id);
  });

  it('belongs to a saved machine only with KVM', async () => {
    expect(await savedStateFormat({ name: 'kvm' })).to.contain(processorId());
    expect(await savedStateFormat({ name: 'tcg' })).to.match(/^\d+ on QEMU [\d.]+$/);
  });

  it('has virtualisation if its flags say so', () => {
    const found = ['fpu vmx', 'svm fpu', 'fpu svm_lock hypervisor'].map((flags) =>
      hasVirtualisation(cpuinfo(flags)),
    );
    expect(found).to.deep.equal([true, true, false]);
  });
});

describe('QEMU', () => {
  it('is also found where Red Hat has it', () => {
    const [qemu] = requirements;
    expect(qemu).to.include({ elsewhere: '/usr/libexec/qemu-kvm' });
    expect(qemu && whereIs({ ...qemu, elsewhere: '/bin/sh' }, { path: '' })).to.equal('/bin/sh');
  });
});
