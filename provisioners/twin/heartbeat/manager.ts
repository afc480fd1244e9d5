import { placeText, valueOf } from '../../../lab/own-cluster/source.ts';
import type { Hopeless } from '../../../lab/stack/plans/plan.ts';
import { numberSetting } from '../../../lab/stack/settings.ts';
import type { Manager } from '../../model/cluster-model.ts';
import { condition } from '../../parts/guest/conditions.ts';
import { wait } from '../../parts/guest/steps.ts';
import { heartbeat } from '../../parts/heartbeat/manager.ts';
import { timerProblems } from '../../parts/heartbeat/settings.ts';
import { powerSwitchDelays } from '../fencing/power-switch.ts';
import type { Layout } from '../layout/layout.ts';
import { clusterLog, type ManagerDesign, type TwinManager } from '../layout/manager-design.ts';
import { serverNamed } from '../layout/servers.ts';
import { parseLog } from '../../../lab/software/syslog.ts';
import { attemptsCommand, finalFailureIn, refusesToStart } from '../../../lab/software/heartbeat/log.ts';
import { fenceSettings, hasFenceDevice } from './fence-device.ts';
import { heartbeatSteps } from './steps.ts';

/** Detects that heartbeat has given up starting the service. */
export function givenUp({ group }: Pick<Layout, 'group'>, node: string): Hopeless {
  return async ({ seen, ask }) => {
    if (refusesToStart(seen)) return { reason: `heartbeat refuses to start on ${node}` };
    if (!seen.includes('ResourceManager')) return undefined;
    const last = finalFailureIn(parseLog(node, (await ask(attemptsCommand)) ?? ''));
    if (last === undefined) return undefined;
    const failed = group.find(({ id }) => last.text.endsWith(` ${id}`));
    const what = failed === undefined ? 'the resources' : `${failed.type} (${placeText(failed.at)})`;
    return {
      reason: `heartbeat cannot start ${what} on ${node}`,
      ...(failed && { resource: failed.type }),
    };
  };
}

/**
 * Reports the links to the peer that are not known to be up. The list comes from heartbeat, because each
 * server can have its own ha.cf.
 */
const deadLinks: NonNullable<Manager['obstacles']> = (server) => ({
  commands: {
    links:
      'for node in $(cl_status listnodes -n | grep -vixF "$(uname -n)"); do for link in $(cl_status listhblinks $node); do echo "$node on $link $(cl_status hblinkstatus $node $link)"; done; done',
  },
  read: (output) => {
    const links = [...output('links').matchAll(/^(\S+ on \S+) ?(.*)$/gm)];
    if (links.length === 0)
      return [condition(`${server} hears its peer`, output('links'), `${server} could not list its links`)];
    return links
      .filter(([, , state]) => state !== 'up')
      .map(([found, link = '', state]) => {
        const problem = state === 'dead' ? 'is missing heartbeats from' : 'could not check its link to';
        return condition(`${server} hears ${link}`, found, `${server} ${problem} ${link}`);
      });
  },
});

export const heartbeatManager: TwinManager = { software: ['heartbeat', 'resource-agents'], designOf };

function designOf(layout: Layout): ManagerDesign {
  const { configuration, servers, group, address, storage } = layout;
  const line = configuration.haresources?.find(({ resources }) => resources.includes(address));
  const preferred = serverNamed(servers, line?.node) ?? servers[0];
  return {
    title: 'heartbeat',
    preferred,
    settings: fenceSettings(configuration),
    // Reject only timers that keep heartbeat from starting. It merely warns of a bad warntime, and initdead
    // is checked below, so the two overrides disable those checks.
    validate: (settings) => [
      ...timerProblems({ ...settings, warntime: 0, initdead: Infinity }),
      ...(numberSetting(settings, 'initdead') < numberSetting(settings, 'deadtime')
        ? ['heartbeat does not start if initdead is below deadtime']
        : []),
    ],
    steps: (settings, secrets, serves) => [
      ...heartbeatSteps(layout, settings, secrets),
      wait(
        [preferred.node],
        'the service to run',
        `${serves} || { grep -E 'ERROR|CRIT' /var/log/syslog | tail; false; }`,
        {
          timeoutMs: 120_000 + 1000 * numberSetting(settings, 'initdead'),
          hopeless: givenUp(layout, preferred.node),
        },
      ),
    ],
    model: (settings) => {
      const secondsOf = (name: string): number =>
        Number(settings[`drbd.${name}`] ?? valueOf(storage.resources[0]?.options, name) ?? 0);
      const seconds = secondsOf('degr-wfc-timeout');
      const base = heartbeat(settings, {
        networks: layout.networks.heartbeat.map((each) => each.name),
        links: [],
        log: clusterLog,
        fences: hasFenceDevice(layout),
        fenceDelays: powerSwitchDelays(settings),
        extraResourceCount: Math.max(0, group.length - 4),
        drbdWait: {
          seconds,
          from: `degr-wfc-timeout=${seconds} of DRBD${seconds === 0 ? ', which waits for ever' : ''}`,
        },
        memberOf: (node) => serverNamed(servers, node)?.host.toLowerCase() ?? node,
      });
      return {
        ...base,
        obstacles: deadLinks,
        // Also allow for wfc-timeout, which applies at boot if the server was not degraded when it went down.
        waits: { ...base.waits, startMs: base.waits.startMs + 1000 * secondsOf('wfc-timeout') },
      };
    },
    timers: (settings) => [
      {
        setting: 'initdead',
        seconds: numberSetting(settings, 'initdead'),
        starts: { events: ['manager-started'] },
        stoppedBy: ['peer-active', 'peer-dead'],
      },
    ],
    // heartbeat logs only when a script begins, so a resource counts as started when the next script begins.
    started: (resource) => {
      const next = group[group.indexOf(resource) + 1];
      if (next !== undefined) return [['resource-starting', next.type]];
      return resource === address ? [['address-added']] : [['serving'], ['takeover-complete']];
    },
  };
}
