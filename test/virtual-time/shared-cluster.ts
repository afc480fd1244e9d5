import { join } from 'node:path';
import { lab, removeWorkFolder } from '../e2e/rig.ts';

/** The tests of this folder use one cluster, so that it is provisioned only once. */
export const sharedName = 'virtual';
export const onShared = [
  '--stack',
  'heartbeat-sarge',
  '--name',
  sharedName,
  '--time',
  'virtual',
  '--set',
  'drbd.size=32',
];
export const shortCut = join(import.meta.dirname, 'short-cut.ts');

after(async () => {
  await lab('down', sharedName, '--purge');
  removeWorkFolder();
});
