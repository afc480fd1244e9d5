import { expect } from 'chai';
import { collect } from '../../lab/own-cluster/input/collect.ts';
import { readCluster } from '../../lab/own-cluster/read/read-cluster.ts';
import { toolsIn } from '../../lab/own-cluster/tools/sandbox.ts';
import { ensureTools } from '../../lab/own-cluster/tools/build.ts';
import type { Settings } from '../../lab/stack.ts';
import { resolveSettings } from '../../lab/stack/settings.ts';
import { silent } from '../../lab/util/progress.ts';
import { twinOf } from '../../provisioners/twin/stack.ts';
import { edited, folderWith, waitingForLease, type Files } from './files.ts';

async function firstPhasesOf(files: Files, set: Settings = {}) {
  const signal = new AbortController().signal;
  const tools = toolsIn(await ensureTools(silent, signal), signal);
  const path = folderWith(files);
  const twin = twinOf(await readCluster(await collect(path), tools), { name: 'twin', path, options: {} });
  const defaults = resolveSettings(twin, {});
  return twin
    .phases({ cause: 'planned', from: 'san1', to: 'san2', emulated: true }, { ...defaults, ...set })
    .slice(0, 2)
    .map(({ name, governedBy = '' }) => `${name}: ${governedBy}`);
}

describe('a planned move of an export that waits for the lease', () => {
  it('has the unmount as a phase of its own', async () => {
    expect(await firstPhasesOf(waitingForLease(), { 'nfs.leaseTime': 10 })).to.deep.equal([
      'unexport: share.wait_for_leasetime_on_stop=true (crm.txt:5)',
      'unmount: Filesystem (crm.txt:4)',
    ]);
  });

  it('ends with fencing if the stop times out first', async () => {
    expect(await firstPhasesOf(waitingForLease())).to.deep.equal([
      'unexport: share.wait_for_leasetime_on_stop=true; the stop times out first, at op_defaults.timeout=60s (crm.txt:5)',
      'fence: the failed stop of share',
    ]);
  });

  it("prefers the export's own timeout to the default", async () => {
    const files = edited(waitingForLease(), 'crm.txt', 'on_stop=true', '$& op stop timeout=2min');
    expect((await firstPhasesOf(files))[1]).to.equal('unmount: Filesystem (crm.txt:4)');
  });
});
