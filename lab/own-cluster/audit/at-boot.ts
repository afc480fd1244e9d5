// Finds what the servers start or mount at boot, although the cluster manager should be the only one to do that.
import type { Configuration, OwnCluster } from '../cluster.ts';
import type { Resource } from '../model/resource.ts';
import { allMountsOf, isBelow, isInNoClone, kindOf, movingWith, ownerOf, resourcesOf } from '../resources.ts';
import { sourcesOf, statementsOf, type Line } from '../source.ts';
import { mountPointOf, traceDevice } from './data/chain.ts';
import { deviceOf, drbdResourceOn, identityOf } from './data/devices.ts';
import { isSameProgram, unitNameOf } from './data/files-of-resource.ts';
import { isStorage, managesStorage } from './data/keeps-data.ts';
import { finding, type AuditFinding, type Rule } from './finding.ts';
import { clusterFileSystems } from './storage.ts';
import { managerFactsOf } from '../managers.ts';

export const startsAtBoot: Rule = (configuration, _answers, cluster) => [
  ...enabledServices(configuration, cluster),
  ...fstabLinesOf(configuration, cluster).flatMap((line) => bootMount(configuration, line) ?? []),
];

function enabledServices(configuration: Configuration, { bootSettings }: OwnCluster): AuditFinding[] {
  const hasAgents = managerFactsOf(configuration)?.hasAgents === true;
  const mustRunOnce = (resource: Resource): boolean =>
    isInNoClone(resource) &&
    (!isStorage(resource) || managesStorage(resource)) &&
    !['address', 'fence', 'ping'].includes(kindOf(resource)) &&
    // The scripts of keepalived often restart a service that runs everywhere, and tgtd must run before its agent.
    (hasAgents ? resource.type !== 'iSCSITarget' : movingWith(configuration, resource).some(isStorage));
  const resources = resourcesOf(configuration).filter(mustRunOnce);
  return bootSettings.flatMap(({ kind, text: unit, at }) => {
    const runsIt = (each: Resource): boolean =>
      [each, ...(each.ownScript?.services ?? [])].some((one) => isSameService(one, unit));
    const resource = kind === 'unit' ? resources.find(runsIt) : undefined;
    if (resource === undefined) return [];
    return finding('starts-at-boot', 'warning', at, {
      message: `${unit} is enabled at boot, although the cluster starts it as ${resource.id}.`,
      consequence:
        'After a reboot it may run beside the active server, without its disk. The cluster may then restart the service, or it may write to the local disk.',
      remedy: `Disable ${unit} on every server, without stopping it.`,
      isKinderInTwin: true,
    });
  });
}

function isSameService(resource: Resource, unit: string): boolean {
  const name = unitNameOf(resource);
  // Another instance of a template is another service.
  if (unit.includes('@') && name.includes('@')) return name === unit;
  return name === unit || (kindOf(resource) !== 'other' && isSameProgram(name, unit));
}

function fstabLinesOf(configuration: Configuration, { bootSettings }: OwnCluster): Line[] {
  return [
    ...sourcesOf(configuration, 'fstab').flatMap((source) => statementsOf(source)),
    ...bootSettings.filter(({ kind }) => kind === 'mount'),
  ];
}

const remedy =
  'Add noauto to the options of this line on every server, and remove any x-systemd.automount. Do not unmount anything.';

function bootMount(configuration: Configuration, { text, at }: Line): AuditFinding | undefined {
  const [device = '', folder = '', type = '', written = ''] = text.trim().split(/\s+/);
  const options = written.split(',');
  if (options.includes('noauto') && !options.includes('x-systemd.automount')) return undefined;
  if (clusterFileSystems.includes(type) || !/^(?:\/dev\/|\w+=)/.test(device)) return undefined;
  const report = (severity: AuditFinding['severity'], message: string, consequence: string): AuditFinding =>
    finding('starts-at-boot', severity, at, { message, consequence, remedy, isKinderInTwin: true });
  const replica = drbdResourceOn(configuration, device);
  if (replica !== undefined)
    return report(
      'serious',
      `This line mounts ${device} at boot, which is the backing disk of the DRBD resource ${replica.name}.`,
      'DRBD cannot attach a mounted disk. What is written there is not replicated, and can be lost.',
    );
  const mounts = allMountsOf(configuration).filter((each) => isInNoClone(ownerOf(configuration, each)));
  const mount = mounts.find(
    (each) => identityOf(configuration, deviceOf(each) ?? '') === identityOf(configuration, device),
  );
  if (mount === undefined) {
    const covered = mounts.find(
      (each) => isBelow(folder, mountPointOf(each)) && isBelow(mountPointOf(each), folder),
    );
    if (covered === undefined) return undefined;
    return finding('not-checked', 'warning', at, {
      message: `This line mounts ${device} on ${folder} at boot, and lab cannot tell whether that is the disk of ${covered.id}.`,
      consequence:
        'If it is, two servers mount it at once. If not, the service may use it instead of its own disk.',
      remedy,
      isKinderInTwin: true,
    });
  }
  const message = `This line mounts ${device} at boot, although the cluster mounts it on one server.`;
  if (isSharedDisk(configuration, mount))
    return report(
      'serious',
      message,
      'A server that boots mounts it while the other has it, which destroys the file system.',
    );
  const mayFail = options.some((each) => ['nofail', '_netdev', 'noauto'].includes(each));
  return mayFail
    ? report(
        'warning',
        message,
        'A server that boots may take the disk before the cluster has decided where the service runs.',
      )
    : report(
        'serious',
        message,
        'That mount fails on a standby, which then stops in emergency mode, so nothing takes over.',
      );
}

function isSharedDisk(configuration: Configuration, mount: Resource): boolean {
  const { end } = traceDevice(configuration, mount) ?? {};
  // The cluster activates a volume group on one server only.
  const isLabelled = end?.kind === 'hidden-disks' && end.disks.length === 0 && end.name === deviceOf(mount);
  return end?.kind === 'disk' || isLabelled;
}
