import { guestProgram } from '../../util/programs/guest-program.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';

/**
 * Returns the command that lets root log in with the key of the lab. It runs as Vagrant's login user, before
 * anything is provisioned.
 */
export function guestSetupCommand(publicKey: string, { emulated }: { emulated: boolean }): string {
  const program = guestProgram(new URL('guest-setup.sh', import.meta.url));
  const words = ['sh', '-c', program, 'sh', publicKey, emulated ? 'emulated' : 'accelerated'];
  const command = words.map(shellQuote).join(' ');
  return `if [ "$(id -u)" = 0 ]; then ${command}; else sudo -n ${command}; fi`;
}

/** Returns a command that prints `<nic> <mac>` for each of these NICs that the guest has. */
export function macsCommand(nics: readonly string[]): string {
  return nics
    .map((nic) => {
      const file = shellQuote(`/sys/class/net/${nic}/address`);
      return `[ ! -r ${file} ] || echo ${shellQuote(nic)} "$(cat ${file})"`;
    })
    .join('\n');
}

export function parseMacs(text: string): Record<string, string> {
  const lines = [...text.matchAll(/^(eth\d) ([0-9a-f]{2}(?::[0-9a-f]{2}){5})$/gm)];
  return Object.fromEntries(lines.map(([, nic = '', mac = '']) => [nic, mac]));
}
