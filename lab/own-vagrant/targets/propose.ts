import { addressOf } from '../../machines/topology.ts';
import { isOnNetwork, parseMount } from '../../real-cluster/clients/mounts.ts';
import { urlKinds } from '../../real-cluster/kinds/url-kinds.ts';
import type { KnownMachine } from '../machines/known-machines.ts';

/** The services that lab recognises by their port. */
const urlsByPort = urlKinds.flatMap(({ proposals }) => Object.entries(proposals));

/** Returns targets for what lab sees in the machines: network mounts, databases and web servers. */
export function proposedTargets(machines: readonly KnownMachine[]): string[] {
  const folders = machines.flatMap(({ name, mounts, syncedFolders }) =>
    mounts
      .flatMap((line) => parseMount(line) ?? [])
      .filter((mount) => isOnNetwork(mount) && !syncedFolders.includes(mount.point))
      .map(({ point }) => `${name}:${point}`),
  );
  const urls = urlsByPort.flatMap(([port, urlsOf]) => {
    const servers = machines.filter(({ ports }) => ports.includes(Number(port)));
    if (servers.length === 0) return [];
    // Without another machine, this host is the client.
    const client = machines.find((each) => !servers.includes(each));
    return urlsOf(servers.map(privateAddressOf)).map((url) => (client ? `${client.name}:${url}` : url));
  });
  return [...folders, ...urls];
}

function privateAddressOf({ name, nics, addresses }: KnownMachine): string {
  const { guestName } = nics.find((nic) => nic.name !== 'eth0') ?? nics[0] ?? {};
  const found = addresses.find(({ nic }) => nic === guestName);
  return found === undefined ? name : addressOf(found.address);
}

/** Tells the user what to write into lab.yaml. */
export function proposalOf(machines: readonly KnownMachine[]): string {
  const targets = proposedTargets(machines);
  if (targets.length === 0)
    return 'lab sees no network mount, database or web server; write e.g. "targets: [\'app:tcp://192.168.56.10:5672\']" into lab.yaml, see docs/guides/own-vagrant.md';
  const lines = targets.map((target) => `    - ${JSON.stringify(target)}`);
  return ['write those that your applications use into lab.yaml:', '  targets:', ...lines].join('\n');
}
