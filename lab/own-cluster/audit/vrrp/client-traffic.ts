// Finds masters that drop the packets for their own addresses, after vrrp_handle_accept_mode in vrrp.c.
import { listed } from '../../../util/text/counted.ts';
import { optionOf, placeText } from '../../source.ts';
import { finding, seriousIf, type AuditFinding } from '../finding.ts';
import { isKnownFrom } from './release.ts';
import { shareAddress, type Router } from './routers.ts';
import type { Server } from './servers.ts';

export function droppedTraffic(servers: readonly Server[]): AuditFinding[] {
  const accepting = servers.flatMap(({ routers }) => routers).filter(({ dropsTraffic }) => !dropsTraffic);
  return servers.flatMap((server) => {
    const dropping = server.routers.flatMap((router) =>
      router.dropsTraffic ? { router, cause: router.dropsTraffic } : [],
    );
    return [...Map.groupBy(dropping, ({ cause }) => placeText(cause.at)).values()].map((same) => {
      const { cause } = same[0];
      const routers = same.map(({ router }) => router);
      const addresses = listed(routers.flatMap((router) => router.addresses));
      const reservation = reservationOf(server, routers);
      const isEverywhere = !accepting.some((other) => routers.some((router) => shareAddress(router, other)));
      const when = isEverywhere ? '' : ` while ${server.name} is master`;
      return finding('drops-clients', seriousIf(reservation === undefined), cause.at, {
        message: `With ${cause.name}, keepalived adds a firewall rule that drops all packets to ${addresses}.`,
        consequence: `No client can connect${when}${reservation ?? ''}.`,
        remedy: `Remove ${cause.name}. If the address is only the gateway of other hosts, accept this line in lab.yaml.`,
        preventsStart: isEverywhere,
      });
    });
  });
}

/** Returns the end of a sentence, if the files leave open whether clients are affected. */
function reservationOf({ keepalived, release }: Server, routers: readonly Router[]): string | undefined {
  const chain = optionOf(keepalived.globals, 'vrrp_iptables')?.value.split(' ')[0];
  if (chain === '' && !isKnownFrom(release, '2.0.11'))
    return ', unless keepalived is older than 2.0.11, where vrrp_iptables without a chain switches the rule off';
  if (chain !== undefined && chain !== '' && chain !== 'INPUT')
    return `, unless your firewall never uses the chain ${chain}`;
  const hasService = ({ instance }: Router): boolean =>
    instance.resources.some(({ type }) => type !== 'IPaddr2');
  if (keepalived.virtualServers.length > 0 || routers.some(hasService)) return undefined;
  const isGateway =
    routers.some(({ instance }) => optionOf(instance.options, 'virtual_routes') !== undefined) ||
    keepalived.scripts.some(({ text }) => text.includes('conntrackd'));
  return isGateway ? ', unless the address is only a gateway; forwarded packets still pass' : undefined;
}
