import type { KnownMachine } from '../../../lab/own-vagrant/machines/known-machines.ts';

export function machineOf(
  name: string,
  changes: Partial<KnownMachine> & { address?: string } = {},
): KnownMachine {
  const { address = '192.168.56.99', ...others } = changes;
  return {
    name,
    id: name,
    ssh: { host: '127.0.0.1', port: 1, user: 'vagrant', identityFile: 'none' },
    hostKey: '',
    hostName: name,
    bootId: 'first',
    nics: [
      { name: 'eth0', guestName: 'ens5', mac: '52:54:00:00:00:01', network: 'vagrant-libvirt' },
      { name: 'eth1', guestName: 'ens6', mac: '52:54:00:00:00:02', network: 'private' },
    ],
    addresses: [{ address: `${address}/24`, nic: 'ens6' }],
    mounts: [],
    syncedFolders: ['/vagrant'],
    ports: [22],
    programs: ['ip', 'journalctl', 'nft', 'systemctl', 'tc', 'perl'],
    hasWriteCache: true,
    ...others,
  };
}

/** Returns a line of /proc/self/mountinfo. */
export const mountLine = (point: string, type: string, source: string, options = 'rw'): string =>
  `30 1 0:40 / ${point} rw - ${type} ${source} ${options}`;
