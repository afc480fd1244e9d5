import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect } from 'chai';
import { isWriting } from '../../../lab/real-cluster/clients/client.ts';
import { readBack } from '../../../lab/real-cluster/clients/read-back.ts';
import { folderAt } from '../../../lab/real-cluster/kinds/folder.ts';
import { visitClient } from '../../../lab/real-cluster/clients/visit.ts';
import { startWriterOn } from '../../../lab/real-cluster/clients/workloads.ts';
import { untilAllWrite } from '../../../lab/run/writers/writer-waits.ts';
import { formatRecord } from '../../../lab/run/writers/written-records.ts';
import { hostClock } from '../../../lab/util/time/lab-clock.ts';
import { inFolder } from '../cli/run-lab.ts';
import { fakeNetwork, noSignal } from './rig.ts';

/** The loop device is released as soon as it is unmounted. */
const mountScript = `truncate -s 64M "$1" && mkfs.ext4 -q -b 4096 "$1" &&
  device=$(losetup --find --show --sector-size 4096 "$1") || exit
  mount "$device" "$2"; status=$?; losetup --detach "$device"; exit $status`;

describe('a disk with sectors of 4096 bytes', function () {
  this.timeout(90_000);

  it('is written and read back past the cache', async function () {
    if (process.getuid?.() !== 0) this.skip();
    await inFolder(async (folder) => {
      const { access, share: path } = fakeNetwork(folder);
      if (spawnSync('sh', ['-c', mountScript, 'sh', join(folder, 'disk'), path]).status !== 0) this.skip();
      try {
        const target = { ...folderAt(path), text: '', client: 'web1', destination: 'web1' } as const;
        const visit = await visitClient(access, target, 60, noSignal);
        try {
          const client = await visit.prepare(noSignal);
          if (!isWriting(client)) expect.fail('the client has no folder');
          expect(client.folder.isDirect).to.equal(true);
          const writer = await startWriterOn(client, { 'probe.intervalMs': 20 }, hostClock.nowMs());
          await untilAllWrite([writer], { timeoutMs: 30_000, signal: noSignal });
          await writer.stop({ hurry: true });
          const { texts } = await readBack(new Map([[client, []]]), false, noSignal);
          const records = Array.from({ length: 20 }, (_, n) => formatRecord('web1', n));
          expect(texts[0]?.text).to.contain(records.join(''));
        } finally {
          await visit.leave();
        }
      } finally {
        execFileSync('umount', ['--lazy', path]);
      }
    });
  });
});
