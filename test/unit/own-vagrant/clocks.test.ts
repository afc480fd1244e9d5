import { chmodSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { execa } from 'execa';
import {
  keepLagsOverReboots,
  lagNotice,
  lagsOf,
  stopTimeServices,
} from '../../../lab/own-vagrant/machines/clocks.ts';
import { fakeLab } from '../../fakes/lab.ts';
import { inFolder } from '../cli/run-lab.ts';

const never = new AbortController().signal;

function labBehindBy(seconds: number) {
  return fakeLab((_node, _command, { onOutput }) => {
    onOutput?.('stdout', Buffer.from(`${(Date.now() / 1000 - seconds).toFixed(3)}\n`));
    return {};
  });
}

/** Runs what a machine that is 600 s behind runs at a boot, and returns how that has set its clock. */
async function settingAtBoot(behindAtBootSeconds: number): Promise<string> {
  const { lab, machine } = labBehindBy(600);
  await keepLagsOverReboots(lab, never);
  const script = machine('nfs01').executed.at(-1)?.input ?? '';
  return await inFolder(async (folder) => {
    const now = Math.ceil(Date.now() / 1000) + 20 - behindAtBootSeconds;
    const [date, log] = [join(folder, 'date'), join(folder, 'log')];
    writeFileSync(date, `#!/bin/sh\nif [ "$1" = -s ]; then echo "$2" >"$LOG"; else echo ${now}; fi\n`);
    chmodSync(date, 0o755);
    writeFileSync(log, '');
    const env = { PATH: `${folder}:${process.env['PATH'] ?? ''}`, LOG: log };
    await execa('sh', ['-c', script, 'lab-clock.sh', 'boot'], { env });
    return readFileSync(log, 'utf8').trim();
  });
}

describe('the clocks of a Vagrant project', () => {
  it('are set back at a boot by as much as they were behind', async () => {
    expect(await settingAtBoot(0)).to.match(/^600\.\d+ seconds ago$|^599\.99\d seconds ago$/);
  });

  it('are not set back if the boot has left them behind', async () => {
    expect(await settingAtBoot(600)).to.equal('');
  });

  it('need nothing at a boot if they are right', async () => {
    const { lab, machine } = labBehindBy(0);
    await keepLagsOverReboots(lab, never);
    expect(machine('nfs01').executed).to.have.length(1);
    expect(lagNotice(await lagsOf(lab))).to.equal(undefined);
  });

  it('are reported as behind', async () => {
    expect(lagNotice(await lagsOf(labBehindBy(600).lab))).to.include('10 min');
  });

  it('lose their time services, and lab names those', async () => {
    const { lab } = fakeLab((node) => ({ stdout: node.startsWith('nfs') ? 'chronyd.service\n' : '\n' }));
    expect(await stopTimeServices(lab, never)).to.match(/chronyd\.service on nfs01\D+nfs02/);
    expect(await stopTimeServices(fakeLab().lab, never)).to.equal(undefined);
  });
});
