import { expect } from 'chai';
import { lockPairOf } from '../../../lab/real-cluster/clients/lock-pair.ts';
import {
  mountOf,
  parseMount,
  serverAddressOf,
  settingsOfMount,
  type Mount,
} from '../../../lab/real-cluster/clients/mounts.ts';
import type { WritingClient } from '../../../lab/real-cluster/clients/client.ts';
import { mountCautions } from '../../../lab/real-cluster/record/cautions.ts';

const mounts = [
  '22 1 8:1 / / rw,relatime shared:1 - ext4 /dev/sda1 rw',
  '40 22 0:35 / /mnt/my\\040share rw shared:20 - autofs systemd-1 rw,fd=51',
  '41 40 0:50 / /mnt/my\\040share rw shared:21 - nfs4 nas:/export rw,vers=4.2,hard,proto=tcp,timeo=600,retrans=2,clientaddr=192.0.2.7,local_lock=none,addr=192.0.2.100',
  '42 22 0:51 / /soft rw - nfs nas:/old rw,vers=3,soft,nolock,proto=tcp,timeo=50,retrans=2,mountaddr=192.0.2.9,local_lock=all,addr=192.0.2.100',
].flatMap((line) => parseMount(line) ?? []);
const [root, , hard, soft] = mounts as [Mount, Mount, Mount, Mount];

const client = (name: string, mount: Mount, isDirect = true) =>
  ({ name, target: { text: `${name}:/x` }, folder: { mount, isDirect } }) as WritingClient;

describe('the mount of a target', () => {
  it('is the last one at the longest mount point', () => {
    expect(mountOf('/mnt/my share/a', mounts)).to.include({
      type: 'nfs4',
      escapedPoint: '/mnt/my\\040share',
    });
    expect(mountOf('/mnt/my share', mounts)).to.equal(hard);
    expect(mountOf('/software', mounts)).to.equal(root);
  });

  it("gives the server's address, and the options that differ from the defaults", () => {
    expect([hard, soft, root].map(serverAddressOf)).to.deep.equal(['192.0.2.100', '192.0.2.100', undefined]);
    expect(settingsOfMount(hard)).to.deep.equal({ 'nfs.mountOptions': 'hard', 'nfs.version': '4.2' });
    expect(settingsOfMount(soft)).to.deep.equal({
      'nfs.mountOptions': 'nolock,soft,timeo=50',
      'nfs.version': '3',
    });
  });

  it('gets a caution if it is local, soft or cached', () => {
    expect(mountCautions([client('a', hard)])).to.deep.equal([]);
    expect(mountCautions([client('a', root)]).join()).to.contain('a:/x is on ext4 (/dev/sda1, mounted at /)');
    expect(mountCautions([client('a', soft)]).join()).to.contain('a:/x is mounted soft');
    expect(mountCautions([client('a', hard, false)]).join()).to.contain('does not accept O_DIRECT');
  });

  it('decides which clients test a lock', () => {
    const [a, b, local] = [client('a', hard), client('b', hard), client('c', soft)];
    const everyone = new Map([
      [local, [a, b]],
      [a, [local, b]],
      [b, [local, a]],
    ]);
    expect(lockPairOf(everyone)).to.deep.equal({ holder: a, contender: b });
    expect(
      lockPairOf(
        new Map([
          [a, [local]],
          [local, [a]],
        ]),
      ),
    ).to.deep.equal({
      whyNot: 'c mounts with nolock, so its locks never reach the server',
    });
    expect(
      lockPairOf(
        new Map([
          [a, []],
          [b, []],
        ]),
      ),
    ).to.deep.equal({ whyNot: 'that needs a second client of the same folder' });
  });
});
