import { keepsNoData } from '../helpers.ts';
import { NoTwinError } from '../input.ts';
import { mountPointsOf, layoutFor, type Layout } from '../layout.ts';
import { clientsOf, type Client } from '../machines.ts';
import { iscsiClientSetup } from './iscsi-clients.ts';
import { nfsClientSetup } from './nfs-clients.ts';
import { recordClientSetup, standInClientSetup } from './record-server.ts';
import { connectionClientSetup, databaseClientSetup } from './request-clients.ts';
import { sambaClientSetup } from './samba.ts';
import type { ClientSetup } from './service.ts';

export interface TestedService {
  /** The twin's layout, with the address, resource group and protocol of this service. */
  layout: Layout;
  clientSetup: ClientSetup;
}

/** Returns each tested service with the setup of its clients. The first service has two clients, and each additional service has one. */
export function usedServices(layout: Layout): [TestedService, ...TestedService[]] {
  const clients = clientsOf(layout);
  const first = { layout, clientSetup: clientSetupOf(layout, clients.slice(0, 2)) };
  const further = layout.services.slice(1).flatMap((service, n) => {
    const view = layoutFor(layout, service);
    try {
      return { layout: view, clientSetup: clientSetupOf(view, clients.slice(n + 2, n + 3)) };
    } catch (error) {
      if (!(error instanceof NoTwinError)) throw error;
      layout.addCaveat(service.address.at, `${view.networks.service} is not tested: ${error.reason}.`);
      return [];
    }
  });
  return [first, ...further];
}

function clientSetupOf(layout: Layout, clients: Client[]): ClientSetup {
  const { protocol, resource } = layout.serviceType;
  if (protocol === 'nfs') return nfsClientSetup(layout, clients);
  if (protocol === 'iscsi') return iscsiClientSetup(layout, clients);
  if (resource !== undefined && (protocol === 'mariadb' || protocol === 'postgresql'))
    return databaseClientSetup(layout, clients, resource);
  const [folder] = mountPointsOf(layout);
  const canUpload = folder !== undefined && layout.options.port === undefined;
  if (protocol === 'connect' || (protocol === 'http' && !canUpload))
    return connectionClientSetup(layout, clients, protocol === 'http');
  if (protocol === 'records' && keepsNoData(layout.configuration)) return standInClientSetup(layout, clients);
  if (folder === undefined)
    throw new NoTwinError(
      layout.address.at,
      `no file system moves with the address; the resources that do are: ${layout.group.map(({ type }) => type).join(', ')}`,
      'add the resource or script that mounts it; if the service needs no file system, add its script or unit, and set twin.port in lab.yaml',
    );
  return (protocol === 'smb' ? sambaClientSetup : recordClientSetup)(layout, clients, folder);
}
