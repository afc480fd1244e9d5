import { expect } from 'chai';
import { join } from 'node:path';
import { lab, tool } from './lab.ts';
import { expectPass, runScenario } from './scenario.ts';

const example = join(import.meta.dirname, '..', '..', 'examples', 'quorum-device');

describe('an own cluster on libvirt', function () {
  this.timeout(60 * 60_000);

  it('gets the same findings from the machine of the audit, which it needs only once', async () => {
    const onHost = await lab('audit', example, '--json');
    process.env['LAB_AUDIT_MACHINE'] = 'on';
    try {
      const [first, second] = [await lab('audit', example, '--json'), await lab('audit', example, '--json')];
      for (const { status, stdout, stderr } of [first, second])
        expect([status, stdout], stderr).to.deep.equal([onHost.status, onHost.stdout]);
      expect(second.stderr).to.equal('');
      expect(await tool('virsh', ['-q', 'list', '--all', '--name'])).to.not.include('lab-audit');
    } finally {
      delete process.env['LAB_AUDIT_MACHINE'];
    }
  });

  it('has a twin with a quorum device that survives hard-halt', async () => {
    try {
      const { status, stderr } = await lab('up', example, '--provider', 'libvirt');
      expect(status, stderr).to.equal(0);
      expectPass(await runScenario('hard-halt'));
    } finally {
      if (process.env['LAB_TEST_KEEP'] === undefined) await lab('down', 'quorum-device', '--purge');
    }
  });
});
