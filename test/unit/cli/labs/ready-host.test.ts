import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'chai';
import { debian12 } from '../../../../lab/machines/platforms/debian-12.ts';
import { debian13 } from '../../../../lab/machines/platforms/debian-13.ts';
import { labDirectory, labsHome, writeLabJson } from '../../../../lab/run/cluster/lab-folder.ts';
import { buildSettingsOf } from '../../../../lab/stack/application-settings.ts';
import { resolveSettings } from '../../../../lab/stack/settings.ts';
import { heartbeatSarge } from '../../../../provisioners/heartbeat-sarge.ts';
import { cacheImage } from '../../providers/qemu/cached-image.ts';
import { inFolder, runLab } from '../run-lab.ts';

describe('a host that is not ready', () => {
  const { arch, getuid } = process;
  afterEach(() => {
    Object.defineProperty(process, 'arch', { value: arch });
    Object.assign(process, { getuid });
  });

  /** Returns the refusal on a host that has only these scripts. */
  const refusal = (
    line: string,
    scripts: Record<string, string> = {},
    prepare?: (folder: string) => Promise<unknown>,
  ): Promise<string> =>
    inFolder(async (folder) => {
      const path = join(folder, 'path');
      await prepare?.(folder);
      await mkdir(path);
      for (const [name, body] of Object.entries(scripts))
        await writeFile(join(path, name), `#!/bin/sh\n${body}\n`, { mode: 0o755 });
      const { code, stderr } = await runLab(folder, line.split(' '), { PATH: path });
      expect(code, stderr).to.equal(69);
      return stderr.slice(stderr.indexOf('error: '));
    });

  it('gets one message with missing programs, old ones and settings', async () => {
    Object.assign(process, { getuid: () => 1000 });
    const said = await refusal('scenario hard-halt --stack heartbeat-sarge --provider qemu', {
      'qemu-img': 'echo qemu-img version 6.2.0',
      unshare:
        '[ "$1" != --version ] || { echo 2.40; exit; }; echo no line for you in /etc/subuid >&2; exit 1',
    });
    expect(said).to.match(
      /^error: lab needs .*mmdebstrap.*\nqemu-img 6\.2\.0 is too old.*\nthe system image cannot be built/,
    );
    expect(said).to.match(/\nhint: .*mmdebstrap.*\nhint: install a newer.*\nhint: sudo usermod/);
  });

  for (const [what, cached, flags, hasLab, builds] of [
    ['its image is cached', debian12, '', false, false],
    ['only another image is cached', debian12, ' --set system=debian-13', false, true],
    ['the lab has a snapshot on an older image', debian13, '', true, false],
  ] as const)
    it(`${builds ? 'must' : 'need not'} be able to build an image if ${what}`, async () => {
      Object.assign(process, { getuid: () => 1000 });
      const name = 'heartbeat-sarge';
      const unshare =
        '[ "$1" != --version ] || { echo 2.40; exit; }; echo no line in /etc/subuid >&2; exit 1';
      const said = await refusal(`up ${name} --provider qemu${flags}`, { unshare }, async (folder) => {
        await cacheImage(join(folder, 'cache', 'lab'), cached);
        if (!hasLab) return;
        const directory = labDirectory(labsHome(folder), name);
        await mkdir(directory, { recursive: true });
        await writeLabJson(directory, {
          schema: 2,
          builtFrom: 'a',
          name,
          stack: name,
          edition: 'current',
          provider: 'qemu',
          settings: buildSettingsOf(resolveSettings(heartbeatSarge, {})),
          createdAt: new Date().toISOString(),
          snapshot: 'healthy',
        });
      });
      expect(said.includes('the system image cannot be built'), said).to.equal(builds);
    });

  for (const [line, says] of [
    [
      'scenario hard-halt --stack heartbeat-sarge --provider libvirt --pcap',
      'does not support frame capture',
    ],
  ] as const)
    it(`is not asked to install anything for lab ${line}`, async () => {
      expect(await refusal(line))
        .to.include(says)
        .and.not.include('apt-get');
    });

  it('reports first what ARM cannot run, and skips that in a night', async () => {
    Object.defineProperty(process, 'arch', { value: 'arm64' });
    expect(await refusal('up heartbeat-sarge --provider qemu')).to.include('needs an x86-64 host');
    expect(await refusal('up heartbeat-lenny-vm --provider virtualbox')).to.include('does not run on ARM');
    const night = ['nightly', '--list', '--provider', 'virtualbox'];
    const { stdout } = await inFolder((folder) => runLab(folder, night));
    expect(stdout).to.match(/heartbeat-sarge\/hard-halt[^]*heartbeat-lenny-vm\/\*: .*does not run on ARM/);
  });
});
