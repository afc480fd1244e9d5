import { expect } from 'chai';
import { mountOf } from '../../../provisioners/twin/model.ts';
import type { Storage } from '../../../provisioners/twin/layout/storage.ts';

describe('the file system with the records of a twin', () => {
  const mounts = [
    { device: '/dev/drbd0', directory: '/srv', type: 'ext4' },
    { device: '/dev/drbd1', directory: '/srv/home', type: 'xfs' },
    { device: '/srv/home/shared', directory: '/export', type: 'none' },
  ] as Storage['mounts'];

  for (const [path, device, there] of [
    ['/srv/homes/lab', '/dev/drbd0', '/srv/homes/lab'],
    ['/srv/home/lab', '/dev/drbd1', '/srv/home/lab'],
    ['/export/lab', '/dev/drbd1', '/srv/home/shared/lab'],
    ['/dev/drbd2', undefined, '/dev/drbd2'],
  ] as const)
    it(`is ${device ?? 'none'} for ${path}`, () => {
      const found = mountOf(mounts, path);
      expect([found.mount?.device, found.path]).to.deep.equal([device, there]);
    });
});
