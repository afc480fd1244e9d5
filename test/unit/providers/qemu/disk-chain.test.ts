import { expect } from 'chai';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { backingFiles } from '../../../../lab/providers/qemu/disk-chain.ts';
import { overlay } from '../../../fixtures/overlay.ts';
import { inFolder } from '../../cli/run-lab.ts';

describe('the files below the disks of a lab', () => {
  it('are those of every overlay, down to the image', () =>
    inFolder(async (folder) => {
      const [image, base, frozen] = ['disk.raw', 'base.qcow2', 'frozen.qcow2'].map((name) =>
        join(folder, name),
      );
      const lab = join(folder, 'lab');
      await mkdir(lab);
      await writeFile(image ?? '', 'no overlay');
      await writeFile(base ?? '', overlay('disk.raw'));
      await writeFile(frozen ?? '', overlay(base ?? ''));
      await writeFile(join(lab, 'disk.qcow2'), overlay(frozen ?? ''));
      expect([...(await backingFiles(lab))]).to.have.members([image, base, frozen]);
    }));

  it('end at a missing or damaged one, and at one that is below itself', () =>
    inFolder(async (folder) => {
      await writeFile(join(folder, 'a.qcow2'), overlay('gone.qcow2'));
      await writeFile(join(folder, 'b.qcow2'), 'QFI');
      await writeFile(join(folder, 'c.qcow2'), overlay('c.qcow2'));
      const found = [...(await backingFiles(folder))];
      expect(found).to.have.members(['gone.qcow2', 'c.qcow2'].map((name) => join(folder, name)));
      expect(await backingFiles(join(folder, 'none'))).to.have.property('size', 0);
    }));
});
