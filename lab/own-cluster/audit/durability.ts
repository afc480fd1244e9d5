import type { Configuration } from '../cluster.ts';
import type { Host } from '../model/drbd.ts';
import { membersOn, clusterMembersOf } from '../nodes.ts';
import { drbdResourceOf, kindOf, writableExports, metaOf, resourcesOf } from '../resources.ts';
import { optionOf, valueOf } from '../source.ts';
import { isLazy, serviceSettingsOf, unsafeSettingsOf } from './data/service-settings.ts';
import { finding, seriousIf, type AuditFinding, type Rule } from './finding.ts';
import { drbdOptionLists } from './replication.ts';

const areClusterNodes = (configuration: Configuration, hosts: readonly Host[]): boolean =>
  hosts.length > 0 &&
  hosts.every((host) => membersOn(clusterMembersOf(configuration), host, hosts).length > 0);

/** Finds settings that acknowledge a write before it is safely stored on both servers. */
export const earlyAcknowledgement: Rule = (configuration) => [
  ...writableExports(configuration)
    .filter(({ options }) => options.findLast((each) => /^a?sync$/.test(each)) === 'async')
    .map(({ directory, at }) =>
      finding('async-export', 'serious', at, {
        message: `${directory} is exported with async.`,
        consequence:
          'The server acknowledges writes that are only in its memory, even after fsync. A crash loses them.',
        remedy: 'Export it with sync.',
      }),
    ),
  ...drbdOptionLists(configuration).flatMap((options, n) => {
    const protocol = optionOf(options, 'protocol');
    if (protocol === undefined || !/^[AB]$/i.test(protocol.value)) return [];
    // Protocols A and B are the usual choice for a remote replica outside the cluster, so that case is only a
    // warning.
    const { hosts = [] } = configuration.drbd?.resources[n] ?? {};
    const isPeerInCluster = configuration.keepalived !== undefined || areClusterNodes(configuration, hosts);
    return finding('async-replication', seriousIf(isPeerInCluster), protocol.at, {
      message: `DRBD uses protocol ${protocol.value}, so it does not wait for the disk of its peer.`,
      consequence: `${isPeerInCluster ? 'The' : 'Unless the peer is only a backup, the'} last acknowledged writes can be lost if ${/A/i.test(protocol.value) ? 'the active server crashes' : 'both servers lose power'}.`,
      remedy: 'Use protocol C between servers that take over from each other.',
      about: [protocol.value.toUpperCase()],
      set: ['drbd.protocol=C'],
    });
  }),
  ...drbdOptionLists(configuration).flatMap((options) => {
    const off = options.find(
      ({ name }) => /^(?:disk|md)-flushes$/.test(name) && valueOf(options, name) === 'no',
    );
    if (off === undefined) return [];
    return finding('no-flushes', 'warning', off.at, {
      message: `${off.name} is off.`,
      consequence:
        'Unless the disk caches are non-volatile, a power cut can lose writes on a replica that DRBD still considers up to date.',
      remedy: 'Switch it on.',
    });
  }),
];

/** Finds the options with which a database or Samba confirms a write that it has not flushed. */
export const lazyWrites: Rule = (configuration) =>
  serviceSettingsOf(configuration).flatMap((service) =>
    unsafeSettingsOf(service)
      .filter(isLazy)
      .map(({ name, value, at, rule }) =>
        finding('lazy-writes', seriousIf(rule.isConditional !== true), at, {
          message: `${service.resource.id} runs with ${name}=${value}.`,
          consequence: rule.harm,
          remedy: `Set ${name}=${rule.advised} on every server, or accept the risk in lab.yaml. Writes get slower, and lab has not tried your load.`,
          ...((rule.isConditional === true || kindOf(service.resource) === 'other') && {
            isKinderInTwin: true,
          }),
        }),
      ),
  );

export function oneReplica(configuration: Configuration): AuditFinding[] {
  return resourcesOf(configuration, 'drbd').flatMap((disk) => {
    const cloneMax = metaOf(configuration, disk, 'clone-max');
    const { hosts = [] } = drbdResourceOf(configuration, disk) ?? {};
    // clone-max=1 is correct if the DRBD peer is at another site.
    if (cloneMax?.value !== '1' || hosts.length < 2 || !areClusterNodes(configuration, hosts)) return [];
    return finding('not-replicated', 'serious', cloneMax.at, {
      message: `${disk.id} has clone-max=1, so DRBD runs on only one server.`,
      consequence: 'The other server receives no writes. It cannot take over, or does so with old data.',
      remedy: `Set clone-max=${hosts.length}.`,
    });
  });
}
