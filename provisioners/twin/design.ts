import { audit } from '../../lab/audit/audit.ts';
import type { Topology } from '../../lab/machines/topology.ts';
import type { Cluster } from '../../lab/own-cluster/cluster.ts';
import { collectHint } from '../../lab/own-cluster/input/collect.ts';
import { secretStandIn } from '../../lab/own-cluster/input/secrets.ts';
import { managerOf } from '../../lab/own-cluster/resources.ts';
import { linesOf } from '../../lab/own-cluster/source.ts';
import type { TwinOptions } from '../../lab/own-cluster/twin-options.ts';
import { versionsOf, type Software } from '../../lab/own-cluster/versions.ts';
import { heartbeatManager } from './heartbeat/manager.ts';
import { NoTwinError, type Input } from './input.ts';
import { layoutOf, type Layout } from './layout.ts';
import { topologyOf } from './machines.ts';
import type { ManagerDesign } from './manager.ts';
import { pacemakerManager } from './pacemaker/manager.ts';
import { usageOf } from './services/choose.ts';
import type { Usage } from './services/service.ts';

/** All that is decided about a twin before its settings are known. */
export interface Design extends Layout {
  topology: Topology;
  manager: ManagerDesign;
  usage: Usage;
}

/** With one of these findings, the cluster itself does not start. */
const fatal = ['placeholder', 'unknown-node', 'unknown-option', 'never-promoted'];

/** @throws NoTwinError with what is missing or not supported */
export function designOf(cluster: Cluster, options: TwinOptions, standIn: Input['standIn']): Design {
  const obstacle = audit(cluster).find(({ id, severity }) => severity === 'serious' && fatal.includes(id));
  if (obstacle !== undefined)
    throw new NoTwinError(obstacle, obstacle.message.replace(/\.$/, ''), obstacle.remedy);
  const [configuration] = cluster.configurations;
  const { cib, haresources, sources } = configuration;
  const start = { file: cib?.source.file ?? haresources?.[0]?.at.file ?? sources[0]?.file ?? '', line: 1 };
  if (managerOf(configuration) === undefined)
    throw new NoTwinError(
      start,
      `the resources are missing (haresources, or the configuration of Pacemaker); found ${sources.map(({ file }) => file).join(', ')}`,
      collectHint,
    );
  const input = { configuration, options, start, standIn };
  reportSystem(input);
  const layout = layoutOf(cluster, input);
  const usage = usageOf(layout);
  return {
    ...layout,
    usage,
    topology: topologyOf(input, layout.servers, usage.clients, layout.networks),
    manager: cib === undefined ? heartbeatManager(layout) : pacemakerManager(layout, cib),
  };
}

export const twinVersions: Readonly<Record<Software, string>> = {
  system: 'Debian GNU/Linux 12 (bookworm)',
  DRBD: '8.4.11',
  Pacemaker: '2.1.5',
  Corosync: '3.1.7',
  heartbeat: '3.0.6',
  'resource-agents': '4.12.0',
  'nfs-utils': '2.6.2',
};

function reportSystem({ configuration, options, start, standIn }: Input): void {
  const names = [
    'DRBD',
    ...(configuration.cib === undefined ? (['heartbeat'] as const) : (['Pacemaker', 'Corosync'] as const)),
    'resource-agents',
  ] as const;
  const own =
    options.debs === undefined && options.apt === undefined ? '' : ', unless your own packages replace them';
  standIn(
    start,
    `The twin runs Debian 12 with ${names.map((name) => `${name} ${twinVersions[name]}`).join(', ')}${own}.`,
  );
  for (const { name, value, at } of versionsOf(configuration))
    if (value !== twinVersions[name])
      standIn(at, `Your ${name} is ${value}, that of the twin ${twinVersions[name]}.`);
  const secret = configuration.sources.flatMap(linesOf).find(({ text }) => text.includes(secretStandIn));
  if (secret !== undefined) standIn(secret.at, 'Passwords and shared secrets are replaced.');
}
