import { kindOf, resourcesOf } from '../../../lab/own-cluster/resources.ts';
import { placeText, valueOf } from '../../../lab/own-cluster/source.ts';
import type { PlanStep } from '../../../lab/stack/plans/plan.ts';
import { weightedChecks } from '../../../lab/own-cluster/model/keepalived.ts';
import { shellQuote } from '../../../lab/util/programs/shell-quote.ts';
import { secretStandIn } from '../../../lab/util/text/secrets.ts';
import { file, run } from '../../parts/guest/steps.ts';
import { NoTwinError, plainWord } from '../basics/input.ts';
import { mountPointsOf, type Layout } from '../layout/layout.ts';
import { vrrpOwner } from '../layout/network-hints.ts';
import { unitOf, reportIfReplaced } from '../machines/own-scripts.ts';
import type { Server } from '../layout/servers.ts';
import { replacedChecks, type ReplacedCheck } from './checks.ts';
import { withErrorLog } from './script-log.ts';
import { always } from '../basics/occasions.ts';

/** How much lower the second server's priority is set if the user gave only one keepalived.conf. */
const priorityGap = 10;

/**
 * Returns the server with the higher priority. If only one file was given, returns the server to which the
 * file belongs.
 */
export function masterOf({ servers, configuration }: Layout): Server {
  if (hasOneFile(servers)) return servers[vrrpOwner(configuration)] ?? servers[0];
  return servers[priorityOf(servers[1]) > priorityOf(servers[0]) ? 1 : 0];
}

function priorityOf({ configuration: { keepalived } }: Server): number {
  return Number(valueOf(keepalived?.instances[0]?.options, 'priority') ?? 100);
}

/**
 * Returns whether the former master still has the higher priority when it rejoins. It is passive then, so any
 * vrrp_script that tests for a mount, a DRBD primary or a running service fails, and the script's weight
 * counts against its priority.
 */
export function outranksPeerOnReturn(layout: Layout): boolean {
  const master = masterOf(layout);
  const { keepalived } = master.configuration;
  const started = resourcesOf(layout.configuration).filter((each) => kindOf(each) !== 'address');
  const activeOnlyWords = [
    ...mountPointsOf(layout),
    ...started.map((each) => (kindOf(each) === 'drbd' ? 'Primary' : each.type)),
  ];
  const failingWeights = weightedChecks(keepalived, keepalived?.instances[0]?.options)
    .filter(({ text }) => activeOnlyWords.some((word) => text.includes(word)))
    .map(({ weight }) => Math.abs(weight));
  const lead = hasOneFile(layout.servers)
    ? priorityGap
    : Math.abs(priorityOf(layout.servers[0]) - priorityOf(layout.servers[1]));
  return failingWeights.length === 0 || lead > failingWeights.reduce((a, b) => a + b);
}

function hasOneFile([one, other]: Layout['servers']): boolean {
  return one.configuration.keepalived?.source.file === other.configuration.keepalived?.source.file;
}

export function confStep(layout: Layout, server: Server): PlanStep {
  return file([server.node], '/etc/keepalived/keepalived.conf', confOf(layout, server));
}

export function keepalivedSteps(layout: Layout): PlanStep[] {
  const { servers, nodes, mainFile, addCaveat } = layout;
  const hasDrbd = layout.storage.resources.length > 0;
  if (hasDrbd)
    addCaveat(mainFile, 'DRBD comes up as a secondary at boot, without waiting for its peer.', {
      what: 'a DRBD that the twin brings up at boot',
      when: { causes: ['start-after-boot', 'no-server'] },
    });
  return [
    ...servers.flatMap((server) => [
      confStep(layout, server),
      ...(server.configuration.keepalived?.scripts ?? []).flatMap(({ text: path, at, source }) => {
        if (replacedChecks(layout, server).some((each) => each.at === at)) return [];
        if (source === undefined)
          throw new NoTwinError(at, `the script ${path} is missing`, 'add it to the files');
        return file([server.node], plainWord(path, 'the script', at), withErrorLog(source.text), {
          mode: 0o755,
          secret: true,
        });
      }),
    ]),
    ...unitSteps(layout),
    run(nodes, `Start ${hasDrbd ? 'DRBD and ' : ''}keepalived at every boot`, [
      ...(hasDrbd ? ["echo 'drbdadm up all' >>/usr/local/lib/lab/disks.sh"] : []),
      ...(layout.configuration.sources.some(({ kind }) => kind === 'fstab') ? layout.storage.mounts : []).map(
        ({ device, directory, type, resource }) => {
          const options = [valueOf(resource.params, 'options') ?? [], 'noauto'].flat().join();
          return `echo ${shellQuote(`${device} ${directory} ${type} ${options} 0 0`)} >>/etc/fstab`;
        },
      ),
      'systemctl enable keepalived.service',
    ]),
  ];
}

function withCheck(line: string, { keyword, value }: ReplacedCheck): string {
  if (keyword === 'process') return line.replace(/\bprocess\s[^{}\n]*/, `process ${value} `);
  return line.replace(/\bscript\s+(?:"[^"]*"|[^{}\n]*)/, `script "${value}" `);
}

/** keepalived needs 32 bytes for a key of auth_hmac, and the stand-in for secrets is shorter. */
function withUsableKey(line: string): string {
  return /\bkey\s+\d+\s/.test(line) ? line.replaceAll(secretStandIn, secretStandIn.padEnd(32, '-')) : line;
}

function confOf(layout: Layout, server: Server): string {
  const { configuration } = server;
  if (configuration.keepalived === undefined) return '';
  const checks = replacedChecks(layout, server);
  for (const { at, caveat, what, instead } of checks)
    layout.addCaveat(at, caveat, { what, instead, when: always });
  const lines = configuration.keepalived.lines.map((line) => {
    const check = checks.find(({ at }) => placeText(at) === placeText(line.at));
    return check === undefined ? line.text : withCheck(line.text, check);
  });
  const text = `${lines.map(withUsableKey).join('\n').trimEnd()}\n`;
  if (!hasOneFile(layout.servers) || server === masterOf(layout)) return text;
  layout.addCaveat(
    layout.mainFile,
    `${server.node} gets the same keepalived.conf, as BACKUP with a lower priority.`,
    { what: `a keepalived.conf that lab has derived for ${server.node}`, when: always },
  );
  const options = configuration.keepalived.instances[0]?.options;
  const [own, peer] = ['unicast_src_ip', 'unicast_peer'].map((name) => valueOf(options, name));
  const master = layout.servers.indexOf(masterOf(layout));
  const mastersAddress = own ?? layout.networks.heartbeat[0]?.addresses[master];
  const withPriority =
    valueOf(options, 'priority') === undefined
      ? text.replace(/^[ \t]*vrrp_instance\s+\S+\s*\{/m, '$&\n    priority 100')
      : text;
  return withPriority
    .replace(/(\bstate[ \t]+)MASTER/g, '$1BACKUP')
    .replace(/(?<=\bpriority[ \t]+)\d+/g, (priority) => String(Math.max(1, Number(priority) - priorityGap)))
    .replace(
      /\b\d+(?:\.\d+){3}\b/g,
      (address) => (address === own ? peer : address === peer ? mastersAddress : undefined) ?? address,
    );
}

/** Provides the units that the user's scripts start. */
function unitSteps(layout: Layout): PlanStep[] {
  return resourcesOf(layout.configuration).flatMap((resource) => {
    const { type, at } = resource;
    const unit = unitOf(layout, resource);
    if (unit === type || !reportIfReplaced(layout, resource)) return [];
    const commands =
      unit === undefined
        ? 'ExecStart=/bin/true'
        : `ExecStart=/bin/systemctl start ${unit}\nExecStop=/bin/systemctl stop ${unit}`;
    const path = `/etc/systemd/system/${plainWord(type, 'the unit', at)}.service`;
    return [file(layout.nodes, path, `[Service]\nType=oneshot\nRemainAfterExit=yes\n${commands}\n`)];
  });
}
