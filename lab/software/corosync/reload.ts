// How a running Corosync takes over new timers.
import type { Settings } from '../../stack.ts';
import { numberSetting } from '../../stack/settings.ts';
import { consensusPerToken, pingsOf, type MembershipOptions } from './timers.ts';

/**
 * Makes all nodes read corosync.conf again. Corosync 3.1 calculates knet's pings before it reads the new token
 * (exec/cfg.c; corrected in 3.2), so only a second reload leaves them as a fresh start would.
 */
export const reloadCommand = 'corosync-cfgtool -R && corosync-cfgtool -R';

export const whyTwoReloads =
  "Corosync before 3.2 adapts knet's pings to the token only at the second reload.";

/** Returns a command that prints the running timers of a node, and fails unless a fresh start would give the same. */
export function checkCommand(
  settings: Settings,
  { furtherTokenMs = 0, links = [{}] }: MembershipOptions,
): string {
  const tokenMs = numberSetting(settings, 'token') + furtherTokenMs;
  // Corosync rounds the default down.
  const consensusMs = settings['consensus'] ?? Math.floor(Math.fround(consensusPerToken * tokenMs));
  const pings = links.map((link) => pingsOf(tokenMs, link));
  const values = [
    `token=${tokenMs}`,
    `consensus=${String(consensusMs)}`,
    ...pings.flatMap(({ intervalMs, timeoutMs }) => [`interval=${intervalMs}`, `timeout=${timeoutMs}`]),
  ];
  const names = '(token|consensus|interface.[0-9].knet_ping_(interval|timeout))';
  const expected = [...new Set(values)].map((each) => each.replace('=', ' .* ')).join('|');
  const program = `/^runtime.config.totem.${names} / { n++; if ($0 !~ /(${expected})$/) { print "WRONG: " $0; bad = 1 } else print } END { exit bad || n < 2 }`;
  return `corosync-cmapctl | awk '${program}'`;
}
