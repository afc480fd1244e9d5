// For hosts with KVM. The tests depend on each other, so the suite ends at the first failure.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect } from 'chai';
import { execa } from 'execa';
import type { RunRecord } from '../../lab/results/record.ts';
import { lab, processesLeft, startLab, workFolder } from '../e2e/rig.ts';

const stack = 'heartbeat-sarge';
const cluster = join(workFolder, '.lab', stack);

/**
 * Runs lab as a user outside the group kvm would: in its own mount namespace, /dev/kvm is a file that it may
 * not open.
 */
function labWithoutKvm(...args: string[]) {
  const closed = join(workFolder, 'closed');
  if (!existsSync(closed)) writeFileSync(closed, '', { mode: 0 });
  const dropCapabilities = 'setpriv --bounding-set=-all --inh-caps=-all --ambient-caps=-all';
  const script = `mount --bind "$0" /dev/kvm && exec ${dropCapabilities} "$@"`;
  const command = [process.execPath, fileURLToPath(new URL('../../bin/lab.js', import.meta.url)), ...args];
  return execa(
    'unshare',
    ['--map-current-user', '--keep-caps', '--mount', 'sh', '-c', script, closed, ...command],
    {
      cwd: workFolder,
      reject: false,
      stdin: 'ignore',
      timeout: 10 * 60_000,
    },
  );
}

describe(`${stack} with KVM`, () => {
  let frozen = '';

  after(async () => {
    if (existsSync(cluster)) await lab('down', stack, '--purge');
  });

  it('passes hard-halt', async () => {
    // With LAB_KVM=on, a host without KVM fails at once.
    const args = ['scenario', 'hard-halt', '--stack', stack, '--json'];
    const { exitCode, stdout, stderr } = await startLab(args, undefined, { LAB_KVM: 'on' });
    expect(stdout, stderr).not.to.equal('');
    const [record] = JSON.parse(stdout) as [RunRecord];
    const notPassed = record.checks.filter(({ verdict }) => verdict !== 'pass');
    expect(exitCode, record.broken ?? JSON.stringify(notPassed)).to.equal(0);
    expect(record).to.include({ accelerator: 'kvm', verdict: 'pass' });
    expect(record.windows.map(({ name }) => name)).to.deep.equal(['failover', 'failback']);
    expect(record.stallSeconds, 'the failover waits for deadtime').to.be.greaterThan(8);
    frozen = readFileSync(join(cluster, 'lab.json'), 'utf8');
  });

  // Without access to /dev/kvm, a night asks for virtual time.
  for (const flags of [[], ['--time', 'virtual']])
    it(`stays frozen if "${['lab up', ...flags].join(' ')}" may not open /dev/kvm`, async () => {
      const { exitCode, stderr } = await labWithoutKvm('up', stack, ...flags);
      expect(exitCode, stderr).to.equal(69);
      expect(stderr).to.include('/dev/kvm').and.not.include('VirtualBox');
      expect(readFileSync(join(cluster, 'lab.json'), 'utf8')).to.equal(frozen);
    });

  it('is restored once /dev/kvm opens again', async () => {
    const { status, stdout, stderr } = await lab('up', stack, '--json');
    expect(status, stderr).to.equal(0);
    expect(JSON.parse(stdout)).to.include({ how: 'restored', accelerator: 'kvm' });
  });

  it('leaves no process behind', async () => {
    const { status, stderr } = await lab('down', stack, '--purge');
    expect(status, stderr).to.equal(0);
    expect(processesLeft()).to.deep.equal([]);
  });
});
