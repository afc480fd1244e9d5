import { expect } from 'chai';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { debian12 } from '../../lab/platforms/debian-12.ts';
import { preparedBox } from '../../lab/providers/vagrant/prepared-box.ts';
import { silent } from '../../lab/util/progress.ts';
import { lab, tool, workFolder } from './lab.ts';
import { boxLikeThePublicOnes } from './public-box.ts';
import { expectPass, runScenario } from './scenario.ts';
import { standaloneCluster, writingThrough } from './standalone-cluster.ts';

const name = 'public/debian-12';

describe('a box like the public ones', function () {
  this.timeout(90 * 60_000);
  before(async () => {
    if (!(await tool('vagrant', ['box', 'list'])).includes(name))
      await tool('vagrant', ['box', 'add', '--name', name, await boxLikeThePublicOnes()]);
  });

  it('becomes a standalone cluster that fails over, and serves NFS to the host', async () => {
    const cluster = await standaloneCluster('heartbeat-sarge', [
      '--box',
      name,
      '--clients',
      '1',
      '--name',
      'public',
    ]);
    try {
      await cluster.vagrant('up', { LAB_HOST_ACCESS: 'on' });
      expect(await writingThrough(cluster, {}, () => cluster.vagrant('halt -f nfs01'))).to.include({
        failures: 0,
      });
      await cluster.on('sv01', 'echo for the host >/data/lab/letter');
      expect(await tool('nfs-cat', ['nfs://192.168.33.20/data/export/lab/letter'])).to.equal('for the host');
    } finally {
      if (process.env['LAB_TEST_KEEP'] === undefined) await cluster.vagrant('destroy -f');
    }
  });

  it('is prepared once by lab up, and passes hard-halt', async () => {
    const config = join(workFolder(), 'lab.yaml');
    await writeFile(config, `boxes:\n  debian-12:\n    name: ${name}\n`);
    try {
      const { status, stderr } = await lab('up', 'heartbeat-sarge', '--provider', 'libvirt');
      expect(status, stderr).to.equal(0);
      expect(stderr).to.contain(`box: ${name} (from lab.yaml)`);
      const ran = await runScenario('hard-halt');
      expectPass(ran);
      const again = await preparedBox(
        { platform: debian12, provider: 'libvirt', source: { name }, emulated: true },
        { ...silent, step: (title) => expect.fail(`it began to ${title}`) },
        AbortSignal.timeout(60_000),
      );
      expect(ran.record.host['box']).to.equal(again.name);
    } finally {
      await lab('down', 'heartbeat-sarge', '--purge');
      await rm(config);
    }
  });
});
