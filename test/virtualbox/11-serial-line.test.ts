import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { virtualboxHypervisor } from '../../lab/providers/virtualbox/hypervisor.ts';
import { installedTools } from '../../lab/providers/virtualbox/tools.ts';
import { waitFor } from '../../lab/util/time/wait.ts';
import { makeMachine, placeOf } from './harness/machine.ts';

describe('the serial line between two machines of VirtualBox', () => {
  const tools = installedTools(process.env);
  const hypervisor = virtualboxHypervisor(tools);
  const place = placeOf(process.env, tools);
  const cable = join(place.folder, 'a cable,1');
  const ids = { server: '', client: '' };

  /**
   * Waits for a connection on the cable (state 03 in /proc/net/unix) other than `old`, and returns its inode.
   */
  const connection = (old?: string) =>
    waitFor(
      'a connection on the cable',
      () => {
        const sockets = readFileSync('/proc/net/unix', 'utf8').matchAll(/ 03 +([1-9]\d*) (\/.*)/g);
        const value = [...sockets].find(([, inode, path]) => path === cable && inode !== old)?.[1];
        return Promise.resolve(value === undefined ? { done: false, state: 'none' } : { done: true, value });
      },
      { timeoutMs: 30_000, everyMs: 50 },
    );

  before(async () => {
    for (const end of ['server', 'client'] as const) {
      ids[end] = (await makeMachine(place, end)).id;
      await tools.manage(['modifyvm', ids[end], '--uart2', '0x2F8', '3', '--uartmode2', end, cable]);
      await hypervisor.powerOn(ids[end]);
    }
  });
  after(async () => {
    for (const id of Object.values(ids)) {
      await hypervisor.powerOff(id);
      await tools.manage(['unregistervm', id, '--delete']);
    }
  });

  for (const [end, clientState] of [
    ['server', 'running'],
    ['client', 'running'],
    ['server', 'paused'],
  ] as const)
    it(`is connected again after a power cut of its ${end} end, with the client end ${clientState}`, async () => {
      const old = await connection();
      if (clientState === 'paused') await hypervisor.pause(ids.client);
      await hypervisor.powerOff(ids[end]);
      await hypervisor.powerOn(ids[end]);
      await connection(old);
      expect(await hypervisor.state(ids.client)).to.equal(clientState);
    });
});
