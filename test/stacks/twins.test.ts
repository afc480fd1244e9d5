import { rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { expect } from 'chai';
import type { RunRecord } from '../../lab/results/record.ts';
import { lab, workFolder } from '../e2e/rig.ts';
import {
  edited,
  example,
  filesOf,
  folderWith,
  heartbeatWithTgt,
  inNewerSpelling,
  waitingForLease,
} from '../own-clusters/files.ts';
import { notPassed, runOnTwin } from '../own-clusters/twin-run.ts';
import { buildPackage, servePackage } from './own-packages.ts';

const runOnce: typeof runOnTwin = async (scenario, path, ...set) => {
  try {
    return await runOnTwin(scenario, path, ...set);
  } finally {
    await lab('down', basename(path).toLowerCase(), '--purge');
  }
};

const passes: typeof runOnTwin = async (...given) => {
  const record = await runOnce(...given);
  expect(notPassed(record)).to.deep.equal([]);
  return record;
};

const observedIn = ({ phases }: RunRecord) =>
  phases.filter(({ observed }) => observed).map(({ name }) => name);

describe('a twin', () => {
  afterEach(() => {
    rmSync(join(workFolder, 'lab.yaml'), { force: true });
  });

  it('with heartbeat, fencing and MariaDB survives a replaced machine', async () => {
    const record = await passes('replaced-machine', example('heartbeat-mariadb'));
    expect(observedIn(record)).to.include.members(['fence', 'database']);
  });

  it('with Pacemaker, LIO and portblock survives a crash', async () => {
    const record = await passes('hard-halt', example('pacemaker-iscsi'));
    expect(observedIn(record)).to.include.members(['fence', 'serve', 'lun', 'unblock', 'reconnect']);
  });

  it('with Debian 12 and 13 fails over both ways, and then loses its older Pacemaker [long]', async () => {
    const system = 'twin: { system: { nfs1: debian-12, nfs2: debian-13 } }\n';
    const record = await runOnce(
      'mixed-versions',
      folderWith({ ...filesOf('lost-locks'), 'lab.yaml': system }),
    );
    const { versions, windows, events } = record;
    expect(['nfs1', 'nfs2'].map((node) => versions[node]?.['pacemaker']?.[0])).to.deep.equal(['2', '3']);
    expect(windows.map(({ name }) => name)).to.include.members([
      'there',
      'back',
      'newer failover',
      'older failover',
    ]);
    expect(events.find(({ shows }) => shows === 'incompatible-with-dc')?.node).to.equal('nfs1');
    expect(notPassed(record)).to.include('redundancy-restored').and.not.include('no-acknowledged-write-lost');
  });

  it('in the spelling of DRBD 9 and Pacemaker 3.0.2 survives a crash', async () => {
    const record = await passes('hard-halt', folderWith(inNewerSpelling()));
    expect(observedIn(record)).to.include.members(['fence', 'promote', 'database']);
    expect(JSON.stringify(record.twin?.standIns)).to.include('for DRBD 9');
  });

  it('on Debian 13 survives a crash', async () => {
    const { stallSeconds } = await passes(
      'hard-halt',
      folderWith({ ...filesOf('quorum-device'), 'packages.txt': 'pacemaker-3.0.0-2' }),
    );
    expect(stallSeconds).to.be.below(60);
  });

  it('with heartbeat and tgt survives a power cut', async () => {
    const { clients } = await passes('power-cut', folderWith(heartbeatWithTgt()));
    for (const { acknowledged, readBacks } of clients)
      expect(readBacks[0]?.records).to.be.at.least(Math.max(acknowledged, 20));
  });

  it("with nginx, a serial line and Debian's own agents survives a crash", async () => {
    const web = edited(filesOf('heartbeat-nfs'), 'haresources', 'nfs-kernel-server', 'nginx');
    const files = edited(web, 'ha.cf', /ucast.*/, 'baud 115200\nserial /dev/ttyS0');
    const record = await passes('hard-halt', folderWith(files), 'agents=packaged');
    expect(observedIn(record)).to.include.members(['detect', 'serve', 'reconnect']);
  });

  it('tells the wait for the NFSv4 lease from an unmount that fails', async () => {
    const {
      phases: [unexport, unmount],
    } = await runOnce(
      'planned-switchover',
      folderWith(waitingForLease()),
      'nfs.leaseTime=10',
      'nfs.graceTime=10',
    );
    expect(unexport?.governedBy).to.equal('share.wait_for_leasetime_on_stop=true (crm.txt:5)');
    expect(unexport?.seconds).to.be.within(10, 14);
    expect(unmount?.governedBy).to.equal('Filesystem (crm.txt:4)');
    expect(unmount?.seconds).to.be.within(10, 22);
  });

  it("runs a service from the user's own package and apt source", async () => {
    const deb = await buildPackage('greeter', 'socat', {
      'usr/lib/systemd/system/greeter.service':
        '[Service]\nEnvironmentFile=/etc/default/greeter\nExecStart=/usr/bin/socat -u TCP-LISTEN:${PORT},fork,reuseaddr /dev/null\n',
    });
    const { server, source, key } = await servePackage(
      await buildPackage('greeter-port', 'greeter', { 'etc/default/greeter': 'PORT=7000\n' }),
    );
    const twin = {
      port: 7000,
      debs: dirname(deb),
      apt: { source, key: 'key.asc', packages: ['greeter-port=1'] },
    };
    writeFileSync(join(workFolder, 'key.asc'), key);
    writeFileSync(join(workFolder, 'lab.yaml'), JSON.stringify({ twin }));
    const files = edited(filesOf('heartbeat-nfs'), 'haresources', 'nfs-kernel-server', 'greeter');
    const script =
      '#!/bin/sh\n[ "$1" = status ] || exec systemctl "$1" greeter\nsystemctl -q is-active greeter && echo running\n';
    const { stallSeconds, checks } = await passes(
      'hard-halt',
      folderWith({ ...files, 'resource.d/greeter': script }),
    ).finally(() => server.close());
    expect(stallSeconds).to.be.greaterThan(10);
    expect(checks.map(({ name }) => name)).to.not.include('no-acknowledged-write-lost');
  });
});
