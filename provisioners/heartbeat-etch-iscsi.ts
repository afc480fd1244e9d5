import type { Settings, Stack, Health } from '../lab/stack.ts';
import { phase } from '../lab/stack/phase-marker.ts';
import { flagSetting, textSetting } from '../lab/stack/settings.ts';
import { article } from './heartbeat-etch-iscsi/article.ts';
import { lunClients, storedInLuns } from './heartbeat-etch-iscsi/clients.ts';
import { currentPlan } from './heartbeat-etch-iscsi/current.ts';
import { layout, topology } from './heartbeat-etch-iscsi/layout.ts';
import { periodPlan } from './heartbeat-etch-iscsi/period.ts';
import { settings, validate, targetOf } from './heartbeat-etch-iscsi/settings.ts';
import { termsOf } from './model/budget.ts';
import type { ClusterModel, ServicePart, Reachable } from './model/cluster-model.ts';
import { addressPart, mountPart } from './model/parts.ts';
import { queryServers, serverNames } from './model/server-state.ts';
import { stackOf } from './model/stack-of.ts';
import { commonService, volumeOf } from './parts/cluster/machines.ts';
import { bondProblems } from './parts/guest/bonding.ts';
import { condition, conditionFromProblems } from './parts/guest/conditions.ts';
import { mysqlAddress, mysqlProblems, mysqlQuery } from './parts/guest/mysql.ts';
import { storagePhases } from './parts/heartbeat/haresources-takeover.ts';
import { heartbeatLinks } from './parts/heartbeat/heartbeat-media.ts';
import { heartbeat } from './parts/heartbeat/manager.ts';
import { safeSettings } from './parts/heartbeat/safeguards.ts';
import { iscsiPort } from './parts/iscsi/iscsi-initiator.ts';
import { showTarget, targetProblems } from './parts/iscsi/iscsi-target.ts';
import { nfsdPart } from './parts/nfs/service.ts';
import { withPeriodEdition } from './parts/period-edition.ts';
import { stackTitles } from './parts/stack-titles.ts';

/** The iSCSI target counts as a part of the service only if haresources lists it. */
const targetPart: ServicePart = {
  commands: { resources: 'cat /etc/ha.d/haresources', tgt: 'systemctl is-active tgt.service' },
  read: (output) => {
    const here = output('tgt') === 'active';
    const found = `iSCSI target ${here ? 'runs' : 'does not run'}`;
    return / iscsi-target\b/.test(output('resources')) ? { here, found } : undefined;
  },
};

/**
 * NFS and iSCSI on DRBD over LVM, moved by heartbeat: "Building up a High-Available Server-environment" of
 * 2007.
 */
export const heartbeatEtchIscsi: Stack = withPeriodEdition(
  stackOf({
    name: 'heartbeat-etch-iscsi',
    title: stackTitles['heartbeat-etch-iscsi'],
    settings,
    recommended: safeSettings,
    validate,
    topology,
    secretNames: ['authkeys'],
    plan: currentPlan,
    cluster,
  }),
  article,
  periodPlan,
);

function cluster(values: Settings): ClusterModel {
  const ha = flagSetting(values, 'iscsi.ha');
  const manager = heartbeat(values, {
    networks: ['cluster'],
    links: heartbeatLinks(layout.nic, values),
    log: layout.haLog,
    extraResourceCount: ha ? 1 : 0,
  });
  return {
    // With iscsi.ha=off, clients wait until the failed server returns, so heartbeat's timers cannot predict
    // the stall. `termsOf` keeps the timers in the stall budget, but hides them from the prediction.
    manager: ha ? manager : { ...manager, delays: (...args) => termsOf(manager.delays(...args)) },
    volumes: [volumeOf(layout, 'cluster', values)],
    services: [
      {
        ...commonService,
        title: 'iSCSI',
        tcpPort: iscsiPort,
        path: layout.iqn,
        mustRunOnPreferred: flagSetting(values, 'autoFailback'),
        mountPoint: layout.mountPoint,
        parts: [
          addressPart(layout.service),
          mountPart(layout.mountPoint, layout.device),
          nfsdPart,
          targetPart,
        ],
        packages: ['nfs-kernel-server', 'tgt', 'open-iscsi'],
        daemons: [{ process: 'tgtd', service: 'tgt' }],
        // The NFS server starts before the iSCSI target, so its start adds to the clients' wait.
        starts: (on) => [
          phase('address', { on }),
          ...storagePhases(on, { nextResource: 'nfs-kernel-server' }),
          ...(ha
            ? [phase('nfs', { on }), phase('serve', { on, ends: [['serving', 'iscsi-target']] })]
            : [phase('serve', { on })]),
        ],
        clients: lunClients(values),
        readRecordsOnServers: storedInLuns(ha),
      },
    ],
    health: (lab, { signal }) => serverHealth(lab, values, signal),
    packages: ['lvm2', 'mariadb-server', 'e2fsprogs'],
    files: ['/etc/tgt/conf.d/lab.conf', '/etc/network/interfaces.d/bond0', '/etc/iscsi/iscsid.conf'],
  };
}

/** Checks the bond and MySQL on each server, and that exactly one server serves the iSCSI target. */
async function serverHealth(lab: Reachable, values: Settings, signal?: AbortSignal): Promise<Health> {
  const commands = { bond: `cat /proc/net/bonding/${layout.nic}`, target: showTarget, mysql: mysqlQuery };
  const answers = await queryServers(lab, serverNames(lab), () => [{ commands }], signal);
  const isolation = textSetting(values, 'mysql.isolation');
  const conditions = answers.flatMap((answer): Health => {
    const { server } = answer;
    if ('error' in answer)
      return [
        conditionFromProblems(
          `${server} reports on its bond, target and MySQL`,
          `${server} does not respond`,
          [answer.error],
        ),
      ];
    return [
      ...(lab.topology.nodes.find(({ name }) => name === server)?.bonds ?? []).map((bond) =>
        conditionFromProblems(
          `${server}: ${bond.name} is up with ${bond.slaves.join(', ')}`,
          `${bond.name} of ${server} is degraded`,
          bondProblems(answer.output('bond'), bond, textSetting(values, 'bond.mode')),
        ),
      ),
      conditionFromProblems(
        `${server}: MySQL runs with ${isolation}, reachable at ${mysqlAddress} only`,
        `MySQL on ${server} does not run as configured`,
        mysqlProblems(answer.output('mysql'), isolation),
      ),
    ];
  });
  const targets = answers.map((answer) => ({
    server: answer.server,
    problems: 'error' in answer ? ['no answer'] : targetProblems(answer.output('target'), targetOf(values)),
  }));
  const serving = targets.filter(({ problems }) => problems.length === 0).map(({ server }) => server);
  const luns = layout.lunNames.join(', ');
  const found =
    serving.join(' and ') ||
    targets.map(({ server, problems }) => `${server}: ${problems.join(', ')}`).join('; ');
  const isRight =
    serving.length === 1 && (flagSetting(values, 'iscsi.ha') || serving[0] === layout.preferred);
  const problem =
    serving.length === 0
      ? `no server serves ${luns}: ${found}`
      : `unexpectedly, ${luns} are served by ${found}`;
  return [...conditions, condition(`one server serves ${luns}`, found, !isRight && problem)];
}
