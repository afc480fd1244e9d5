import { keepsNoData } from '../helpers.ts';
import { NoTwinError } from '../input.ts';
import { foldersOf, layoutFor, type Layout } from '../layout.ts';
import { clientsOf, type Client } from '../machines.ts';
import { iscsiUsage } from './iscsi-clients.ts';
import { nfsUsage } from './nfs-clients.ts';
import { recordClientSetup, standInClientSetup } from './record-server.ts';
import { connectionUsage, databaseUsage } from './request-clients.ts';
import { sambaUsage } from './samba.ts';
import type { ClientSetup } from './service.ts';

export interface UsedService {
  /** The layout as seen from this service: its address, its group and its offer. */
  layout: Layout;
  usage: ClientSetup;
}

/** Returns what the clients do with each service. The first service has two clients, and each additional service has one. */
export function usedServices(layout: Layout): [UsedService, ...UsedService[]] {
  const clients = clientsOf(layout);
  const first = { layout, usage: usageOf(layout, clients.slice(0, 2)) };
  const further = layout.services.slice(1).flatMap((service, n) => {
    const own = layoutFor(layout, service);
    try {
      return { layout: own, usage: usageOf(own, clients.slice(n + 2, n + 3)) };
    } catch (error) {
      if (!(error instanceof NoTwinError)) throw error;
      layout.standIn(service.address.at, `No client uses ${own.networks.service}: ${error.reason}.`);
      return [];
    }
  });
  return [first, ...further];
}

function usageOf(layout: Layout, clients: Client[]): ClientSetup {
  const { use, resource } = layout.offer;
  if (use === 'nfs') return nfsUsage(layout, clients);
  if (use === 'iscsi') return iscsiUsage(layout, clients);
  if (resource !== undefined && (use === 'mariadb' || use === 'postgresql'))
    return databaseUsage(layout, clients, resource);
  const [folder] = foldersOf(layout);
  if (use === 'connect' || (use === 'http' && (folder === undefined || layout.options.port !== undefined)))
    return connectionUsage(layout, clients, use === 'http');
  if (use === 'records' && keepsNoData(layout.configuration)) return standInClientSetup(layout, clients);
  if (folder === undefined)
    throw new NoTwinError(
      layout.address.at,
      `no file system moves with the address; found ${layout.group.map(({ type }) => type).join(', ')}`,
      'add the resource that mounts it; for a service without one, add its script or unit, and set twin.port in lab.yaml',
    );
  return (use === 'smb' ? sambaUsage : recordClientSetup)(layout, clients, folder);
}
