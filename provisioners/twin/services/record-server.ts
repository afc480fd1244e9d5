import { posix } from 'node:path';
import { kindOf } from '../../../lab/own-cluster/resources.ts';
import type { PlanStep } from '../../../lab/stack/plans/plan.ts';
import { guestProgram } from '../../../lab/util/guest-program.ts';
import { file, run } from '../../parts/guest/steps.ts';
import { webClients } from '../../parts/web/web-clients.ts';
import type { Layout } from '../layout.ts';
import type { Client } from '../machines.ts';
import { recordUnit } from '../own-scripts.ts';
import { connectionClientSetup, timeoutSetting } from './request-clients.ts';
import { recordsFolder, recordsIn, type ClientSetup } from './service.ts';

const firstPort = 7070;
const program = '/usr/local/lib/lab/record-server.pl';

/**
 * Clients upload their writes (records) to lab's test server, which stores them below `mountPoint`. The test server either
 * replaces an unknown service or runs behind the user's web server.
 */
export function recordClientSetup(layout: Layout, clients: Client[], mountPoint: string): ClientSetup {
  const { serviceType, networks, address, addCaveat } = layout;
  const { protocol, resource, number } = serviceType;
  const [port, uploads] = [firstPort + number, `/lab${number}`];
  const folder = posix.join(mountPoint, recordsFolder);
  const isManaged = protocol === 'records' && resource !== undefined;
  addCaveat(
    (resource ?? address).at,
    protocol === 'http'
      ? `The web server passes the clients' uploads to lab's test server, which stores them in ${folder}.`
      : `A small test server ${isManaged ? `takes the place of ${resource.id}` : 'runs on all servers'}, and stores the clients' records in ${folder}. Your service may take longer to start.`,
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
      fill: [`mkdir -p ${folder}`],
    },
    steps: () => [],
    model: (settings) => webClients(service, settings, timeoutSetting.name),
    records: recordsIn(folder),
  };
}

/** Replaces a service that keeps no data with lab's own server. The clients only connect, and write nothing. */
export function standInClientSetup(layout: Layout, clients: Client[]): ClientSetup {
  const { resource } = layout.serviceType;
  layout.addCaveat(
    (resource ?? layout.address).at,
    `A small test server ${resource === undefined ? 'runs on all servers' : `takes the place of ${resource.id}`}. Your service may take longer to start.`,
  );
  return {
    ...connectionClientSetup({ ...layout, options: { port: firstPort } }, clients, false),
    preparation: { steps: serverSteps(layout, firstPort, '/nowhere'), fill: [] },
  };
}

/** Installs lab's record server. If it replaces a resource, the cluster starts it; otherwise it always runs. */
function serverSteps(
  { nodes, serviceType: { protocol, resource, number } }: Layout,
  port: number,
  folder: string,
): PlanStep[] {
  const isManaged = protocol === 'records' && resource !== undefined;
  const unit = `${recordUnit(number)}.service`;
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

function proxySteps(
  { nodes, serviceType: { resource, number } }: Layout,
  path: string,
  target: string,
): PlanStep[] {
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
