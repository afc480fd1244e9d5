import { expect } from 'chai';
import { parseMount } from '../../../lab/real-cluster/clients/mounts.ts';
import type { Client } from '../../../lab/real-cluster/clients/client.ts';
import { fileSystemOf, hostsOfMount, type Storage } from '../../../lab/real-cluster/local-storage.ts';
import { measuredWith } from '../../../lab/real-cluster/measured-storage.ts';

const mountInfo = `22 1 8:1 / / rw - ext4 /dev/sda1 rw
23 22 8:1 /srv/share/deep /bound rw - ext4 /dev/sda1 rw
40 22 0:50 / /home rw - nfs4 127.0.0.2:/homes rw,addr=127.0.0.2
41 22 0:51 / /smb rw - cifs //127.0.0.3/files rw
42 22 253:3 / /gfs rw - gfs2 /dev/dm-3 rw`;

function storageAt(path: string): Storage {
  const fileSystem = fileSystemOf(path, mountInfo);
  if (fileSystem === undefined) throw new Error(`no mount has ${path}`);
  return { path, fileSystem, hosts: hostsOfMount(fileSystem.mount) };
}

function remoteClient(mount: string): Client {
  const folder = { parent: '/mnt', bootId: 'other', mount: parseMount(`1 1 0:9 / /mnt rw - ${mount} rw`) };
  return { target: { text: 'web1:/mnt', destination: 'web1' }, folder } as Client;
}

describe('the storage of a folder on this computer', () => {
  const measuredAt = (path: string, client: Client) =>
    measuredWith(storageAt(path), { clients: [client], servers: [] });

  it('is found through a bind mount', () => {
    expect(fileSystemOf('/bound/out', mountInfo)).to.include({
      device: '8:1',
      innerPath: '/srv/share/deep/out',
    });
  });

  it('is measured if a remote client uses the same server or cluster file system', async () => {
    expect(await measuredAt('/home/me', remoteClient('nfs 127.0.0.2:/other'))).to.equal('web1:/mnt');
    expect(await measuredAt('/smb/me', remoteClient('nfs 127.0.0.3:/files'))).to.equal('web1:/mnt');
    expect(await measuredAt('/gfs/me', remoteClient('gfs2 /dev/dm-7'))).to.equal('web1:/mnt');
  });

  it('is measured if its server is an address target, or is followed', async () => {
    const connecting = { target: { text: 'tcp://nas:2049' }, serviceAddress: '127.0.0.2' } as Client;
    expect(await measuredAt('/home/me', connecting)).to.equal('tcp://nas:2049');
    const servers = [{ name: 'nfs1', destination: 'root@127.0.0.2' }];
    expect(await measuredWith(storageAt('/home/me'), { clients: [], servers })).to.equal('root@127.0.0.2');
  });

  it('is not measured on another server, or on a local disk', async () => {
    expect(await measuredAt('/home/me', remoteClient('nfs 127.0.0.3:/homes'))).to.equal(undefined);
    expect(await measuredAt('/mnt/out', remoteClient('ext4 /dev/sda1'))).to.equal(undefined);
  });
});
