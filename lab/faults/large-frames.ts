import type { Fault, FaultTimeLimits } from '../fault.ts';
import { guestFault } from './parts/guest-fault.ts';

/**
 * Large packets from a network are dropped silently, as by a switch whose MTU is too small. Pings and
 * heartbeats pass.
 * @param cidr the addresses of that network
 */
export function largeFrames(cidr: string, maxBytes: number, limits?: FaultTimeLimits): Fault {
  const id = `large-frames-${cidr.replace('/', '-')}`;
  const table = `ip lab_${id.replaceAll(/\W/g, '_')}`;
  const rule = `iif != lo ip saddr ${cidr} meta length > ${maxBytes} counter drop`;
  const dropped = `nft list table ${table} 2>/dev/null | grep -o 'packets [0-9]*'`;
  return guestFault(
    {
      name: 'large-frames',
      programs: ['nft'],
      title: `loss of frames above ${maxBytes} bytes from ${cidr}`,
      id,
      inject: `nft 'table ${table} { chain arriving { type filter hook prerouting priority -400; ${rule}; }; }'`,
      heal: `nft delete table ${table} 2>/dev/null || :`,
      proven: {
        until: 'the rule for large frames to be active',
        // Wait up to 1.5 s for a dropped packet. A count of 0 is accepted too, because there may be no large
        // frames.
        command: `for _ in 1 2 3 4 5; do seen=$(${dropped}); [ "$seen" = 'packets 0' ] || break; sleep 0.3; done; echo "$seen"`,
        accepts: (output) => output.startsWith('packets '),
      },
      proof: (output) =>
        output === 'packets 0'
          ? 'no large frame was dropped yet; the rule is active'
          : `nftables dropped ${output.slice('packets '.length)} large frames`,
      healed: {
        until: 'the rule for large frames to be gone',
        command: dropped,
        accepts: (output) => output === '',
      },
    },
    limits,
  );
}
