import { dirname } from 'node:path/posix';
import type { PlanStep } from '../../../lab/stack/plans/plan.ts';
import { run } from '../../parts/guest/steps.ts';

/** Stores the address at which the provider reaches the machine. */
const addressFile = '/usr/local/lib/lab/address';
/** Marks that address as a DHCP lease. */
const leaseFile = '/usr/local/lib/lab/address-is-leased';

/** Matches the names that the cards have while they are renamed. The management card keeps `lab0`. */
export const reservedCardName = /^lab\d$/;

/** Takes the cards away from the system's own network configuration. */
export function releaseCardsStep(nodes: readonly string[]): PlanStep {
  return run(nodes, 'Let a boot script configure the interfaces', [
    `mkdir -p ${dirname(addressFile)}`,
    `ip -4 -o address show eth0 | sed -n '1s,.* inet \\([0-9.]*\\).*,\\1,p' >${addressFile}`,
    `if pkill -x dhclient; then touch ${leaseFile}; fi`,
    "printf 'auto lo\\niface lo inet loopback\\n' >/etc/network/interfaces",
    ': >/etc/resolv.conf',
  ]);
}

/**
 * Returns commands that rename the cards. This takes two steps, because a new name may be the old name of
 * another card.
 */
export function renameCardCommands(nics: readonly string[]): string[] {
  return [
    `for n in $(seq 0 ${nics.length}); do`,
    '  for _ in $(seq 300); do [ -e "/sys/class/net/eth$n" ] && break; sleep 0.1; done',
    '  ip address flush dev "eth$n"; ip link set "eth$n" down; ip link set "eth$n" name "lab$n"',
    'done',
    ...(nics.some(mayBeAlternativeName) ? removeAlternativeNames : []),
    ...nics.map((nic, n) => `ip link set lab${n + 1} name ${nic}`),
    `read -r own <${addressFile}`,
    'ip address add "$own/32" dev lab0; ip link set lab0 up',
    'ip route add default dev lab0 table 99; ip rule add from "$own" table 99',
    // Vagrant finds a libvirt machine by its DHCP lease. dhclient keeps renewing the lease, but does not
    // configure the card.
    `[ ! -e ${leaseFile} ] || dhclient -nw -sf /bin/true lab0`,
  ];
}

/**
 * udev gives each Ethernet card alternative names, such as enp0s3 and ens3, which all begin with `en`
 * (systemd.net-naming-scheme(7)). Linux refuses to give a card a name that any card has as an alternative.
 */
function mayBeAlternativeName(nic: string): boolean {
  return nic.startsWith('en');
}

const removeAlternativeNames = [
  // This file replaces 99-default.link, with which udev would add the names again after each renaming.
  'mkdir -p /run/systemd/network',
  "printf '[Match]\\nOriginalName=*\\n' >/run/systemd/network/98-lab.link",
  'udevadm control --reload; udevadm settle',
  'for card in /sys/class/net/lab*; do',
  '  for name in $(ip link show "${card##*/}" | sed -n "s/^ *altname //p"); do',
  '    ip link property del dev "${card##*/}" altname "$name"',
  '  done',
  'done',
];
