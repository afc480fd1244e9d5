import { expect } from 'chai';
import { debian12 } from '../../../../lab/machines/platforms/debian-12.ts';
import { debianSarge } from '../../../../lab/machines/platforms/debian-sarge.ts';
import { newerTwinSystem, twinSystem } from '../../../../lab/machines/platforms/twin-system.ts';
import { vagrantInstallHint } from '../../../../lab/providers/vagrant/diagnose.ts';
import { preparationScripts } from '../../../../lab/providers/vagrant/prepared-box.ts';
import { sourceBox, type BoxHost } from '../../../../lab/providers/vagrant/source-box.ts';
import { HostError } from '../../../../lab/util/errors.ts';

const linux: BoxHost = { platform: 'linux', arch: 'x64', missing: [] };

describe('the box of a lab', () => {
  it('is packed where the system image can be built', () => {
    expect(sourceBox(debian12, 'virtualbox', linux).use).to.equal('packed');
  });

  for (const [platform, arch] of [
    ['darwin', 'x64'],
    ['darwin', 'arm64'],
    ['win32', 'x64'],
    ['linux', 'arm64'],
  ] as const)
    it(`is made from Debian's cloud image on ${platform}, ${arch}`, () => {
      const { use, why } = sourceBox(debian12, 'virtualbox', { platform, arch, missing: [] });
      expect(use).to.equal('prepared');
      expect(why).to.match(/^lab-base-debian-12 .*needs Linux on x86-64/);
    });

  it('is the same where a program is missing, which it names', () => {
    expect(sourceBox(debian12, 'libvirt', { ...linux, missing: ['mmdebstrap'] }).why).to.match(
      /^lab-base-debian-12 .*lacks mmdebstrap/,
    );
  });

  it("is that of lab.yaml, prepared unless it is lab's own, declines, or has an old system", () => {
    const boxes = [{ name: 'a/b' }, { name: 'a/b', prepare: false }, { name: 'lab/debian-12-0' }];
    expect(boxes.map((box) => sourceBox(debian12, 'libvirt', linux, box).use)).to.deep.equal([
      'prepared',
      'as it is',
      'as it is',
    ]);
    expect(sourceBox(debianSarge, 'libvirt', linux, { name: 'a/b' }).use).to.equal('as it is');
  });

  it('is prepared for a twin from the box of its Debian, with the packages of twins and of the user', () => {
    const mac: BoxHost = { platform: 'darwin', arch: 'arm64', missing: [] };
    expect(sourceBox(newerTwinSystem, 'virtualbox', mac)).to.deep.include({
      use: 'prepared',
      box: { name: 'lab-base-debian-13' },
    });
    expect(sourceBox(twinSystem, 'libvirt', linux, { name: 'lab/debian-12-0' }).use).to.equal('prepared');
    const own = { debs: [{ file: 'a.deb', sha256: '0' }] };
    const { prepare } = preparationScripts(
      { ...twinSystem, image: { ...twinSystem.image, own } },
      'arm64',
      false,
    );
    expect(prepare).to.match(/ crmsh .*install .* \/own-packages\/0\.deb.*systemctl disable keepalived/s);
  });

  it('is refused for a system of which there is none', () => {
    expect(() => sourceBox(debianSarge, 'libvirt', linux)).to.throw(HostError, 'no public box');
  });

  it('gets the packages and the console of its architecture, and keeps its kernel', () => {
    const [intel, arm] = ['x64', 'arm64'].map((arch) => preparationScripts(debian12, arch, false).prepare);
    expect(intel).to.contain(' user-mode-linux').and.contain('console=tty0 console=ttyS0"');
    expect(arm).to.contain(' tcpdump').and.contain('console=tty0 console=ttyAMA0"');
    expect(arm).to.not.match(/user-mode-linux|amd64|grub-pc|console=ttyS0/);
  });
});

describe('the hint for a missing Vagrant', () => {
  it("names the system's package manager", () => {
    const hints = (['darwin', 'win32', 'linux'] as const).map(vagrantInstallHint);
    expect(hints.join('\n')).to.match(/^brew .*\nwinget .*\nsudo apt-get /);
  });
});
