import { z } from 'zod';
import type { Configuration } from '../../lab/own-cluster/cluster.ts';
import { isSbdDevice, quorumDeviceOf, sbdOf, defaultWatchdogSeconds } from '../../lab/own-cluster/fencing.ts';
import { managerOf, resourcesOf, paramsOf } from '../../lab/own-cluster/resources.ts';
import { isOn, optionOf, secondsOf, valueOf, type Option } from '../../lab/own-cluster/source.ts';
import { corosyncOf } from '../../lab/own-cluster/nodes.ts';
import { isOlderThan } from '../../lab/own-cluster/versions.ts';
import type { SettingValue } from '../../lab/stack/plans/plan.ts';
import { differsBetweenFiles } from '../../lab/results/implied-settings.ts';
import type { Setting, Settings } from '../../lab/stack.ts';
import { secretStandIn } from '../../lab/util/text/secrets.ts';
import { millisecondsBetween, secondsBetween, wholeSecondsBetween } from '../../lab/stack/setting-values.ts';
import { autoFailbackSetting, timeSettings } from '../parts/heartbeat/settings.ts';
import { nfsTimeSettings } from '../parts/nfs/nfs-settings.ts';
import { defaultTokenMs, quorumDeviceDefaults } from '../../lab/software/corosync/timers.ts';
import { bootSetting, powerSwitchSettings, secondsUntilFenced } from './fencing/settings.ts';
import { distinctBy } from '../../lab/util/distinct-by.ts';
import { groupBy } from '../../lab/util/group-by.ts';
import { memoised } from '../../lab/util/memoised.ts';

/** A value in the user's files that is exposed as a setting, so that --set and lab sweep can change it. */
export interface Tunable {
  setting: Setting;
  /** The options in the user's files that set the value; empty if the files rely on the default. */
  written: Option[];
}

/** The schema of a setting that accepts any plain value. Positive integers become numbers. */
export const plainValueSchema = z.coerce
  .string()
  .regex(/^[\w.,:/*%=+ -]+$/, 'expected letters, digits and . , : / * % = + - _')
  .transform((text) => (/^[1-9]\d{0,9}$/.test(text) ? Number(text) : text));

/** Options that cannot be settings, because the machines and disks of the twin depend on them. */
export const untunableOptions =
  /^(?:ip|nic|cidr_netmask|device|directory|fstype|drbd_resource|clientspec|fsid|path|lun|\w*iqn|implementation|host_list|pcmk_host_\w+|datadir|pgdata|pgport|nfsd_args|volgrpname|vgname|promotable|dc-version|cluster-(?:name|infrastructure)|last-lrm-refresh|have-watchdog|devices|sbd_device)$/;

export const tunablesOf = memoised((configuration: Configuration): Tunable[] => {
  const readersByManager = {
    heartbeat: [heartbeatTunables, heartbeatFencingTunables],
    keepalived: [keepalivedTunables],
    pacemaker: [corosyncTunables, quorumDeviceTunables, pacemakerTunables, fencingTunables],
  };
  const readers = readersByManager[managerOf(configuration) ?? 'pacemaker'];
  const all = [
    ...readers.flatMap((read) => read(configuration)),
    ...(resourcesOf(configuration, 'nfs', 'export').length > 0 ? nfsTunables(configuration) : []),
    ...drbdTunables(configuration),
  ];
  return distinctBy(all, ({ setting }) => setting.name);
});

/**
 * Returns the setting `asWritten`, if any values differ between servers or resources. It lists those
 * settings, for example as `deadtime=10; drbd.protocol=C`. While a setting has the listed value, the files
 * are left as written.
 */
export function asWrittenSetting(settings: readonly Setting[], perServer: readonly Tunable[][]): Setting[] {
  const servers = perServer.map((all) => new Map(all.map((each) => [each.setting.name, each])));
  const differing = settings.flatMap(({ name, defaults: { current } }) => {
    const tunables = servers.map((each) => each.get(name));
    const values = new Set(tunables.map((each) => each?.setting.defaults.current));
    return current !== '' && (values.size > 1 || tunables.some(hasSeveralValues)) ? `${name}=${current}` : [];
  });
  const description =
    'Your files disagree on these settings. Each file keeps its value unless you use --set.';
  const setting = { name: 'asWritten', description, schema: z.string() };
  return differing.length === 0 ? [] : [withDefault(setting, differing.join('; '))];
}

/**
 * Returns the settings of one server. If the servers' files disagree and `--set` gave no value, this server's
 * value is used.
 */
export function serverSettings(configuration: Configuration, settings: Settings): Settings {
  const fromOwnFiles = tunablesOf(configuration).map(
    ({ setting }) => [setting.name, setting.defaults.current] as const,
  );
  const shared = Object.entries(settings).filter(([name]) => !differsBetweenFiles(settings, name));
  return Object.fromEntries([...fromOwnFiles, ...shared]);
}

const valueCountOf = memoised(({ written }: Tunable) => new Set(written.map(({ value }) => value)).size);

export const hasSeveralValues = (one?: Tunable): boolean => one !== undefined && valueCountOf(one) > 1;

export function withDefault(setting: Omit<Setting, 'defaults'>, value: SettingValue): Setting {
  return { ...setting, defaults: { current: value } };
}

function tunable(setting: Setting, option?: Option): Tunable {
  return { setting, written: option === undefined ? [] : [option] };
}

function milliseconds(name: string, description: string, fallback: number, option?: Option): Tunable {
  const setting = { name, description, unit: 'ms', schema: millisecondsBetween(100, 300_000) };
  return tunable(withDefault(setting, Number(option?.value ?? fallback)), option);
}

function seconds(name: string, description: string, fallback: number, option?: Option): Tunable {
  const setting = { name, description, unit: 's', schema: wholeSecondsBetween(1, 3600) };
  return tunable(withDefault(setting, secondsOf(option?.value ?? String(fallback))), option);
}

/** Returns the options of corosync.conf whose names match, with the section prefix removed. */
function corosyncOptions(configuration: Configuration, names: RegExp): Option[] {
  return (corosyncOf(configuration)?.options ?? [])
    .filter(({ name }) => names.test(name))
    .map((each) => ({ ...each, name: each.name.replace(/.*\./, '') }));
}

/**
 * Returns a tunable whose default is the last value in `written`, or none if the option is absent or cannot
 * be tuned.
 */
function tunableIfSet(name: string, description: string, ...written: Option[]): Tunable[] {
  const { data: value } = plainValueSchema.safeParse(written.at(-1)?.value);
  if (written[0] === undefined || untunableOptions.test(written[0].name)) return [];
  // Paths cannot be tuned, because the new path would have to exist in the twin.
  if (value === undefined || value === secretStandIn || String(value).startsWith('/')) return [];
  return [{ setting: withDefault({ name, description, schema: plainValueSchema }, value), written }];
}

/** The defaults are those of heartbeat 3. */
function heartbeatTunables({ haCf }: Configuration): Tunable[] {
  const timeOf = (name: string, fallback: number): number =>
    secondsOf(valueOf(haCf, name) ?? String(fallback));
  const failback = optionOf(haCf, 'auto_failback');
  const failsBack =
    failback === undefined
      ? !isOn(valueOf(haCf, 'nice_failback'))
      : isOn(failback.value) || failback.value === 'legacy';
  const times = timeSettings({
    keepalive: timeOf('keepalive', 1),
    deadtime: timeOf('deadtime', 30),
    warntime: timeOf('warntime', 0),
    initdead: timeOf('initdead', 2 * timeOf('deadtime', 30)),
  });
  return [
    ...times.map((setting) => tunable(setting, optionOf(haCf, setting.name))),
    tunable(autoFailbackSetting(failsBack), failback),
  ];
}

function keepalivedTunables({ keepalived }: Configuration): Tunable[] {
  const written = (name: string): Option[] =>
    (keepalived?.instances ?? []).flatMap(({ options }) => optionOf(options, name) ?? []);
  const checkTunables = (keepalived?.checks ?? []).flatMap(({ name, options }) =>
    options
      .filter((each) => ['interval', 'timeout', 'fall', 'rise'].includes(each.name))
      .flatMap((each) => tunableIfSet(`${name}.${each.name}`, 'An option of a vrrp_script.', each)),
  );
  const description = 'Seconds between VRRP advertisements; the standby takes over after missing three.';
  return [
    ...tunableIfSet('advert_int', description, ...written('advert_int')),
    ...tunableIfSet('preempt_delay', 'An option of keepalived.', ...written('preempt_delay')),
    ...checkTunables,
  ];
}

function corosyncTunables(configuration: Configuration): Tunable[] {
  const tokenMs = isOlderThan(configuration, 'Corosync', '3.1') ? 1000 : defaultTokenMs;
  const options = corosyncOptions(configuration, /^(?:totem|quorum)\.\w+$/);
  const consensus = optionOf(options, 'consensus');
  const tokenHelp = 'Silence after which Corosync forms a new membership.';
  const consensusHelp =
    'How long Corosync waits for a lost server after the token timeout; at least 1.2 times token.';
  return [
    milliseconds('token', tokenHelp, tokenMs, optionOf(options, 'token')),
    ...(consensus === undefined ? [] : [milliseconds('consensus', consensusHelp, tokenMs, consensus)]),
    ...options
      .filter(({ name, value }) => /^\d+$/.test(value) && !name.endsWith('version'))
      .flatMap((each) => tunableIfSet(each.name, 'An option of Corosync.', each)),
  ];
}

function quorumDeviceTunables(configuration: Configuration): Tunable[] {
  const names = /^quorum\.device\.(?:(?:sync_)?timeout|net\.(?:algorithm|tie_breaker))$/;
  const options = corosyncOptions(configuration, names);
  const description = 'An option of the quorum device.';
  if (quorumDeviceOf(configuration) === undefined) return [];
  return [
    ...Object.entries(quorumDeviceDefaults).map(([name, fallback]) =>
      milliseconds(`qdevice.${name}`, description, fallback, optionOf(options, name)),
    ),
    ...options.flatMap((each) => tunableIfSet(`qdevice.${each.name}`, description, each)),
  ];
}

function heartbeatFencingTunables(configuration: Configuration): Tunable[] {
  if (optionOf(configuration.haCf, 'stonith', 'stonith_host') === undefined) return [];
  const deadtime = secondsOf(valueOf(configuration.haCf, 'deadtime') ?? '30');
  return [...powerSwitchSettings([]), bootSetting(deadtime)].map((setting) => tunable(setting));
}

function fencingTunables(configuration: Configuration): Tunable[] {
  const sbd = sbdOf(configuration);
  const switches = resourcesOf(configuration, 'fence').filter((each) => !isSbdDevice(each));
  const powerSwitchTunables = powerSwitchSettings(switches).map((setting) => tunable(setting));
  const boot = tunable(bootSetting(secondsUntilFenced(configuration)));
  if (sbd === undefined) return [...powerSwitchTunables, boot];
  const msgwait = 2 * Number(sbd.watchdog?.value ?? defaultWatchdogSeconds);
  const watchdogHelp = 'A server resets itself if SBD does not feed the watchdog for this long.';
  const msgwaitHelp = 'After this time, a server counts as fenced; it should be twice the watchdog timeout.';
  return [
    seconds('sbd.watchdogTimeout', watchdogHelp, defaultWatchdogSeconds, sbd.watchdog),
    ...(sbd.disks.length === 0 ? [] : [seconds('sbd.msgwait', msgwaitHelp, msgwait, sbd.msgwait)]),
    ...(switches.length === 0 ? [] : powerSwitchTunables),
    boot,
  ];
}

/** Returns the name of an operation as settings use it, e.g. fs.monitor or drbd.monitor-Promoted. */
export function operationName(resource: string, name = '', role = ''): string {
  return `${resource}.${name}${role === '' ? '' : `-${role}`}`;
}

function pacemakerTunables({ cib }: Configuration): Tunable[] {
  const prefixed = (owner: string, description: string, options: readonly Option[] = []): Tunable[] =>
    options.flatMap((each) => tunableIfSet(`${owner}.${each.name}`, description, each));
  const timeout = {
    name: 'op_defaults.timeout',
    description: 'Timeout of operations that do not set their own.',
    unit: 's',
    schema: secondsBetween(1, 3600),
  };
  return [
    ...prefixed('property', 'A property of Pacemaker.', cib?.properties),
    ...prefixed('rsc_defaults', 'A default of all resources.', cib?.defaults),
    ...prefixed('op_defaults', 'A default of all operations.', cib?.operationDefaults),
    tunable(withDefault(timeout, 20)),
    ...(cib?.resources ?? []).flatMap(({ id, agent, type, params, meta, operations, parents }) => [
      ...prefixed(id, `An option of ${type}.`, [
        ...params.filter(({ name }) => !agent.startsWith('stonith:') || /^pcmk_|^delay$/.test(name)),
        ...meta,
      ]),
      ...parents.flatMap((parent) => prefixed(parent.id, 'An option of a group or clone.', parent.meta)),
      ...operations.flatMap((options) =>
        prefixed(
          operationName(id, valueOf(options, 'name'), valueOf(options, 'role')),
          'An option of an operation.',
          options.filter(
            ({ name, value }) => ['interval', 'timeout', 'on-fail'].includes(name) && secondsOf(value) !== 0,
          ),
        ),
      ),
    ]),
  ];
}

function nfsTunables(configuration: Configuration): Tunable[] {
  const [args] = paramsOf(configuration, 'nfs', 'nfsd_args');
  return nfsTimeSettings().map((setting) => {
    const [key, flag] = setting.name === 'nfs.leaseTime' ? ['lease-time', '-L'] : ['grace-time', '-G'];
    const [, name, value = ''] = new RegExp(`(${flag}|--${key})[ =]*(\\d+)`).exec(args?.value ?? '') ?? [];
    const inFile = optionOf(configuration.nfsConf, `nfsd.${key}`);
    const option =
      args !== undefined && name !== undefined
        ? { name, value, at: args.at }
        : inFile && { ...inFile, name: key };
    return tunable(withDefault(setting, Number(option?.value ?? 90)), option);
  });
}

function drbdTunables({ drbd }: Configuration): Tunable[] {
  const written = (drbd?.lines ?? [])
    .flatMap(({ text, at }) =>
      [...text.matchAll(/(?<=^|[{;])\s*([a-z][\w-]+)\s+"?(\w[\w-]*)"?\s*(?=;)/g)].map(
        ([, name = '', value = '']) => ({ name, value, at }),
      ),
    )
    .filter(({ name }) => !['meta-disk', 'usage-count', 'size'].includes(name));
  return [...groupBy(written, ({ name }) => name)].flatMap(([name, same]) =>
    tunableIfSet(`drbd.${name}`, 'An option of DRBD.', ...same),
  );
}
