import type { Fault, FaultTimeLimits } from '../fault.ts';
import { guestFault } from './parts/guest-fault.ts';

/** How many times the counters are read before the port counts as idle. */
const polls = 5;

/**
 * Drops TCP packets with this source or destination port, using a separate nftables table. Other traffic
 * passes.
 */
export function portCut(port: number, limits?: FaultTimeLimits): Fault {
  const table = `inet lab_port_cut_${port}`;
  const chain = (name: 'input' | 'output'): string =>
    [
      `  chain ${name} {`,
      `    type filter hook ${name} priority -10; policy accept;`,
      `    tcp dport ${port} counter drop`,
      `    tcp sport ${port} counter drop`,
      '  }',
    ].join('\n');
  const dropped = (name: 'input' | 'output'): string =>
    `nft list chain ${table} ${name} 2>/dev/null | awk '/counter/ { for (i = 1; i < NF; i++) if ($i == "packets") n += $(i + 1) } END { printf "%d ", n }'`;
  return guestFault(
    {
      name: 'port-cut',
      programs: ['nft'],
      title: `cut of TCP port ${port}`,
      effects: { blocksClients: true, silences: true },
      id: `port-cut-${port}`,
      inject: `nft -f - <<'RULES'\ntable ${table} {\n${chain('input')}\n${chain('output')}\n}\nRULES`,
      heal: `nft delete table ${table} 2>/dev/null || :`,
      proven: {
        until: `the rules for TCP port ${port} to be active`,
        // Wait briefly for dropped packets. Counts of 0 are accepted too, because the port may be idle.
        command: [
          `for i in $(seq ${polls}); do`,
          `  nft list table ${table} >/dev/null 2>&1 || exit 0`,
          `  set -- $(${dropped('input')}; ${dropped('output')})`,
          '  [ "$1" -gt 0 ] && [ "$2" -gt 0 ] && break',
          '  sleep 0.3',
          'done; echo "$1 $2"',
        ].join('\n'),
        accepts: (output) => /^\d+ \d+$/.test(output),
      },
      proof: (output) => {
        const [incoming = '', outgoing = ''] = output.split(' ');
        if (incoming === '0' && outgoing === '0')
          return `no packet of TCP port ${port} was dropped yet; the rules are active`;
        return `nftables dropped ${incoming} incoming and ${outgoing} outgoing packets of TCP port ${port}`;
      },
      healed: {
        until: `the rules for TCP port ${port} to be gone`,
        command: `nft list table ${table} >/dev/null 2>&1 && echo active || echo gone`,
        accepts: (output) => output === 'gone',
      },
    },
    limits,
  );
}
