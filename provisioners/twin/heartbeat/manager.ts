import { valueOf } from '../../../lab/own-cluster/source.ts';
import { phase } from '../../../lab/stack/phase-marker.ts';
import { numberSetting } from '../../../lab/stack/settings.ts';
import { brokenTimes } from '../../parts/cluster/cluster-settings.ts';
import { wait } from '../../parts/guest/steps.ts';
import { heartbeatAnatomy, heartbeatDaemon } from '../../parts/heartbeat/anatomy.ts';
import { awayTerms, takeoverBegins } from '../../parts/heartbeat/haresources-takeover.ts';
import { haresourcesTimers, haresourcesTiming } from '../../parts/heartbeat/haresources-timing.ts';
import { parseHeartbeatLine } from '../../parts/heartbeat/heartbeat-log.ts';
import type { Layout } from '../layout.ts';
import type { Manager } from '../manager.ts';
import { serverNamed } from '../servers.ts';
import { hasFenceDevice, heartbeatSteps } from './steps.ts';

export function heartbeatManager(layout: Layout): Manager {
  const { configuration, servers, group, address, storage } = layout;
  const preferred =
    serverNamed(
      servers,
      configuration.haresources?.find(({ resources }) => resources.includes(address))?.node,
    ) ?? servers[0];
  const fences = hasFenceDevice(layout);
  return {
    ...haresourcesTimers,
    title: 'heartbeat',
    preferred,
    // heartbeat only warns of the other rules.
    validate: (settings) => brokenTimes({ ...settings, warntime: 0, initdead: Infinity }),
    section: (settings, secrets, serves) => ({
      title: 'heartbeat',
      steps: [
        ...heartbeatSteps(layout, settings, secrets),
        wait(
          [preferred.node],
          'the service to run',
          `${serves} || { grep -E 'ERROR|CRIT' /var/log/syslog | tail; false; }`,
          {
            timeoutMs: 120_000 + 1000 * numberSetting(settings, 'initdead'),
          },
        ),
      ],
    }),
    anatomy: (settings) => {
      const name = 'degr-wfc-timeout';
      const seconds = Number(settings[`drbd.${name}`] ?? valueOf(storage.resources[0].options, name) ?? 0);
      const initdead = numberSetting(settings, 'initdead');
      const from = `${name}=${seconds} of DRBD${seconds === 0 ? ', which waits for ever' : ''}, then initdead=${initdead} of heartbeat`;
      return {
        ...heartbeatAnatomy(settings),
        daemons: [heartbeatDaemon],
        fences,
        bootAlone: { waitMs: 1000 * (seconds + initdead), from },
      };
    },
    parse: parseHeartbeatLine,
    statusCommand: ({ host }) => `cl_status nodestatus ${host.toLowerCase()}`,
    problems: (status) => (status.trim() === 'active' ? [] : [`the other server is: ${status.trim()}`]),
    begins: (takeover, settings) => [
      ...takeoverBegins(takeover, settings),
      ...(fences && takeover.cause === 'node-lost'
        ? [phase('fence', { on: takeover.to, about: takeover.from })]
        : []),
    ],
    // heartbeat logs only the start of each script.
    started: (resource) => {
      const next = group[group.indexOf(resource) + 1];
      if (next !== undefined) return [['resource-starting', next.type]];
      return resource === address ? [['address-added']] : [['serving'], ['takeover-complete']];
    },
    awayTerms: (takeover, settings, starts) =>
      awayTerms(takeover, settings, {
        starts: [...(fences ? ['fence'] : []), ...starts],
        furtherScripts: Math.max(0, group.length - 4),
      }),
    timing: haresourcesTiming,
  };
}
