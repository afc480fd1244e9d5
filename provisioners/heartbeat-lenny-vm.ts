import type { Settings, Stack, Budget, Takeover } from '../lab/stack.ts';
import { phase } from '../lab/stack/phase-marker.ts';
import { flagSetting, numberSetting } from '../lab/stack/settings.ts';
import { article } from './heartbeat-lenny-vm/article.ts';
import { currentPlan } from './heartbeat-lenny-vm/current.ts';
import { layout, topology, guest, web } from './heartbeat-lenny-vm/layout.ts';
import { periodPlan } from './heartbeat-lenny-vm/period.ts';
import { settings, validate } from './heartbeat-lenny-vm/settings.ts';
import type { ClusterModel, HealthCheck, ServiceModel } from './model/cluster-model.ts';
import { mountPart, partCheckedBy } from './model/parts.ts';
import { relativeToMount, runOnReplicaCopy, replicaReader, withFsfreeze } from './model/replicas.ts';
import { serverNames } from './model/server-state.ts';
import { stackOf } from './model/stack-of.ts';
import { volumeOf, commonService } from './parts/cluster/machines.ts';
import { checkThat } from './parts/guest/conditions.ts';
import { storagePhases } from './parts/heartbeat/haresources-takeover.ts';
import { heartbeatLinks } from './parts/heartbeat/heartbeat-media.ts';
import { heartbeat } from './parts/heartbeat/manager.ts';
import { safeSettings } from './parts/heartbeat/safeguards.ts';
import { withPeriodEdition } from './parts/period-edition.ts';
import { fsckCommand, diskProblem, printFromDisk } from './parts/vm/vm-disk.ts';
import { fsckReportPage, guestWebRoot } from './parts/vm/vm-guest.ts';
import { consoleLog, parseConsoleLine } from './parts/vm/vm-host.ts';
import { httpRequest, webClients } from './parts/web/web-clients.ts';
import type { StoredAdvice } from '../lab/results/advice.ts';
import { stackTitles } from './parts/stack-titles.ts';

const { vm, service: address, port } = layout;
const diskImage = relativeToMount(guest.image, layout);

/**
 * Seconds allowed from the start of the virtual machine to its first response: booting the kernel, fsck, and
 * starting the web server. On emulated nodes this took 15 to 19 s, and twice as long on a busy host.
 */
const bootSeconds = { emulated: 45, accelerated: 10 };

const skipFsckAdvice: StoredAdvice = {
  change: 'run e2fsck without -f, so that it skips a clean file system; lab has no setting for this',
  risk: 'damage that the journal does not record stays undetected',
  source: 'e2fsck(8), -f',
};

/**
 * Checks that the virtual machine's file system was clean at boot. With `thorough`, also runs fsck on a copy
 * of each replica.
 */
const vmHealth: HealthCheck = async (lab, { thorough, active, signal = new AbortController().signal }) => {
  const failure = `the file system check of ${vm} failed`;
  const cleanAtBoot = `${vm} responds, and its file system was clean at boot`;
  const atBoot = await checkThat(cleanAtBoot, failure, async () => {
    const request = httpRequest({ address, port }, 'GET', fsckReportPage);
    const { stdout } = await lab.machine('sv01').exec(request, { timeoutMs: 40_000, signal });
    const report = Buffer.from(stdout.trim(), 'base64').toString('utf8').trim().replaceAll('\n', ', ');
    const fsckFoundNothing = report.startsWith('status 0,');
    return fsckFoundNothing ? [] : [`it was not clean at boot: ${report}`];
  });
  if (!thorough) return [atBoot];
  const problemsOn = async (node: string): Promise<string[]> => {
    const problem = diskProblem(await runOnReplicaCopy(lab, node, layout, fsckCommand(diskImage), signal));
    return problem === undefined ? [] : [`on ${node} ${problem}`];
  };
  const onDisks = await checkThat(`the file system of ${vm} is clean on both replicas`, failure, async () => {
    const [server, ...more] = active;
    if (server === undefined || more.length > 0) return ['it needs exactly one active server'];
    return (
      await withFsfreeze(lab, server, layout, () => Promise.all(serverNames(lab).map(problemsOn)), signal)
    ).flat();
  });
  return [atBoot, onDisks];
};

/**
 * A virtual machine on DRBD, which heartbeat restarts on the other server. From the article "Redundante
 * Servervirtualisierung" (2009).
 */
export const heartbeatLennyVm: Stack = withPeriodEdition(
  stackOf({
    name: 'heartbeat-lenny-vm',
    title: stackTitles['heartbeat-lenny-vm'],
    settings,
    recommended: safeSettings,
    validate,
    topology,
    plan: currentPlan,
    cluster,
  }),
  article,
  periodPlan,
);

function cluster(values: Settings): ClusterModel {
  const manager = heartbeat(values, {
    networks: ['crossover'],
    links: heartbeatLinks(layout.crossoverNic, values),
    log: layout.haLog,
  });
  return {
    // The console log of the virtual machine is monitored together with heartbeat's log.
    manager: {
      ...manager,
      logs: [...manager.logs, consoleLog],
      parse: (line) => parseConsoleLine(line) ?? manager.parse(line),
    },
    volumes: [volumeOf(layout, 'crossover', values)],
    services: [vmService(values)],
    health: vmHealth,
    packages: ['e2fsprogs'], // Each run records the versions of these packages,
    files: [consoleLog], // and keeps a copy of these files.
  };
}

/** A virtual machine with a web server, whose disk is a file on the replicated file system. */
function vmService(values: Settings): ServiceModel {
  return {
    ...commonService,
    title: vm,
    tcpPort: port,
    path: '/', // The path of the URL that the clients ask for.
    // If true, the cluster is healthy only while the first server is active.
    mustRunOnPreferred: flagSetting(values, 'autoFailback'),
    mountPoint: layout.mountPoint,
    parts: [
      mountPart(layout.mountPoint, layout.device),
      partCheckedBy('route', `ip -4 route show ${address}`, new RegExp(` dev ${layout.tap} `), [
        `has a route to ${address}`,
        `has no route to ${address}`,
      ]),
      partCheckedBy('vm', `/etc/ha.d/resource.d/vm ${vm} status`, /^running$/, [
        `${vm} runs`,
        `${vm} does not run`,
      ]),
    ],
    packages: ['user-mode-linux', 'busybox-static'], // Each run records their versions.
    daemons: [],
    // The phases of a start on the server `on`. The resource script announces the address before it boots the
    // virtual machine.
    starts: (on) => [
      ...storagePhases(on, { nextResource: 'vm' }),
      // An event of either of these two kinds ends the phase.
      phase('address', { on, ends: [['address-announced'], ['address-holder']] }),
      phase('boot', { on, governedBy: 'the kernel of the virtual machine' }),
      phase('fsck', { on, governedBy: 'e2fsck -f in the virtual machine', shorten: [skipFsckAdvice] }),
      phase('serve', { on }),
    ],
    terms: (takeover) => vmTerms(takeover, values),
    clients: webClients(web, values),
    // How to read the writers' records back from each replica, without the virtual machine.
    readRecordsOnServers: replicaReader(layout, (writers) =>
      printFromDisk(
        diskImage,
        writers.map(({ path }) => `${guestWebRoot}${path}`),
      ),
    ),
  };
}

/**
 * Returns what the virtual machine adds to a stall's budget. With vm.autostart=off nothing boots it, and the
 * run exceeds this budget.
 */
function vmTerms({ cause, emulated }: Takeover, values: Settings): Budget['terms'] {
  const machineKind = emulated ? 'emulated' : 'accelerated';
  const seconds = numberSetting(values, 'vm.stopSeconds');
  const reason = `vm.stopSeconds=${seconds}: after that it is killed`;
  return [
    ...(cause === 'planned'
      ? [{ name: 'shutdown of the virtual machine', seconds, from: reason, phases: ['release'] }]
      : []),
    {
      name: 'boot of the virtual machine',
      seconds: bootSeconds[machineKind],
      from: flagSetting(values, 'vm.autostart')
        ? `allowance to boot its kernel, run fsck and start its web server, on ${machineKind} machines`
        : 'usual allowance, although vm.autostart=off means that nothing boots it',
      phases: ['boot', 'fsck', 'serve'],
    },
  ];
}
