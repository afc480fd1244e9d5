import type { Bond, Node } from '../../../lab/machines/topology.ts';
import type { PlanStep } from '../../../lab/stack/plans/plan.ts';
import { file, run } from './steps.ts';

export interface BondOptions {
  /** The name of the mode in ip-link(8). */
  mode: string;
  /** The interval between link checks, and the delays before a link counts as up or down. */
  miimonMs: number;
  updelayMs: number;
  downdelayMs: number;
}

/**
 * Returns the interfaces(5) entry of a bond. It uses ip(8) instead of ifenslave. A NIC must be down to join a
 * bond. ifupdown sets the address and the broadcast address, as for a NIC.
 */
export function bondInterface(
  { name, slaves, address }: Bond,
  { mode, miimonMs, updelayMs, downdelayMs }: BondOptions,
): string {
  const times = `miimon ${miimonMs} updelay ${updelayMs} downdelay ${downdelayMs}`;
  return [
    `auto ${name}`,
    `iface ${name} inet static`,
    `  address ${address}`,
    `  pre-up ip link add ${name} type bond mode ${mode} ${times}`,
    ...slaves.flatMap((slave) => [
      `  pre-up ip link set dev ${slave} down`,
      `  pre-up ip link set dev ${slave} master ${name}`,
    ]),
    `  post-down ip link del ${name}`,
    '',
  ].join('\n');
}

export function bondSteps(nodes: readonly Node[], options: BondOptions): PlanStep[] {
  const bonds = nodes.flatMap(({ name, bonds: own = [] }) => own.map((bond) => ({ node: name, bond })));
  const bonded = [...new Set(bonds.map(({ node }) => node))];
  return [
    file(bonded, '/etc/modprobe.d/lab-bonding.conf', 'options bonding max_bonds=0\n', {
      why: 'Otherwise the driver creates its own bond0 when it is loaded.',
    }),
    ...bonds.map(({ node, bond }) =>
      file([node], `/etc/network/interfaces.d/${bond.name}`, bondInterface(bond, options)),
    ),
    run(bonded, 'Join the NICs, now and at every boot', [
      "grep -qs '^source.*/etc/network/interfaces.d' /etc/network/interfaces || echo 'source /etc/network/interfaces.d/*' >> /etc/network/interfaces",
      ...[...new Set(bonds.map(({ bond }) => bond.name))].map(
        (name) => `[ -e /sys/class/net/${name} ] || ifup ${name}`,
      ),
    ]),
  ];
}

/** The modes that work without link aggregation in the switch, with their names in /proc/net/bonding. */
const modeTitles: Readonly<Record<string, string>> = {
  'balance-rr': 'load balancing (round-robin)',
  'active-backup': 'fault-tolerance (active-backup)',
};
export const bondModes = Object.keys(modeTitles);

/**
 * Returns the problems that the text of /proc/net/bonding/<name> shows; none if the bond is up in the right
 * mode with all its slaves.
 */
export function bondProblems(text: string, bond: Pick<Bond, 'name' | 'slaves'>, mode: string): string[] {
  const [head = '', ...slaves] = text.split(/^Slave Interface: /m);
  const foundMode = /^Bonding Mode: (.+)$/m.exec(head)?.[1];
  if (foundMode === undefined) return [`no ${bond.name}`];
  const isUp = (part: string): boolean => /^MII Status: up$/m.test(part);
  const slavesUp = slaves.filter(isUp).map((part) => part.split('\n')[0]);
  const slavesDown = bond.slaves.filter((name) => !slavesUp.includes(name));
  return [
    ...(foundMode === modeTitles[mode] ? [] : [`mode ${foundMode}`]),
    ...(isUp(head) ? [] : [`${bond.name} is down`]),
    ...slavesDown.map((name) => `${name} is not up in ${bond.name}`),
  ];
}
