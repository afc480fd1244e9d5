import { kindOf } from '../../../lab/own-cluster/resources.ts';
import type { Setting, Settings } from '../../../lab/stack.ts';
import { numberSetting } from '../../../lab/stack/settings.ts';
import { wholeSeconds } from '../../../lab/stack/setting-values.ts';
import { file, run } from '../../parts/guest/steps.ts';
import { clientsWithTimeout, webClients } from '../../parts/web/web-clients.ts';
import { mountPointsOf, type Layout } from '../layout/layout.ts';
import type { Client } from '../basics/client.ts';
import { clientsCanUse, recordsFolder, recordsIn, type ClientSetup } from './service.ts';
import { posix } from 'node:path';
import type { PlanStep } from '../../../lab/stack/plans/plan.ts';
import { guestProgram } from '../../../lab/util/programs/guest-program.ts';
import { testDaemonUnit } from '../machines/own-scripts.ts';
import { firstMountPoint } from './mount-point.ts';
import { always } from '../basics/occasions.ts';

const timeout = 'client.timeout';

export const timeoutSetting: Setting = {
  name: timeout,
  description: 'How long a client waits for an answer.',
  ...wholeSeconds({ current: 2 }, { min: 2, max: 600 }),
};

function workloadTiming(settings: Settings): { directory: string; intervalMs: number; timeoutMs: number } {
  return {
    directory: '',
    intervalMs: numberSetting(settings, 'probe.intervalMs'),
    timeoutMs: 1000 * numberSetting(settings, timeout),
  };
}

export function connectionClientSetup(
  { networks: { service: address }, options, mainFile, addCaveat }: Layout,
  clients: Client[],
  http: boolean,
): ClientSetup {
  const { port = 80 } = options;
  addCaveat(
    mainFile,
    `The clients ${http ? "request / from Debian's default site on" : 'connect to'} port ${port}. They write nothing, so data loss cannot be detected.`,
  );
  return {
    settings: [timeoutSetting],
    title: http ? 'HTTP' : `TCP port ${port}`,
    port,
    clients,
    model: (settings) => ({
      ...clientsWithTimeout(settings, timeout),
      workload: { kind: 'connect', http, address, port, ...workloadTiming(settings) },
      health: clientsCanUse(() => `socat -u /dev/null TCP:${address}:${port},connect-timeout=10`),
    }),
  };
}

/** Clients upload through a web server if it has a file system. Otherwise they only request a page. */
export function webClientSetup(layout: Layout, clients: Client[]): ClientSetup {
  const canUpload = mountPointsOf(layout).length > 0 && layout.options.port === undefined;
  return canUpload ? recordClientSetup(layout, clients) : connectionClientSetup(layout, clients, true);
}

const firstPort = 7070;
const program = '/usr/local/lib/lab/record-server.pl';

/**
 * Clients upload their writes (records) to lab's test server, which stores them on the service's disk. The
 * test server either replaces an unknown service or runs behind the user's web server.
 */
export function recordClientSetup(layout: Layout, clients: Client[]): ClientSetup {
  const { serviceType, networks, address, addCaveat } = layout;
  const { protocol, resource, number } = serviceType;
  const port = firstPort + number;
  const uploads = `/lab${number}`;
  const folder = posix.join(firstMountPoint(layout), recordsFolder);
  const isManaged = protocol === 'records' && resource !== undefined;
  addCaveat(
    (resource ?? address).at,
    protocol === 'http'
      ? `The web server passes the clients' uploads to lab's test server, which stores them in ${folder}.`
      : `A small test server ${isManaged ? `takes the place of ${resource.id}` : 'runs on all servers'}, and stores the clients' records in ${folder}. Your service may take longer to start.`,
    ...(protocol === 'http'
      ? []
      : [{ what: "lab's test server", instead: resource?.id ?? 'your service', when: always }]),
  );
  const service = { addresses: [networks.service] as const, port: protocol === 'http' ? 80 : port, uploads };
  return {
    title: protocol === 'http' ? 'HTTP' : (resource?.id ?? 'records'),
    port: service.port,
    clients,
    settings: [timeoutSetting],
    preparation: {
      steps: [
        ...serverSteps(layout, port, folder),
        ...(protocol === 'http' ? proxySteps(layout, `${uploads}/`, `http://127.0.0.1:${port}/`) : []),
      ],
      initialData: [`mkdir -p ${folder}`],
    },
    model: (settings) => webClients(service, settings, timeoutSetting.name),
    records: recordsIn(folder),
  };
}

/**
 * Replaces a service that keeps no data with lab's own server. The clients only connect, and write nothing.
 */
export function standInClientSetup(layout: Layout, clients: Client[]): ClientSetup {
  const { resource } = layout.serviceType;
  layout.addCaveat(
    (resource ?? layout.address).at,
    `A small test server ${resource === undefined ? 'runs on all servers' : `takes the place of ${resource.id}`}. Your service may take longer to start.`,
    { what: "lab's test server", instead: resource?.id ?? 'your service', when: always },
  );
  return {
    ...connectionClientSetup({ ...layout, options: { port: firstPort } }, clients, false),
    preparation: { steps: serverSteps(layout, firstPort, '/nowhere'), initialData: [] },
  };
}

/**
 * Installs lab's record server. If it replaces a resource, the cluster starts it; otherwise it always runs.
 */
function serverSteps({ nodes, serviceType }: Layout, port: number, folder: string): PlanStep[] {
  const { protocol, resource, number } = serviceType;
  const isManaged = protocol === 'records' && resource !== undefined;
  const unit = `${testDaemonUnit(number)}.service`;
  return [
    file(nodes, program, guestProgram(new URL('record-server.pl', import.meta.url))),
    file(
      nodes,
      `/etc/systemd/system/${unit}`,
      `[Service]\nExecStart=/usr/bin/perl ${program} 0.0.0.0:${port} ${folder}\n${isManaged ? '' : 'Restart=always\n[Install]\nWantedBy=multi-user.target\n'}`,
    ),
    ...(isManaged ? [] : [run(nodes, 'Start it, now and at every boot', [`systemctl enable --now ${unit}`])]),
  ];
}

function proxySteps({ nodes, serviceType }: Layout, path: string, target: string): PlanStep[] {
  const { resource, number } = serviceType;
  if (resource !== undefined && kindOf(resource) === 'nginx')
    return [
      run(nodes, 'Let nginx pass uploads on', [
        `sed -i 's|^\\s*server_name _;|&\\n\\tlocation ${path} { proxy_pass ${target}; }|' /etc/nginx/sites-available/default`,
      ]),
      // Send nginx's errors to syslog, so that reports can quote them.
      file(nodes, '/etc/nginx/conf.d/lab-log.conf', 'error_log syslog:server=unix:/dev/log,nohostname;\n'),
    ];
  return [
    file(nodes, `/etc/apache2/conf-enabled/lab${number}.conf`, `ProxyPass ${path} ${target} retry=0\n`),
    run(nodes, 'Let Apache pass uploads on', ['a2enmod -q proxy proxy_http']),
  ];
}
