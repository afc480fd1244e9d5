import { expect } from 'chai';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { refusalOf } from '../../../../lab/providers/virtualbox/refusal.ts';
import { findRivals, warningOf } from '../../../../lab/providers/virtualbox/rivals.ts';
import { inFolder } from '../../cli/run-lab.ts';

describe('another hypervisor beside VirtualBox', () => {
  it('is KVM only if its module took the processor when it was loaded', () =>
    inFolder(async (modules) => {
      for (const folder of ['kvm/parameters', 'kvm_amd'])
        await mkdir(join(modules, folder), { recursive: true });
      const found = [(await findRivals(modules)).kvmModule];
      for (const value of ['N\n', 'Y\n']) {
        await writeFile(join(modules, 'kvm/parameters/enable_virt_at_load'), value);
        found.push((await findRivals(modules)).kvmModule);
      }
      expect(found).to.deep.equal([undefined, undefined, 'kvm_amd']);
    }));

  it('comes with its remedy', () => {
    expect(warningOf({ kvmModule: 'kvm_amd' })?.hint).to.contain('modprobe -r kvm_amd');
    expect(warningOf({ hasHyperV: true })?.hint).to.contain('hypervisorlaunchtype off');
    expect(warningOf({ isWsl: true })?.hint).to.contain('--provider qemu');
    expect(warningOf({ hasHyperV: false, isWsl: false })).to.equal(undefined);
  });

  it('is recognised when a machine does not start', () => {
    expect(refusalOf('VBoxManage startvm', 'error: (VERR_SVM_IN_USE)', 1).hint).to.contain('modprobe -r');
  });
});
