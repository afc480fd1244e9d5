import type { PlanStep } from '../../../lab/stack/plans/plan.ts';
import { clients, first } from '../cluster/machines.ts';
import { checkEdit, packagedVersionHint } from '../guest/check-edit.ts';
import { run, wait } from '../guest/steps.ts';

const agents = '/usr/lib/ocf/resource.d';

interface PortblockLayout {
  /** The service address. */
  service: string;
  connectionsDirectory: string;
}

/** The name of lab's corrected copy of the portblock agent. */
export const portblockAgent = 'ocf:lab:portblock';

/** The script of sed that corrects the agent. It changes nothing in a newer one. */
export const portblockEdit = 's/\\^DROP${w}${1}/^DROP${w}[a-z0-9]*/';

export const portblockCopyCommands: readonly string[] = [
  `mkdir -p ${agents}/lab`,
  `sed '${portblockEdit}' ${agents}/heartbeat/portblock > ${agents}/lab/portblock`,
  `chmod 755 ${agents}/lab/portblock`,
];

/**
 * Copies the agent `portblock` with a correction. The agent in resource-agents 4.12 looks for its rule as
 * `DROP tcp`, but iptables 1.8.9 prints `DROP 6`. So it never finds the rule, and never removes it
 * (ClusterLabs/resource-agents, pull request 1924).
 */
export function portblockStep(servers: readonly string[], hint = packagedVersionHint): PlanStep {
  // The agent of Debian 13 needs no change, because its `prot` already matches both forms.
  const workingPatterns = ['^DROP${w}[a-z0-9]*', '^DROP${w}${prot}'];
  return run(
    servers,
    'Install a corrected copy of the agent portblock',
    [...portblockCopyCommands, checkEdit(`${agents}/lab/portblock`, workingPatterns, hint)],
    {
      why: 'The packaged agent does not recognise the rules of iptables 1.8.9, and would leave the port closed.',
    },
  );
}

/**
 * Returns the parameters of the first and the last member of a group. They keep the NFS port blocked while
 * the other members start and stop, and then reset the TCP connections that the previous server has listed in
 * `connectionsDirectory`.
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

/**
 * Waits until portblock's monitor action has saved the clients' connections. An earlier failover could not
 * reset them.
 */
export function connectionsListedStep({ service, connectionsDirectory }: PortblockLayout): PlanStep {
  const list = `${connectionsDirectory}/${service}`;
  return wait(
    [first],
    'portblock to list the connections of the clients',
    `cat ${list} && [ "$(wc -l < ${list})" -ge ${clients.length} ]`,
    { forMeasuring: true },
  );
}
