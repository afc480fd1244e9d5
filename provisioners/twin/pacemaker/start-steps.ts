import { dirname } from 'node:path/posix';
import { corosyncOf } from '../../../lab/own-cluster/nodes.ts';
import { valueOf } from '../../../lab/own-cluster/source.ts';
import type { PlanStep } from '../../../lab/stack/plans/plan.ts';
import { shellQuote } from '../../../lab/util/programs/shell-quote.ts';
import { run, wait } from '../../parts/guest/steps.ts';
import type { Layout } from '../layout/layout.ts';
import { nodesOf } from '../layout/systems.ts';
import { startUnit } from '../machines/boot-script.ts';

/** Not `crmadmin -D`: while there is no DC, that of Pacemaker 2.1.5 never ends, and takes a whole CPU. */
const hasDcCommand = "crm_mon -1 | grep 'Current DC: .* partition' || { sleep 3; false; }";

/**
 * Returns the steps that start Corosync and Pacemaker. In a rolling upgrade, the older servers were there first: one
 * of them is the DC, and the CIB has their schema. So a newer Pacemaker starts only after they have elected a DC.
 */
export function startSteps({ configuration, networks, nodes, systemGroups }: Layout): PlanStep[] {
  const hasQuorumDevice = networks.helpers.some(({ job }) => job === 'quorum');
  const units = hasQuorumDevice ? 'corosync-qdevice.service pacemaker.service' : 'pacemaker.service';
  const logFile = valueOf(corosyncOf(configuration)?.options, 'logging.logfile') ?? '/var/log/corosync/log';
  const makeLogFolder = `mkdir -p ${shellQuote(dirname(logFile))}`;
  const start = (servers: readonly string[]): PlanStep =>
    run(servers, 'Start Pacemaker, now and at every boot', [
      makeLogFolder,
      `systemctl enable ${units}`,
      startUnit(units),
    ]);
  const [older = nodes, ...newer] = systemGroups.map(nodesOf);
  if (newer.length === 0) return [start(older)];
  return [
    // Older servers that have quorum would try to fence a server that Corosync does not see.
    run(nodes, 'Start Corosync', [makeLogFolder, startUnit('corosync.service')]),
    start(older),
    wait(older.slice(0, 1), 'an older server to become the DC', hasDcCommand),
    start(newer.flat()),
  ];
}
