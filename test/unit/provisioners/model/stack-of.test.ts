import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'chai';
import { loadStack } from '../../../../lab/cli/load/own-stack.ts';
import { resolveSettings } from '../../../../lab/stack/settings.ts';
import { inFolder } from '../../cli/run-lab.ts';

const described = `
import { heartbeatSarge, stackOf, type ClusterModel, type Settings } from 'failover-lab';
import { fourMachines, volumeOf } from 'failover-lab/provisioners/parts/cluster/machines.ts';
import { heartbeat } from 'failover-lab/provisioners/parts/heartbeat/manager.ts';
import { howtoLayout } from 'failover-lab/provisioners/parts/heartbeat/nfs-howto.ts';
import { nfsService } from 'failover-lab/provisioners/parts/nfs/service.ts';

const layout = { ...howtoLayout, clientMountPoint: '/data' };
const nfs = nfsService(layout, { version: '3', options: 'hard', intervalMs: 100, attach: () => '' });
const cluster = (settings: Settings): ClusterModel => ({
  manager: heartbeat(settings, { networks: ['cluster'], links: ['eth1'], log: '/var/log/ha-log' }),
  volumes: [volumeOf(layout, 'cluster', settings)],
  services: [{ ...nfs, starts: () => [] }],
});

export const stack = stackOf({
  name: 'mine',
  title: 'Mine',
  settings: heartbeatSarge.settings,
  validate: () => [],
  topology: () => fourMachines('everything'),
  plan: () => ({ title: 'My plan', introduction: [], sections: [] }),
  cluster,
});
`;

describe('stackOf', function () {
  // The first import of the package loads all of it.
  this.timeout(60_000);

  it('makes a complete stack of a description in a user’s file', () =>
    inFolder(async (folder) => {
      const file = join(folder, 'mine.ts');
      await writeFile(file, described);
      const stack = await loadStack(file);
      const settings = resolveSettings(stack, { deadtime: 20 });
      expect(stack.plan(settings, {})).to.include({ stack: 'mine', title: 'My plan' });
      expect(stack.manager(settings).detectionMs).to.equal(20_000);
    }));
});
