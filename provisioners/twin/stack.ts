import type { Cluster } from '../../lab/own-cluster/cluster.ts';
import { resourcesOf } from '../../lab/own-cluster/resources.ts';
import { placeText } from '../../lab/own-cluster/source.ts';
import type { TwinOptions } from '../../lab/own-cluster/twin-options.ts';
import type { OwnPackages } from '../../lab/platforms/platform.ts';
import { twinSystem } from '../../lab/platforms/twin-system.ts';
import { standInText, type StandIn } from '../../lab/results/twin-facts.ts';
import type { Monitor, Setting, Settings, Stack } from '../../lab/stack.ts';
import { probeIntervalSetting, sizeSetting } from '../parts/cluster/cluster-settings.ts';
import { clientMonitors, serverMonitors } from '../parts/cluster/monitors.ts';
import { completePlan } from '../parts/complete-plan.ts';
import { versionsOf } from '../parts/guest/versions.ts';
import { graceWatch } from '../parts/nfs/nfs-grace.ts';
import { anatomyOf } from './anatomy.ts';
import { agentsSetting } from './corrections.ts';
import { designOf, type Design } from './design.ts';
import { clusterLog, sectionsOf } from './plan.ts';
import { readBack } from './read-back.ts';
import { serverNamed } from './servers.ts';
import { active, health, replicated } from './state.ts';
import { budget, patience, phases } from './takeover.ts';
import { settingLines, tunablesOf, withDefault } from './tunables.ts';

export interface TwinRequest {
  name: string;
  /** The folder or archive with the files. */
  path: string;
  options: TwinOptions;
  packages?: OwnPackages | undefined;
}

/**
 * Returns the twin of a user's cluster: a stack that runs the user's own files.
 * @throws NoTwinError with what is missing or not supported
 */
export function twinOf(cluster: Cluster, { name, path, options, packages }: TwinRequest): Stack {
  const design = designOf(cluster, options, () => undefined);
  const { manager, usage, topology, networks } = design;
  const title = `Twin of ${name}: ${usage.title} with DRBD and ${manager.title}`;
  /** Each part reports its stand-ins where it makes them, so they are collected by making a plan. */
  const standIns = (values: Settings): StandIn[] => {
    const found = new Map<string, StandIn>();
    const reporting = designOf(cluster, options, ({ file, line }, text) =>
      found.set(text, found.get(text) ?? { file, line, text }),
    );
    sectionsOf(reporting, values, { authkeys: 'none' });
    return [...found.values()];
  };
  const parse: Monitor['parse'] = (line) => {
    const event = manager.parse(line);
    const server =
      event?.kind.startsWith('resource-') === true ? undefined : serverNamed(design.servers, event?.subject);
    return event === undefined || server === undefined ? event : { ...event, subject: server.node };
  };
  return {
    name,
    title,
    twin: (values) => ({
      path,
      writes: usage.records !== undefined,
      standIns: standIns(values),
      lines: settingLines(design.configuration),
    }),
    editions: ['current'],
    settings: settingsOf(design),
    validate: (values) => [...manager.validate(values), ...(usage.validate?.(values) ?? [])],
    topology: () => topology,
    platform: () =>
      packages === undefined ? twinSystem : { ...twinSystem, image: { ...twinSystem.image, own: packages } },
    plan: (edition, settings, secrets) =>
      completePlan(
        topology,
        {
          stack: name,
          edition,
          title,
          introduction: standIns(settings).map(standInText),
          settings,
          sections: sectionsOf(design, settings, secrets),
        },
        [],
      ),
    errata: [],
    secretNames: ['authkeys'],
    anatomy: (_edition, values) => anatomyOf(design, values),
    service: () => ({ address: networks.service, network: 'cluster', tcpPort: usage.port, path: '/' }),
    preferredActive: () => manager.preferred.node,
    health: (lab, _values, asked) => health(design, lab, asked),
    active: (lab) => active(design, lab),
    redundant: (lab) => replicated(design, lab),
    monitors: (lab, values) => [
      ...(String(values['nfs.version']).startsWith('4') ? design.nodes.map(graceWatch) : []),
      ...serverMonitors(lab, [clusterLog], parse),
      ...clientMonitors(lab),
    ],
    workload: (values) => usage.workload(values),
    detectionMs: (values) => manager.detectionMs(values),
    heartbeatIntervalMs: (values) => manager.heartbeatIntervalMs(values),
    failsBack: (values) => manager.failsBack(values),
    phases: (takeover, values) => phases(design, takeover, values),
    budget: (takeover, values) => budget(design, takeover, values),
    timing: (takeover, values) => manager.timing(takeover, values, usage.timing(takeover, values)),
    patience: (values) => patience(design, values),
    readBack: (lab, writers, _values, signal) => readBack(design, lab, writers, signal),
    versionsCommand: versionsOf([
      'heartbeat',
      'corosync',
      'pacemaker',
      'resource-agents',
      'drbd-utils',
      'nfs-kernel-server',
    ]),
    logFiles: ['/var/log/syslog', '/var/log/kern.log', '/var/log/pacemaker/pacemaker.log'],
  };
}

function settingsOf({ configuration, usage, storage }: Design): Setting[] {
  const volumes = Math.max(1, storage.devices.filter(({ logical }) => logical !== undefined).length);
  return [
    ...tunablesOf(configuration).map(({ setting, written }) => ({
      ...setting,
      description: `${setting.description} ${written.length === 0 ? 'Your files do not set it' : `See ${written.map(({ at }) => placeText(at)).join(', ')}`}.`,
    })),
    ...usage.settings,
    withDefault(
      sizeSetting(64),
      64 * volumes * (1 + resourcesOf(configuration, 'mariadb', 'postgresql').length),
    ),
    withDefault(probeIntervalSetting, usage.records === undefined ? 100 : 250),
    agentsSetting,
  ];
}
