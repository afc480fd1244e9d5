import { cp } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { expect } from 'chai';
import { execa } from 'execa';
import { fixtureProject } from './example-project.ts';
import { commandsIn } from './own-project.ts';

/** Copies the host's Redis into a folder, with the libraries that the box lacks. */
async function copyRedisTo(folder: string): Promise<void> {
  const { stdout } = await execa('ldd', ['/usr/bin/redis-server']);
  const libraries = stdout.match(/\/\S+\/lib(?:atomic|lzf|jemalloc)\.so\S*/g) ?? [];
  for (const file of ['/usr/bin/redis-server', '/usr/bin/redis-cli', ...libraries])
    await cp(file, join(folder, basename(file)), { dereference: true });
}

describe("a user's Vagrant project with Redis Sentinel", () => {
  let user: ReturnType<typeof commandsIn>;
  after(() => user.vagrant(['destroy', '--force']));

  it('comes up, and its target works', async () => {
    const project = await fixtureProject('sentinel');
    await copyRedisTo(join(project.folder, 'redis'));
    user = commandsIn(project);
    const { exitCode, stderr } = await user.lab('up', './Vagrantfile');
    expect(exitCode, stderr).to.equal(0);
  });

  const faults = {
    'link-flap': ['link-cut cache1'],
    'slow-replication': ['delay cache1'],
    'rolling-reboot': ['reboot cache2', 'reboot cache1'],
    'standby-loss': ['power-off cache2'],
    'flapping-link': ['flap cache1'],
    'lossy-replication': ['loss cache1'],
    'clock-jump': ['clock-jump cache1'],
  };
  for (const [name, expected] of Object.entries(faults))
    it(`runs ${name}, and reads every write back`, async () => {
      const [record] = await user.scenario(name);
      if (process.env['LAB_TEST_VERBOSE'] === '1')
        process.stdout.write(`${(await user.lab('report')).stdout}\n`);
      expect(record?.faults.map((fault) => `${fault.name} ${fault.node}`)).to.eql(expected);
      expect(record?.checks.filter(({ verdict }) => verdict === 'fail')).to.eql([]);
      expect(record?.clients[0]).to.include({ workload: 'redis-commit', lost: 0 });
    });
});
