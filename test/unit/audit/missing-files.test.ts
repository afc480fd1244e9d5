import { expect } from 'chai';
import { audit } from '../../../lab/own-cluster/audit/audit.ts';
import { collect } from '../../../lab/own-cluster/input/collect.ts';
import { readCluster } from '../../../lab/own-cluster/read/read-cluster.ts';
import { filesOf, folderWith, type Files } from '../../own-clusters/files.ts';
import { storedTools } from './stored-tools.ts';

describe('the remedy for what the audit could not check', function () {
  const tools = storedTools(this, 'missing-files');
  async function gapsOf(files: Files): Promise<string[]> {
    const cluster = await readCluster(await collect(folderWith(files)), tools);
    const gaps = audit(cluster).filter(({ id }) => id === 'not-checked');
    return gaps.map(({ message, remedy }) => `${message} ${remedy}`);
  }
  const conf = { 'keepalived.conf': 'vrrp_script a {\n script /opt/check\n}\nvrrp_instance b {\n}\n' };

  it('is to run lab collect, unless the files come from it', async () => {
    const missing = 'The script /opt/check is not among the files.';
    expect(await gapsOf(conf)).to.include(
      `${missing} Add the missing files; 'lab collect <host>...' copies the files from the servers.`,
    );
    expect(await gapsOf({ ...conf, 'etc/hostname': 'a', 'packages.txt': '' })).to.include(
      `${missing} 'lab collect' did not copy this. If the servers have it, add it to the folder.`,
    );
  });

  it('asks for no other manager if drbd-reactor manages the cluster', async () => {
    const files = { 'files.res': filesOf('all-keepalived')['files.res'] ?? '', 'a.toml': '[[promoter]]\n' };
    expect(await gapsOf(files)).to.deep.equal([
      "drbd-reactor manages a service, and lab does not check its files. Review this file yourself. To test the running cluster, use 'lab measure'.",
    ]);
  });
});
