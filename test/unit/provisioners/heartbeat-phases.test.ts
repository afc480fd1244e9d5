import { expect } from 'chai';
import { stackNamed } from '../../../lab/cli/registry/stacks.ts';
import { resolveSettings } from '../../../lab/stack/settings.ts';

/** Events of a failover to nfs02 in the order in which they happen, and the phase that each one ends. */
const failovers: Record<string, [event: string, ends?: string][]> = {
  'heartbeat-sarge': [
    ['peer-late nfs01'],
    ['peer-dead nfs01', 'detect'],
    ['takeover-begun nfs01'],
    ['resource-starting IPaddr'],
    ['resource-starting drbddisk', 'address'],
    ['promoted r0', 'promote'],
    ['resource-starting Filesystem'],
    ['mounted drbd0', 'mount'],
    ['resource-starting nfs-kernel-server'],
    ['serving', 'serve'],
  ],
  'heartbeat-etch-apache': [
    ['peer-dead nfs01', 'detect'],
    ['resource-starting IPaddr'],
    ['resource-starting IPaddr'],
    ['resource-starting drbddisk', 'address'],
    ['promoted repl', 'promote'],
    ['resource-starting Filesystem'],
    ['mounted drbd0', 'mount'],
    ['resource-starting apache2'],
    ['serving', 'serve'],
  ],
  'heartbeat-etch-iscsi': [
    ['peer-dead nfs01', 'detect'],
    ['resource-starting IPaddr'],
    ['resource-starting drbddisk', 'address'],
    ['promoted r0', 'promote'],
    ['resource-starting Filesystem'],
    ['mounted drbd0', 'mount'],
    ['resource-starting nfs-kernel-server'],
    ['serving nfs-kernel-server'],
    ['resource-starting iscsi-target', 'nfs'],
    ['serving iscsi-target', 'serve'],
  ],
  'heartbeat-lenny-vm': [
    ['peer-dead nfs01', 'detect'],
    ['resource-starting drbddisk'],
    ['promoted r0', 'promote'],
    ['resource-starting Filesystem'],
    ['mounted drbd0', 'mount'],
    ['resource-starting vm'],
    ['address-announced 192.168.33.20', 'address'],
    ['vm-started'],
    ['vm-journal-replayed'],
    ['vm-up', 'boot'],
    ['vm-checked', 'fsck'],
    ['vm-serving', 'serve'],
  ],
};

describe('the phases of a failover', () => {
  for (const [name, events] of Object.entries(failovers))
    for (const node of ['nfs02', 'nfs01'])
      it(`of ${name} ${node === 'nfs02' ? 'end in the order of haresources' : 'ignore the lost server'}`, () => {
        const stack = stackNamed(name);
        const takeover = { cause: 'node-lost', from: 'nfs01', to: 'nfs02', emulated: true } as const;
        const phases = stack.phases(takeover, resolveSettings(stack, {}));
        const ended = events.map(([event]) => {
          const [kind = '', subject] = event.split(' ');
          const about = subject === undefined ? {} : { subject };
          const [next] = phases;
          const seen = {
            atMs: 0,
            uncertaintyMs: 0,
            source: 'cluster',
            text: '',
            node,
            kind,
            ...about,
          } as const;
          if (next === undefined || phases.length === 1 || !next.matches(seen)) return undefined;
          return phases.shift()?.name;
        });
        expect(ended).to.deep.equal(events.map(([, ends]) => (node === 'nfs02' ? ends : undefined)));
        expect(phases.at(-1)?.name).to.equal('reconnect');
      });
});
