import type { Advice } from '../../lab/results/record.ts';
import type { Budget, Settings, Takeover } from '../../lab/stack.ts';
import { phase } from '../../lab/stack/phase-marker.ts';
import { flagSetting, numberSetting } from '../../lab/stack/settings.ts';
import type { HealthCheck, ServiceModel } from '../model/cluster-model.ts';
import { mountPart, partShownBy } from '../model/parts.ts';
import { belowRoot, onReplica, storedOn, whileFrozen } from '../model/replicas.ts';
import { serverNames } from '../model/server-state.ts';
import { commonService } from '../parts/cluster/machines.ts';
import { tried } from '../parts/guest/conditions.ts';
import { storagePhases } from '../parts/heartbeat/haresources-takeover.ts';
import { checkDisk, diskProblem, printFromDisk } from '../parts/vm/vm-disk.ts';
import { bootReport, guestPages } from '../parts/vm/vm-guest.ts';
import { httpRequest, webClients } from '../parts/web/web-clients.ts';
import { guest, layout, web } from './layout.ts';

const { vm, service: address, port } = layout;
const disk = belowRoot(guest.image, layout);

/**
 * Seconds allowed from the start of the virtual machine to its first response: booting the kernel, fsck, and starting the web server. On
 * emulated nodes this took 15 to 19 s, and twice as long on a busy host.
 */
const bootSeconds = { emulated: 45, accelerated: 10 };

const skipCleanCheck: Advice = {
  change: 'run e2fsck without -f, so that it skips a clean file system; lab has no setting for this',
  risk: 'damage that the journal does not record stays undetected',
  source: 'e2fsck(8), -f',
};

/** A virtual machine with a web server, whose disk is a file on the replicated file system. */
export function vmService(settings: Settings): ServiceModel {
  return {
    ...commonService,
    title: vm,
    tcpPort: port,
    path: '/',
    needsPreferred: flagSetting(settings, 'autoFailback'),
    mountPoint: layout.mountPoint,
    parts: [
      mountPart(layout.mountPoint, layout.device),
      partShownBy('route', `ip -4 route show ${address}`, new RegExp(` dev ${layout.tap} `), [
        `has a route to ${address}`,
        `has no route to ${address}`,
      ]),
      partShownBy('vm', `/etc/ha.d/resource.d/vm ${vm} status`, /^running$/, [
        `${vm} runs`,
        `${vm} does not run`,
      ]),
    ],
    packages: ['user-mode-linux', 'busybox-static'],
    daemons: [],
    // The phases of a start on the server `on`. The resource script announces the address before it boots the virtual machine.
    starts: (on) => [
      ...storagePhases(on, 'vm'),
      // Either event ends the phase. Each is written as [kind, subject], here without a subject.
      phase('address', { on, ends: [['address-announced'], ['address-holder']] }),
      phase('boot', { on, governedBy: 'the kernel of the virtual machine' }),
      phase('fsck', { on, governedBy: 'e2fsck -f in the virtual machine', shorten: [skipCleanCheck] }),
      phase('serve', { on }),
    ],
    terms: (takeover) => vmTerms(takeover, settings),
    clients: webClients(web, settings),
    stored: storedOn(layout, (writers) =>
      printFromDisk(
        disk,
        writers.map(({ path }) => `${guestPages}${path}`),
      ),
    ),
  };
}

/** The budget is the same with vm.autostart=off, so that a run fails if nothing starts the virtual machine. */
function vmTerms({ cause, emulated }: Takeover, settings: Settings): Budget['terms'] {
  const machineKind = emulated ? 'emulated' : 'accelerated';
  const seconds = numberSetting(settings, 'vm.stopSeconds');
  const from = `vm.stopSeconds=${seconds}: after that it is killed`;
  return [
    ...(cause === 'planned'
      ? [{ name: 'shutdown of the virtual machine', seconds, from, phases: ['release'] }]
      : []),
    {
      name: 'boot of the virtual machine',
      seconds: bootSeconds[machineKind],
      from: flagSetting(settings, 'vm.autostart')
        ? `allowance for its kernel, the check of its file system and its server, on ${machineKind} machines`
        : 'usual allowance, although vm.autostart=off means that nothing boots it',
      phases: ['boot', 'fsck', 'serve'],
    },
  ];
}

/** The file system of the virtual machine must have been clean at its boot, and be clean on both replicas. */
export const vmHealth: HealthCheck = async (
  lab,
  { thorough, active, signal = new AbortController().signal },
) => {
  const prefix = `the check of the file system of ${vm} failed`;
  // `tried` returns a health condition with this title. It fails if the function throws or returns problems; those follow `prefix`.
  const atBoot = await tried(`${vm} responds, and its file system was clean at boot`, prefix, async () => {
    const request = httpRequest({ address, port }, 'GET', bootReport);
    const { stdout } = await lab.machine('sv01').exec(request, { timeoutMs: 40_000, signal });
    const report = Buffer.from(stdout.trim(), 'base64').toString('utf8').trim().replaceAll('\n', ', ');
    const fsckFoundNothing = report.startsWith('status 0,');
    return fsckFoundNothing ? [] : [`it was not clean at boot: ${report}`];
  });
  if (!thorough) return [atBoot];
  const problemsOn = async (node: string): Promise<string[]> => {
    const problem = diskProblem(await onReplica(lab, node, layout, checkDisk(disk), signal));
    return problem === undefined ? [] : [`on ${node} ${problem}`];
  };
  const onReplicas = await tried(`the file system of ${vm} is clean on both replicas`, prefix, async () => {
    const [server, ...more] = active;
    if (server === undefined || more.length > 0) return ['none or both of the servers are active'];
    return (
      await whileFrozen(lab, server, layout, () => Promise.all(serverNames(lab).map(problemsOn)), signal)
    ).flat();
  });
  return [atBoot, onReplicas];
};
