import { join } from 'node:path';
import { expect } from 'chai';
import { hostArch } from '../../../../lab/machines/host/architecture.ts';
import { inFakeHost } from './fake-host.ts';

describe('the architecture of a host with Node.js for Intel', () => {
  it('is that of the processor on Windows', () => {
    const archWith = (processor: string): string =>
      hostArch({ arch: 'x64', platform: 'win32', env: { PROCESSOR_IDENTIFIER: processor } });
    expect(archWith('ARMv8 (64-bit) Family 8 Model 1 Revision 201, Qualcomm')).to.equal('arm64');
    expect(archWith('Intel64 Family 6 Model 158 Stepping 13, GenuineIntel')).to.equal('x64');
  });

  for (const [script, platform, arch] of [
    ['echo 1', 'darwin', 'arm64'],
    ['echo 0', 'darwin', 'x64'],
    ['true', 'darwin', 'x64'],
    ['exit 1', 'darwin', 'x64'],
    ['echo 1', 'linux', 'x64'],
  ] as const)
    it(`is ${arch} on ${platform} if sysctl does "${script}"`, () =>
      inFakeHost(async (host) => {
        await host.script('sysctl', script);
        expect(hostArch({ arch: 'x64', platform, env: {} }, join(host.path, 'sysctl'))).to.equal(arch);
      }));
});
