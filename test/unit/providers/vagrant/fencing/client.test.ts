import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'chai';
import type { ServerChannel } from 'ssh2';
import type { NetworkEvent } from '../../../../../lab/machines/fabric/network-event.ts';
import {
  isFencedOff,
  hasFenceServerIfNeeded,
  lastFencings,
  startFencing,
  stopFencing,
  watchFencing,
} from '../../../../../lab/providers/vagrant/fencing/client.ts';
import { fencingFiles } from '../../../../../lab/providers/vagrant/fencing/files.ts';
import { hostClock } from '../../../../../lab/util/time/lab-clock.ts';
import { waitFor } from '../../../../../lab/util/time/wait.ts';
import { startSshServer } from '../../../../fakes/ssh-server.ts';
import { withPrograms } from '../fake-programs.ts';

const until = (what: string, holds: () => boolean | Promise<boolean>) =>
  waitFor(what, async () => ((await holds()) ? { done: true, value: true } : { done: false, state: 'no' }), {
    timeoutMs: 30_000,
    everyMs: 20,
  });

/**
 * Starts the real program for nfs01, which has a login, and nfs02. `virsh` keeps the state of all machines in
 * one file.
 */
const withFencing = (
  work: (rig: {
    directory: string;
    logins: ServerChannel[];
    start: () => Promise<void>;
    cut: () => void;
  }) => Promise<void>,
) =>
  withPrograms(async ({ folder, script }) => {
    await script(
      'virsh',
      `case $4 in domstate) [ -e $here/off ] && echo "shut off" || echo running ;; destroy) touch $here/off ;; esac`,
    );
    const directory = join(folder, 'lab');
    await mkdir(fencingFiles(directory).folder, { recursive: true });
    const logins: ServerChannel[] = [];
    const server = await startSshServer((_command, channel) => logins.push(channel));
    const servers = [
      { node: 'nfs01', id: 'one', ssh: server.endpoint },
      { node: 'nfs02', id: 'two', ssh: { ...server.endpoint, hostKey: 'ssh-ed25519 other' } },
    ];
    const start = () => startFencing(directory, { provider: 'libvirt', machines: ['one', 'two'], servers });
    try {
      await start();
      await until('a login', () => logins.length === 1);
      await work({
        directory,
        logins,
        start,
        cut: () => {
          server.cut();
        },
      });
    } finally {
      await stopFencing(directory);
      await server.close();
    }
  });

describe('the fencing process for Vagrant', function () {
  this.timeout(60_000);

  it('reports the moment of a power cut, and ends with the machines', () =>
    withFencing(async ({ directory, logins, cut }) => {
      const seen: NetworkEvent[] = [];
      const watch = await watchFencing(directory, (networkEvent) => seen.push(networkEvent));
      const beforeMs = hostClock.nowMs();
      expect(await isFencedOff(directory, 'nfs02')).to.equal(false);
      const answer = new Promise<Buffer>((resolve) => logins[0]?.once('data', resolve));
      logins[0]?.write('a1 off nfs02\n');
      expect((await answer).toString()).to.equal('a1 ok off\n');
      await watch.stop();
      expect(seen.map((each) => 'outcome' in each && each.outcome)).to.deep.equal(['asked', 'done']);
      expect(seen[1]?.atMs).to.be.within(beforeMs, hostClock.nowMs());
      expect(await lastFencings(directory)).to.have.nested.property('[0].state', 'off');
      expect(await isFencedOff(directory, 'nfs02')).to.equal(true);
      cut();
      await until('its end', async () => !(await hasFenceServerIfNeeded(directory)));
    }));

  it('logs in again, runs only once, and can be ended and started', () =>
    withFencing(async ({ directory, logins, start, cut }) => {
      await start();
      cut();
      await until('the second login', () => logins.length === 2);
      await stopFencing(directory);
      expect([await hasFenceServerIfNeeded(directory), logins.length]).to.deep.equal([false, 2]);
      await start();
      await until('the third login', () => logins.length === 3);
    }));

  it('follows a server to its new SSH port', () =>
    withFencing(async ({ directory, logins }) => {
      const moved = await startSshServer((_command, channel) => logins.push(channel));
      try {
        const servers = [{ node: 'nfs01', id: 'one', ssh: moved.endpoint }];
        await startFencing(directory, { provider: 'libvirt', machines: ['one'], servers });
        await until('a login on the new port', () => logins.length === 2);
        expect(await hasFenceServerIfNeeded(directory)).to.equal(true);
      } finally {
        await stopFencing(directory);
        await moved.close();
      }
    }));

  it('ends when its folder is removed', () =>
    withFencing(async ({ directory, logins }) => {
      let isClosed = false;
      logins[0]?.resume().once('close', () => (isClosed = true));
      await rm(directory, { recursive: true, maxRetries: 3 });
      await until('the end of its login', () => isClosed);
      expect(logins).to.have.length(1);
    }));
});
