import { expect } from 'chai';
import { buildErrors, buildHint } from '../../../../lab/providers/qemu/mmdebstrap.ts';

/** Lines that apt 2.6, dpkg 1.21 and mke2fs 1.47 print. */
const cases: [string, string, RegExp][] = [
  [
    'too little space for apt',
    "E: You don't have enough free space in /var/cache/apt/archives/.",
    /^free 5 GB/,
  ],
  ['a full disk', 'dpkg: error: failed to write: No space left on device', /^free 5 GB/],
  ['a full file system', 'mke2fs: Could not allocate block in ext2 filesystem', /^free 5 GB/],
  [
    'a key that is missing',
    "The following signatures couldn't be verified because the public key is not available: NO_PUBKEY 6ED0E7B82643E131",
    /debian-archive-keyring/,
  ],
  [
    'a proxy that wants a login',
    "Err:1 http://deb.debian.org/debian trixie InRelease\n  407  Proxy Authentication Required\nE: The repository 'http://deb.debian.org/debian trixie InRelease' is not signed.",
    /refuses access/,
  ],
  [
    'a mirror without the release',
    "E: The repository 'http://m.example/debian trixie Release' does not have a Release file.",
    /lacks this release/,
  ],
  [
    'no network',
    "Could not resolve 'deb.debian.org'\nE: Failed to fetch http://deb.debian.org/debian",
    /cannot be reached/,
  ],
  ['anything else', 'E: run_chroot failed', /^check that apt-get update works/],
];

describe('the hint after a failed image build', () => {
  for (const [what, output, hint] of cases)
    it(`fits ${what}`, () => {
      expect(buildHint(output)).to.match(hint);
    });
});

describe('the errors of a failed image build', () => {
  it('are shown without the steps that went well', () => {
    const output =
      'I: running apt-get update...\nIgn:1 http://m.example/debian trixie InRelease\nErr:2 http://m.example/debian trixie Release\n  404  Not Found\nI: removing tempdir /tmp/x...\n';
    expect(buildErrors(output)).to.equal('Err:2 http://m.example/debian trixie Release\n  404  Not Found');
  });
});
