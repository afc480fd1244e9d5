import type { Settings, Stack } from '../lab/stack.ts';
import { phase } from '../lab/stack/phase-marker.ts';
import { article } from './heartbeat-etch-apache/article.ts';
import { currentPlan } from './heartbeat-etch-apache/current.ts';
import { layout, serviceAddresses, topology, web } from './heartbeat-etch-apache/layout.ts';
import { periodPlan } from './heartbeat-etch-apache/period.ts';
import { settings, validate } from './heartbeat-etch-apache/settings.ts';
import type { ClusterModel, HealthCheck } from './model/cluster-model.ts';
import { addressPart, mountPart, partCheckedBy } from './model/parts.ts';
import { replicaFileReader } from './model/replicas.ts';
import { stackOf } from './model/stack-of.ts';
import { commonService, volumeOf } from './parts/cluster/machines.ts';
import { checkThat } from './parts/guest/conditions.ts';
import { followLogs } from './parts/guest/logging.ts';
import { parseMailLine } from './parts/guest/mail.ts';
import { storagePhases } from './parts/heartbeat/haresources-takeover.ts';
import { hasSerialLine, heartbeatLinks } from './parts/heartbeat/heartbeat-media.ts';
import { heartbeat } from './parts/heartbeat/manager.ts';
import { safeSettings } from './parts/heartbeat/safeguards.ts';
import { withPeriodEdition } from './parts/period-edition.ts';
import { webClients } from './parts/web/web-clients.ts';
import { stackTitles } from './parts/stack-titles.ts';

/**
 * Apache on DRBD, managed by heartbeat over a crossover cable: "Serveur Linux haute disponibilité" of 2007.
 */
export const heartbeatEtchApache: Stack = withPeriodEdition(
  stackOf({
    name: 'heartbeat-etch-apache',
    title: stackTitles['heartbeat-etch-apache'],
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
  // The article has two versions of ha.cf: one uses a crossover cable, and the other the LAN (`cluster`) plus
  // a serial line.
  const [network, nic] = hasSerialLine(values) ? ['cluster', layout.nic] : ['crossover', layout.crossoverNic];
  return {
    manager: heartbeat(values, {
      networks: [network],
      links: heartbeatLinks(nic, values),
      log: layout.haLog,
      baud: layout.baud,
    }),
    volumes: [volumeOf(layout, 'crossover', values)],
    services: [
      {
        ...commonService,
        title: 'Apache',
        addresses: serviceAddresses,
        tcpPort: layout.port,
        path: '/',
        mustRunOnPreferred: values['autoFailback'] === true,
        mountPoint: layout.mountPoint,
        parts: [
          ...serviceAddresses.map(addressPart),
          mountPart(layout.mountPoint, layout.device),
          partCheckedBy('apache', '/etc/ha.d/resource.d/apache2 status', /^running$/, [
            'Apache runs',
            'Apache does not run',
          ]),
        ],
        packages: ['apache2'],
        daemons: [{ process: 'apache2', service: 'apache2' }],
        starts: (on) => [
          phase('address', { on }),
          ...storagePhases(on, { nextResource: 'apache2' }),
          phase('serve', { on }),
        ],
        clients: webClients(web, values),
        readRecordsOnServers: replicaFileReader(layout, (path) => `${layout.documentRoot}${path}`),
      },
    ],
    health: async (lab, options) => (options.thorough ? await alertArrived(lab, options) : []),
    monitors: [followLogs(layout.mailHost, [layout.mailLog], parseMailLine)],
    packages: ['opensmtpd', 'e2fsprogs'],
    files: [layout.mailLog, layout.mailbox, '/var/log/apache2/error.log'],
  };
}

/**
 * Checks that the last takeover alert names the active server. Ignores the mails that heartbeat sends when it
 * stops.
 */
const alertArrived: HealthCheck = async (lab, { active: [server = 'no server'], signal }) => {
  const { mailHost, mailUser, mailbox } = layout;
  const to = `${mailUser}@${mailHost}`;
  const alert = `an alert about a takeover by ${server}`;
  const command = `[ ! -r ${mailbox} ] || grep -a '^Subject: .* Takeover in progress at ' ${mailbox} | tail -n 1`;
  const arrived = await checkThat(`${to} received ${alert}`, `${to} did not receive ${alert}`, async () => {
    const last = (await lab.machine(mailHost).exec(command, { timeoutMs: 30_000, signal })).stdout.trim();
    return last.endsWith(` on ${server}`)
      ? []
      : [`${server} is active, but the last alert is ${last === '' ? 'missing' : JSON.stringify(last)}`];
  });
  return [arrived];
};
