import { statSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { guestFiles } from '../../../../lab/providers/qemu/image-content.ts';
import { writeOverlay } from '../../../../lab/providers/qemu/overlay.ts';
import { inFolder } from '../../cli/run-lab.ts';

describe('the files that lab adds to an image', () => {
  for (const umask of ['000', '022', '027', '077'])
    it(`have the same modes with umask ${umask}`, () =>
      inFolder(async (folder) => {
        const overlay = join(folder, 'overlay');
        const files = guestFiles('ssh-ed25519 AAAA', 'PRIVATE');
        const umaskBefore = process.umask(umask);
        try {
          await writeOverlay(overlay, files);
        } finally {
          process.umask(umaskBefore);
        }
        const modeOf = (path: string): number => statSync(join(overlay, path)).mode & 0o777;
        for (const path of ['.', 'etc', 'etc/systemd/system', 'usr', 'usr/local/lib/lab'])
          expect(modeOf(path), path).to.equal(0o755);
        for (const { path, mode } of files) expect(modeOf(path), path).to.equal(mode);
      }));
});
