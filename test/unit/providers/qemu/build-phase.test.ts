import { expect } from 'chai';
import { buildPhase } from '../../../../lab/providers/qemu/mmdebstrap.ts';

describe('the progress of an image build', () => {
  it('has the phases of mmdebstrap, but not its commands and temporary folders', () => {
    const output = [
      "I: chroot architecture amd64 is equal to the host's architecture",
      'I: using /tmp/mmdebstrap._AkMitYsxx as tempdir',
      `I: running --setup-hook in shell: sh -c 'mkdir -p "$1/etc/apt"' exec /tmp/mmdebstrap._AkMitYsxx`,
      'I: running apt-get update...',
      'I: downloading packages with apt...',
      'I: installing remaining packages inside the chroot...',
      'Setting up perl (5.36.0-7) ...',
      `I: running --customize-hook in shell: sh -c 'mount --bind "$1" tree && mke2fs -q disk.raw' exec /tmp/x`,
      'I: success in 166.1749 seconds',
    ];
    expect(output.flatMap((line) => buildPhase(line) ?? [])).to.deep.equal([
      'downloading package lists',
      'downloading packages with apt',
      'installing remaining packages inside the chroot',
      'writing the disk image',
    ]);
  });
});
