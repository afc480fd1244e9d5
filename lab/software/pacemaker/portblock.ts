import { guestCommands } from '../../util/programs/guest-program.ts';

export interface PortblockLayout {
  /** The service address. */
  service: string;
  connectionsDirectory: string;
}

/** The name of lab's corrected copy of the portblock agent. */
export const portblockAgent = 'ocf:lab:portblock';

/**
 * The script of sed that lets the agent find its rule. In resource-agents 4.12, it looks for `DROP tcp`, but
 * iptables 1.8.9 prints `DROP 6` (ClusterLabs/resource-agents, pull request 1924). Newer agents stay as they are.
 */
export const portblockEdit = 's/\\^DROP${w}${1}/^DROP${w}[a-z0-9]*/';

/** The lines of the command that makes `portblockAgent` from the packaged agent, tries it, and installs it. */
export const portblockCopyCommands: readonly string[] = [
  "unshare --net sh <<'END'",
  ...guestCommands(new URL('install-portblock.sh', import.meta.url), { ruleEdit: portblockEdit }),
  'END',
];

export const whyPortblockCopy =
  'Depending on its version, the packaged portblock leaves the port closed after a failover. ' +
  'This command makes a corrected copy, which upgrades do not change, and tries it in a network namespace of its own. ' +
  'If it fails, do not continue. Repeat it on every server that you add or reinstall.';

/**
 * Returns the parameters of the first and the last member of a group. They keep the NFS port blocked while
 * the other members start and stop, and then reset the TCP connections that the previous server has listed in
 * `connectionsDirectory`. They are only safe with `portblockAgent`.
 */
export function portblockParams({
  service,
  connectionsDirectory,
}: PortblockLayout): Record<'block' | 'unblock', Record<string, string>> {
  const port = { protocol: 'tcp', portno: '2049', ip: service };
  return {
    block: { ...port, action: 'block' },
    unblock: {
      ...port,
      action: 'unblock',
      tickle_dir: connectionsDirectory,
      reset_local_on_unblock_stop: 'true',
    },
  };
}
