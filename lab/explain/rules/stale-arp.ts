import type { Claim } from '../claim.ts';
import { after, before, between, longWaitMs, nextMs } from '../evidence/events.ts';
import { citeLines } from '../evidence/settings.ts';
import { during, type Stall } from '../evidence/stall.ts';
import { serverAt } from '../evidence/states.ts';
import { probesMs, unicastProbes } from '../../software/linux/timers.ts';

/** An ARP request is answered within milliseconds, and repeated after a second. */
const answeredWithinMs = 1000;

/** The client sends to the MAC address of a server that no longer has the service address. */
export function staleArp(stall: Stall): Claim[] {
  return [...unannouncedMove(stall), ...missedAnnouncement(stall)];
}

/**
 * If two servers have the address and one gives it up, the other announces nothing. A client learns of it by
 * its own ARP request.
 */
function unannouncedMove(stall: Stall): Claim[] {
  return between(stall, stall.startMs - longWaitMs, stall.endMs, { kind: 'address-removed' }).flatMap(
    (removal) => {
      const { node, subject, atMs } = removal;
      const announcer = { kind: 'address-announcer', subject } as const;
      const reply = after(stall, atMs, announcer);
      if (before(stall, atMs, announcer)?.node !== node || reply === undefined) return [];
      const hadAddress =
        reply.node !== node &&
        serverAt(stall, reply.node ?? '', atMs)?.addresses.includes(subject ?? '') === true;
      const hasKeptAddress =
        hadAddress &&
        nextMs(stall, atMs, { kind: 'address-removed', node: reply.node, subject }) > reply.atMs;
      const toMs = nextMs(stall, reply.atMs - answeredWithinMs, {
        kind: 'address-asked',
        node: stall.client,
      });
      if (!hasKeptAddress || reply.atMs - atMs < longWaitMs || toMs > stall.endMs) return [];
      const because = `the clients keep sending to the MAC address of ${node}`;
      const setting = 'the ARP cache of the client: the new MAC address was not announced';
      return {
        fromMs: atMs,
        toMs: Math.max(toMs, reply.atMs),
        strength: 'seen',
        phase: 'arp',
        server: node,
        because,
        setting,
        remedy: stall.manager.remedies.missedAnnouncement,
      };
    },
  );
}

function missedAnnouncement(stall: Stall): Claim[] {
  const { client } = stall;
  return during(stall, { kind: 'address-added' }).flatMap(({ node = '', subject, atMs }) => {
    const toMs = nextMs(stall, atMs, { source: ['fabric', 'capture'], node, subject: client });
    const requests = between(stall, toMs - probesMs, toMs, { kind: 'address-asked', node: client, subject });
    const goneMs = nextMs(stall, atMs, { kind: 'address-removed', node, subject });
    if (requests.length < unicastProbes || toMs - atMs < longWaitMs || toMs > Math.min(goneMs, stall.endMs))
      return [];
    const because = `${client} misses the announcement of ${node}, and keeps sending to the old MAC address`;
    const remedy = stall.manager.remedies.missedAnnouncement;
    const setting = citeLines(stall, 'garp_master_refresh', node);
    return { fromMs: atMs, toMs, strength: 'seen', phase: 'arp', server: node, because, setting, remedy };
  });
}
