import { expect } from 'chai';
import { diskFull } from '../../lab/faults/disk-full.ts';
import { waitFor } from '../../lab/util/time/wait.ts';
import { runOnReplicaCopy } from '../../provisioners/model/replicas.ts';
import { lab, restoreLab } from './rig.ts';

const signal = new AbortController().signal;
const node = 'nfs02';
const folder = '/var/tmp/lab-contract-replica';
const image = `${folder}/died.img`;
const written = 'acknowledged\n';

/**
 * An image as a server leaves it that loses its power right after an acknowledgement: the file is in the
 * journal alone.
 */
const dieWriting = [
  'set -e',
  `mkdir -p ${folder}/mounted`,
  `truncate -s 64M ${folder}/disk.img`,
  `mkfs.ext4 -q ${folder}/disk.img`,
  `loop=$(losetup -f --show ${folder}/disk.img)`,
  `trap 'umount ${folder}/mounted; losetup -d "$loop"' EXIT`,
  `mount -t ext4 "$loop" ${folder}/mounted`,
  `echo acknowledged > ${folder}/mounted/record`,
  `sync ${folder}/mounted/record`,
  `cp ${folder}/disk.img ${image}`,
].join('\n');

describe('a replica whose server died, on a real lab', () => {
  before(async () => {
    await restoreLab();
    const here = await lab();
    await here.machine(node).exec(dieWriting, { timeoutMs: 60_000, signal });
  });
  after(async () => {
    const here = await lab();
    await here.machine(node).exec(`rm -rf ${folder}`, { timeoutMs: 30_000, signal });
  });

  const look = async (snapshotMountOptions: string): Promise<string> =>
    runOnReplicaCopy(
      await lab(),
      node,
      { dataImage: image, snapshotMountOptions },
      'if [ -r record ]; then cat record; else echo missing; fi',
      signal,
    );
  const digest = async (): Promise<string> => {
    const { stdout } = await (
      await lab()
    )
      .machine(node)
      .exec(`sha256sum ${image}; losetup -a; dmsetup ls; ls /dev/shm`, { timeoutMs: 30_000, signal });
    return stdout;
  };

  it('shows what its journal holds, is not touched, and nothing is left behind', async () => {
    const before = await digest();
    expect(await look('-t ext4')).to.equal(written);
    expect(await digest()).to.equal(before);
  });

  it('would not show it with the journal left alone', async () => {
    expect(await look('-t ext4 -o ro,noload')).to.equal('missing\n');
  });

  it('is read while the root file system is full, which harms neither the disk of DRBD nor the logs', async () => {
    const here = await lab();
    const full = diskFull('/');
    const context = { lab: here, node, consoleFromByte: 0, signal, tell: () => undefined };
    await full.inject(context);
    try {
      await full.proven(context);
      await here.machine('nfs01').exec('dd if=/dev/zero of=/data/new bs=1M count=2 conv=fsync; rm /data/new');
      await here.machine(node).exec("seq -f 'line %g of the test' 500 | logger");
      await waitFor(
        'the last line to be logged',
        async () => {
          const { stdout } = await here.machine(node).exec('cat /proc/drbd; tail /var/log/syslog');
          const done = stdout.includes('line 500 of') && stdout.includes('ds:UpToDate/UpToDate');
          return done ? { done, value: true } : { done, state: stdout };
        },
        { timeoutMs: 10_000 },
      );
      expect(await look('-t ext4')).to.equal(written);
    } finally {
      await full.heal(context);
    }
  });
});
