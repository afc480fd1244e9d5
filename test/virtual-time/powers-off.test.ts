import { join } from 'node:path';
import { expect } from 'chai';
import { lab } from '../e2e/rig.ts';
import { onShared } from './shared-cluster.ts';

describe('a server that switches itself off', () => {
  it('is reported, and switched on for its repair [long]', async () => {
    const { status, stdout, stderr } = await lab(
      'scenario',
      join(import.meta.dirname, 'powers-off.ts'),
      ...onShared,
    );
    expect(status, stdout + stderr).to.equal(0);
    expect(stdout).to.include('nfs02 halts itself');
  });
});
