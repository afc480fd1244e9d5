import type { Configuration } from '../../../lab/own-cluster/cluster.ts';
import { sbdOf } from '../../../lab/own-cluster/fencing.ts';
import { optionOf } from '../../../lab/own-cluster/source.ts';
import type { PlanStep } from '../../../lab/stack/plans/plan.ts';
import type { Settings } from '../../../lab/stack.ts';
import type { FaultTargets } from '../../../lab/stack/fault-targets.ts';
import { numberSetting } from '../../../lab/stack/settings.ts';
import { file, run } from '../../parts/guest/steps.ts';
import { plainWord } from '../basics/input.ts';
import type { Layout } from '../layout/layout.ts';
import { sbdDisks, storageHelper } from '../storage/shared-disks.ts';
import { valuesOf } from '../../../lab/own-cluster/patch/edits/tunables.ts';

/** The variables that the twin takes from the user's file, with the defaults of Debian. */
const copiedVariables = { SBD_PACEMAKER: 'yes', SBD_STARTMODE: 'always', SBD_DELAY_START: 'no' };

/** The variables that the twin always sets like this. */
const fixedVariables: Readonly<Record<string, string>> = {
  SBD_WATCHDOG_DEV: '/dev/watchdog',
  SBD_TIMEOUT_ACTION: 'flush,reboot',
  SBD_SYNC_RESOURCE_STARTUP: 'yes',
};

/** Further options that the twin uses. */
const usedOptions = ['SBD_DEVICE', 'SBD_WATCHDOG_TIMEOUT', 'watchdog', 'msgwait'];

function reportUnusedOptions({ configuration, addCaveat }: Layout): void {
  const unused = configuration.sbd
    .filter(({ name }) => !(name in copiedVariables) && !usedOptions.includes(name))
    .filter(({ name, value }) => value !== fixedVariables[name]);
  if (unused[0] === undefined) return;
  const names = unused.map(({ name }) => name).join(', ');
  addCaveat(
    unused[0].at,
    `The twin does not use these options of SBD: ${names}. It sets SBD up for its own watchdog and disks.`,
    { what: `SBD without your ${names}`, when: { events: ['reset-itself'] } },
  );
}

/** Sets up SBD, which then starts with Corosync. */
export function sbdSteps(layout: Layout, settings: Settings): PlanStep[] {
  const { configuration, nodes, addCaveat } = layout;
  const sbd = sbdOf(configuration);
  if (sbd === undefined) return [];
  const watchdog = numberSetting(settings, 'sbd.watchdogTimeout');
  const paths = sbdDisks(layout).map(({ path }) => path);
  addCaveat(
    sbd.at,
    "The watchdog of SBD is the kernel's softdog. It always reboots, and cannot reset a server that is halted or frozen.",
    {
      what: 'a software watchdog that always reboots',
      when: { events: ['reset-itself', 'fence-confirmed'] },
    },
  );
  if (sbd.watchdog === undefined || (paths.length > 0 && sbd.msgwait === undefined))
    addCaveat(
      sbd.at,
      `Your files do not include SBD's timeouts, so the twin uses the defaults. Add ${paths.length > 0 ? "the output of 'sbd -d <disk> dump' as sbd.txt" : '/etc/sysconfig/sbd'}.`,
      { what: 'the default timeouts of SBD', when: { events: ['reset-itself', 'fence-confirmed'] } },
    );
  reportUnusedOptions(layout);
  const variables = (server: Configuration): string[] => [
    ...Object.entries(copiedVariables).map(([name, otherwise]) => {
      const own = optionOf(server.sbd, name);
      return `${name}=${own === undefined ? otherwise : plainWord(own.value, name, own.at)}`;
    }),
    ...(paths.length > 0 ? [`SBD_DEVICE="${paths.join(';')}"`] : []),
    `SBD_WATCHDOG_TIMEOUT=${valuesOf(server)['sbd.watchdogTimeout'] ?? watchdog}`,
    ...Object.entries(fixedVariables).map(([name, value]) => `${name}=${value}`),
  ];
  return [
    ...layout.servers.map((each) =>
      file([each.node], '/etc/default/sbd', `${variables(each.configuration).join('\n')}\n`),
    ),
    ...paths.map((path) =>
      run(nodes.slice(0, 1), `Prepare ${path} for SBD`, [
        `sbd -d ${path} -1 ${watchdog} -4 ${numberSetting(settings, 'sbd.msgwait')} create`,
      ]),
    ),
    // Allocate the slots in advance: servers that start together would compete for a slot for longer than the
    // watchdog timeout.
    ...paths.flatMap((path) =>
      nodes.map((node) => run([node], `Take a slot of ${path}`, [`sbd -d ${path} allocate "$(uname -n)"`])),
    ),
    run(nodes, 'Load the watchdog and enable SBD', [
      'modprobe softdog; echo "modprobe softdog" >>/usr/local/lib/lab/disks.sh',
      'systemctl enable --no-reload sbd.service',
    ]),
  ];
}

/**
 * Returns a message if diskless SBD would never finish starting, because the quorum device may be slower than
 * the watchdog.
 */
export function sbdSettingProblems({ configuration }: Layout, settings: Settings): string[] {
  if (sbdOf(configuration)?.disks.length !== 0 || !('qdevice.sync_timeout' in settings)) return [];
  const syncMs = numberSetting(settings, 'qdevice.sync_timeout');
  const watchdog = numberSetting(settings, 'sbd.watchdogTimeout');
  const problem = `SBD does not start if qdevice.sync_timeout (${syncMs} ms) is longer than sbd.watchdogTimeout (${watchdog} s)`;
  return syncMs > 1000 * watchdog ? [problem] : [];
}

export function sbdTargets(layout: Layout, settings: Settings): Pick<FaultTargets, 'sbd'> {
  if (sbdOf(layout.configuration) === undefined) return {};
  const names = sbdDisks(layout).map(({ name }) => name);
  const disks = names.length > 0 && { disks: { node: storageHelper(layout) ?? '', names } };
  return { sbd: { watchdogMs: 1000 * numberSetting(settings, 'sbd.watchdogTimeout'), ...disks } };
}
