import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect } from 'chai';
import { execa } from 'execa';
import { lab, workFolder } from '../e2e/rig.ts';
import { edited, example, filesOf, folderWith } from '../own-clusters/files.ts';
import { notPassed, runOnTwin } from '../own-clusters/twin-run.ts';

describe('a twin', () => {
  const passes = async (scenario: string, path: string) => {
    try {
      const record = await runOnTwin(scenario, path);
      expect(notPassed(record)).to.deep.equal([]);
      return record;
    } finally {
      await lab('down', basename(path).toLowerCase(), '--purge');
    }
  };
  afterEach(() => {
    rmSync(join(workFolder, 'lab.yaml'), { force: true });
  });

  it('with heartbeat, fencing and MariaDB survives a replaced machine', async () => {
    const { phases } = await passes('replaced-machine', example('heartbeat-mariadb'));
    expect(phases.filter(({ observed }) => observed).map(({ name }) => name)).to.include.members([
      'fence',
      'database',
    ]);
  });

  it("runs a service from the user's own package", async () => {
    const tree = folderWith({
      'DEBIAN/control':
        'Package: greeter\nVersion: 1\nArchitecture: all\nMaintainer: none\nDescription: accepts connections\n',
      'usr/lib/systemd/system/greeter.service':
        '[Service]\nExecStart=/usr/bin/socat -u TCP-LISTEN:7000,fork,reuseaddr /dev/null\n',
    });
    mkdirSync(join(workFolder, 'debs'));
    await execa('chmod', ['-R', 'a+rX', tree]);
    await execa('dpkg-deb', ['--root-owner-group', '--build', tree, join(workFolder, 'debs')]);
    writeFileSync(join(workFolder, 'lab.yaml'), 'twin: { debs: debs, port: 7000 }');
    const files = edited(filesOf('heartbeat-nfs'), 'haresources', 'nfs-kernel-server', 'greeter');
    const script =
      '#!/bin/sh\n[ "$1" = status ] || exec systemctl "$1" greeter\nsystemctl -q is-active greeter && echo running\n';
    const { stallSeconds, checks } = await passes(
      'hard-halt',
      folderWith({ ...files, 'resource.d/greeter': script }),
    );
    expect(stallSeconds).to.be.greaterThan(10);
    expect(checks.map(({ name }) => name)).to.not.include('no-acknowledged-write-lost');
  });
});
