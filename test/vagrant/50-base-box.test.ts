import { expect } from 'chai';
import { readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { debian12 } from '../../lab/machines/platforms/debian-12.ts';
import { debian13 } from '../../lab/machines/platforms/debian-13.ts';
import type { Platform } from '../../lab/machines/platforms/platform.ts';
import { preparedBox } from '../../lab/providers/vagrant/prepared-box.ts';
import { silent } from '../../lab/util/progress.ts';
import { debianServer } from './cloud-image.ts';
import { serveFolder } from './file-server.ts';
import { lab, tool, workFolder } from './lab.ts';
import { hostAddress } from './libvirt-room.ts';
import { expectPass, runScenario } from './scenario.ts';
import { standaloneCluster, writingThrough } from './standalone-cluster.ts';

/**
 * The image comes from 127.0.0.1. Machines cannot reach that, so the packages come from another address of
 * this host.
 */
async function withDebian(platform: Platform, work: (cloudImage: string, packages: string) => Promise<void>) {
  const folder = await debianServer(platform);
  const [images, packages] = [await serveFolder(folder), await serveFolder(folder, hostAddress)];
  try {
    await work(`${images.url}/cloud`, packages.url);
    expect(images.requests.filter((path) => path.endsWith('.qcow2'))).to.have.length(1);
  } finally {
    images.close();
    packages.close();
  }
}

describe("a base box from an image like Debian's", function () {
  this.timeout(90 * 60_000);

  it('becomes a standalone cluster of Debian 12 behind a proxy, which fails over and serves NFS to the host', () =>
    withDebian(debian12, async (cloudImage, proxy) => {
      const cluster = await standaloneCluster(
        'heartbeat-sarge',
        ['--clients', '1', '--name', 'base'],
        'default',
      );
      try {
        await cluster.vagrant('up', {
          LAB_HOST_ACCESS: 'on',
          LAB_CLOUD_IMAGE: cloudImage,
          http_proxy: proxy,
          no_proxy: '127.0.0.1',
        });
        expect(await writingThrough(cluster, {}, () => cluster.vagrant('halt -f nfs01'))).to.include({
          failures: 0,
        });
        await cluster.on('sv01', 'echo for the host >/data/lab/letter');
        expect(await tool('nfs-cat', ['nfs://192.168.33.20/data/export/lab/letter'])).to.equal(
          'for the host',
        );

        const facts = {
          'systemctl is-active systemd-networkd || true': 'inactive',
          'command -v netplan cloud-init || true': '',
          'grep -c insecure ~vagrant/.ssh/authorized_keys || true': '0',
          'findmnt --fstab -n -o OPTIONS /boot/efi': 'defaults,nofail',
          'grep -c ^nameserver /etc/resolv.conf': '1',
          'df --output=size -BG / | tail -n 1': '10G',
        };
        for (const [command, output] of Object.entries(facts))
          expect(await cluster.on('nfs02', command), command).to.equal(output);
        const ids = await Promise.all(
          ['nfs02', 'sv01'].map((node) => cluster.on(node, 'cat /etc/machine-id')),
        );
        expect(new Set(ids).size).to.equal(2);
        const kept = await readdir(join(process.env['VAGRANT_HOME'] ?? '', 'lab'));
        expect(kept.filter((name) => !/^lock$|\.qcow2(\.sums)?$/.test(name))).to.deep.equal([]);
      } finally {
        if (process.env['LAB_TEST_KEEP'] === undefined) await cluster.vagrant('destroy -f');
      }
    }));

  it('of Debian 13 is prepared once by lab up on a host without mmdebstrap, and fails over', () =>
    withDebian(debian13, async (cloudImage, packages) => {
      const config = join(workFolder(), 'lab.yaml');
      const image = { cloudImage, mirror: `${packages}/debian` };
      await writeFile(config, JSON.stringify({ image, settings: { system: 'debian-13' } }));
      await tool('mount', ['--bind', '/dev/null', '/usr/bin/mmdebstrap']);
      try {
        const { status, stderr } = await lab('up', 'heartbeat-sarge', '--provider', 'libvirt');
        expect(status, stderr).to.equal(0);
        const ran = await runScenario('hard-halt');
        // Debian 13 loses the lock at the failback with every provider (docs/reference/results.md).
        expectPass(ran, ['locks-kept']);
        const again = await preparedBox(
          { platform: debian13, provider: 'libvirt', source: { name: 'lab-base-debian-13' }, emulated: true },
          { ...silent, step: (title) => expect.fail(`it began to ${title}`) },
          AbortSignal.timeout(60_000),
        );
        expect(ran.record.host['box']).to.equal(again.name);
      } finally {
        await lab('down', 'heartbeat-sarge', '--purge');
        await tool('umount', ['/usr/bin/mmdebstrap']);
        await rm(config);
      }
    }));
});
