import { basename } from 'node:path/posix';
import type { Resource } from '../../../lab/own-cluster/model/resource.ts';
import type { Keepalived } from '../../../lab/own-cluster/model/keepalived.ts';
import { kindOf, resourcesOf } from '../../../lab/own-cluster/resources.ts';
import { optionOf, statementsOf, type Option, type Place } from '../../../lab/own-cluster/source.ts';
import { keepsNoData } from '../layout/helpers.ts';
import type { Layout } from '../layout/layout.ts';
import { unitOf } from '../machines/own-scripts.ts';
import type { Server } from '../layout/servers.ts';
import { probesIn, type Probe } from './probes.ts';
import { programOf } from '../basics/known-service.ts';
import { defectOf } from '../../../lab/own-cluster/audit/vrrp/check-commands.ts';
import { installedIn, type Installed } from '../../../lab/own-cluster/audit/vrrp/release.ts';
import { runsUnchanged } from '../layout/provided-scripts.ts';

/** A line of keepalived.conf whose check would always fail in the twin, and so change the priorities. */
export interface ReplacedCheck {
  at: Place;
  keyword: 'script' | 'process';
  /** The command or the process that is checked instead. */
  value: string;
  caveat: string;
  /** The replacement and the original, each in a few words. */
  what: string;
  instead: string;
}

/** Units and processes that every server of a twin runs. */
const alwaysRunning = ['keepalived', 'ssh', 'sshd', 'rsyslog', 'rsyslogd', 'chrony', 'chronyd', 'systemd'];

const inTwin: Installed = { release: '2', system: 'Debian' };

export function replacedChecks(layout: Layout, { configuration }: Server): ReplacedCheck[] {
  const { keepalived } = configuration;
  if (keepalived === undefined) return [];
  return [
    ...keepalived.checks.flatMap(
      (check) => replacedScript(layout, keepalived, check, installedIn(configuration)) ?? [],
    ),
    ...replacedProcesses(layout, keepalived),
  ];
}

function replacedScript(
  layout: Layout,
  keepalived: Keepalived,
  { name, options }: Keepalived['checks'][number],
  installed: Installed,
): ReplacedCheck | undefined {
  const command = optionOf(options, 'script');
  if (command === undefined) return undefined;
  const replacedBy = (value: string, caveat: string): ReplacedCheck => ({
    at: command.at,
    keyword: 'script',
    value,
    caveat,
    what: value === '/bin/true' ? 'a check that always passes' : 'a simpler check',
    instead: name,
  });
  // A check that cannot work on the user's servers must not be replaced by one that can.
  const effect = defectOf(keepalived, name, installed)?.effect;
  if (effect === 'ignored') return undefined;
  if (effect === 'fails') {
    const caveat = `The check ${name} always fails on your servers, so it does in the twin.`;
    return { ...replacedBy('/bin/false', caveat), what: 'a check that always fails' };
  }
  const hasStandIn = layout.serviceType.protocol === 'records' && keepsNoData(layout.configuration);
  const lines = linesRunBy(keepalived, command);
  const lacking = probesIn(lines).find((probe) => !isInTwin(layout, probe));
  const isMissing = keepalived.scripts.some(({ at, source }) => at === command.at && source === undefined);
  const isKnownToWork = effect !== 'passes' && effect !== 'unknown' && !isMissing;
  if (!isKnownToWork) {
    if (!hasStandIn && lacking === undefined) return undefined;
    const reason =
      effect === 'passes'
        ? `The check ${name} never fails on your servers`
        : `lab cannot tell whether the check ${name} works`;
    return replacedBy('/bin/true', `${reason}, so a check that always passes replaces it.`);
  }
  if (hasStandIn)
    return replacedBy(
      '/usr/bin/pgrep -f [r]ecord-server',
      `The check ${name} tests the twin's stand-in server instead.`,
    );
  if (lacking === undefined) {
    // keepalived 1 uses a shell, and other systems have another pidof.
    const failsOnlyInTwin = defectOf(keepalived, name, inTwin) !== undefined;
    const isPlainCommand = lines.length === 1 && !/['"\\]/.test(command.value);
    if (!failsOnlyInTwin || !isPlainCommand) return undefined;
    const caveat = `The check ${name} would fail with Debian's keepalived 2, so the twin runs it with a shell.`;
    return { ...replacedBy(`/bin/bash -c '${command.value}'`, caveat), what: 'a check with a shell' };
  }
  const service = serviceBehind(layout, lacking);
  const needed =
    lacking.kind === 'account' ? `an account for ${lacking.name}` : `the ${lacking.kind} ${lacking.name}`;
  const reason = `The check ${name} needs ${needed}, which the twin does not have`;
  if (service === undefined)
    return replacedBy('/bin/true', `${reason}, so a check that always passes replaces it.`);
  const unit = unitOf(layout, service) ?? service.type;
  return replacedBy(
    `/bin/systemctl is-active --quiet ${unit}`,
    `${reason}, so it tests whether ${unit}.service runs instead.`,
  );
}

/** Replaces the processes of vrrp_track_process that the twin lacks. */
function replacedProcesses(layout: Layout, { lines }: Keepalived): ReplacedCheck[] {
  return lines.flatMap(({ text, at }) => {
    const [, path] = /(?:^|\{)\s*process\s+"?([^\s"}]+)/.exec(text) ?? [];
    if (path === undefined || isInTwin(layout, { kind: 'process', name: basename(path) })) return [];
    const caveat = `The twin does not run the process ${path}, so keepalived tracks itself instead.`;
    const what = 'a check that always passes';
    return { at, keyword: 'process', value: 'keepalived', caveat, what, instead: `that of ${path}` };
  });
}

/**
 * Returns the command of a check, and the statements of the user's scripts that it calls, directly or not.
 */
function linesRunBy({ scripts }: Keepalived, command: Option): string[] {
  const lines = new Set([command.value]);
  for (const line of lines)
    for (const { source } of scripts)
      if (source !== undefined && line.includes(basename(source.file)))
        for (const { text } of statementsOf(source)) lines.add(text);
  return [...lines];
}

function isInTwin(layout: Layout, { kind, name }: Probe): boolean {
  const { configuration, options, networks } = layout;
  switch (kind) {
    case 'account':
      return false;
    case 'program':
      // The user's own packages may contain any program.
      return (options.debs ?? options.apt) !== undefined;
    case 'host':
      return isOwnHost(layout, name) || networks.pinged.includes(name);
    case 'port':
      return resourcesOf(configuration).some((each) => programOf(layout, each)?.ports?.includes(name));
    case 'unit':
      // A unit that keepalived's scripts start exists at least as a stand-in.
      return runsAsInDebian(layout, name) || resourcesOf(configuration).some(({ type }) => type === name);
    case 'process':
      return runsAsInDebian(layout, name) || isOwnProgram(layout, name);
  }
}

function runsAsInDebian(layout: Layout, name: string): boolean {
  const parts = resourcesOf(layout.configuration).flatMap((each) => programOf(layout, each)?.processes ?? []);
  return [...alwaysRunning, ...parts].includes(name);
}

/** Returns whether the user supplied this program, or the unit of that name. */
function isOwnProgram(layout: Layout, name: string): boolean {
  const { configuration } = layout;
  return (
    configuration.sources.some(({ file }) => file.endsWith(`bin/${name}`)) ||
    resourcesOf(configuration).some((each) => each.type === name && runsUnchanged(layout, each))
  );
}

function isOwnHost({ networks }: Layout, name: string): boolean {
  const addresses = [networks.service, ...networks.all.flatMap((network) => network.addresses)];
  return ['localhost', '127.0.0.1', ...addresses].includes(name) || networks.hosts.has(name);
}

/** Returns the service of the cluster that a probe is about, if lab can tell. */
function serviceBehind(layout: Layout, { kind, name, port }: Probe): Resource | undefined {
  const services = resourcesOf(layout.configuration).filter(
    (each) => !['address', 'drbd', 'filesystem'].includes(kindOf(each)),
  );
  // The same service has other names on other systems, e.g. httpd for apache2.
  const isNamed = (service: Resource): boolean =>
    service.type === name ||
    (kindOf(service) !== 'other' && kindOf(service) === kindOf({ ...service, type: name }));
  const hasPort = (service: Resource): boolean =>
    programOf(layout, service)?.ports?.includes(port ?? '') === true;
  return services.find((service) =>
    kind === 'process' || kind === 'unit' ? isNamed(service) : hasPort(service),
  );
}
