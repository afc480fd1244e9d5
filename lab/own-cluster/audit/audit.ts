import type { OwnCluster } from '../cluster.ts';
import { sharedName } from '../formats/drbd/includes.ts';
import { addressInUse } from './address-in-use.ts';
import type { Answers } from './ask/answers.ts';
import { copiedLater } from './copied-later.ts';
import { missingParts, uncheckedData, unparsedParts } from './coverage.ts';
import { differentSecrets, missingCopies, serversDiffer } from './servers-differ.ts';
import { loopbackName, packagedBug } from './corrected.ts';
import { brokenChains } from './data/broken-chains.ts';
import { asyncDatabases } from './data/own-replication.ts';
import { unguardedDisks } from './data/guarded-disks.ts';
import { startsAtBoot } from './at-boot.ts';
import { earlyAcknowledgement, lazyWrites, oneReplica } from './durability.ts';
import { fenceRace, heartbeatFenceRace } from './fence-race.ts';
import {
  fenceDelayTooLong,
  sameController,
  sbdWithoutMajority,
  skipsFencing,
  watchdogShorterThanQdeviceTimeout,
  watchdogWithoutSbd,
} from './fencing.ts';
import { severities, type AuditFinding, type Rule } from './finding.ts';
import { addressBeforeLun, nameRefusedByLio } from './iscsi.ts';
import { forcedPromotion, promotesStaleData, stopKeepsDisk } from './keepalived.ts';
import { ignoredFile, unknownNode } from './membership.ts';
import { addressBeforeExport, clientList, serverScope, stateStaysBehind, waitsForLease } from './nfs.ts';
import { unmanagedExports } from './unmanaged-exports.ts';
import { noFencing } from './no-fencing.ts';
import { addressElsewhere, notTiedToData, unknownDataLocation } from './placement.ts';
import { clientLinkNotMonitored, ignoresQuorum, oneLink, votes } from './quorum.ts';
import { rejectedByAgent, rejectedByCorosync, rejectedByPacemaker } from './rejected.ts';
import { handlerOfOtherVersion, needsDrbd9, riskyOptions, hangingHandler } from './replication.ts';
import { staleDataProtection } from './stale-data.ts';
import { neverPromoted, promotedTwice, runsTwice, twoPrimaries, withoutNotify } from './storage.ts';
import { failsBack, noTakeover, notRestarted, notMonitored } from './takeover.ts';
import { unusedParts } from './unused-files.ts';
import { unknownOption } from './known-options.ts';
import { auditElection } from './vrrp/audit-election.ts';
import { unwatchedService } from './unwatched-service.ts';

const rules: readonly Rule[] = [
  ...[noFencing, sameController, skipsFencing, fenceDelayTooLong, fenceRace, heartbeatFenceRace],
  ...[forcedPromotion, stopKeepsDisk, promotesStaleData, copiedLater],
  ...[packagedBug, loopbackName],
  ...[watchdogWithoutSbd, sbdWithoutMajority, watchdogShorterThanQdeviceTimeout],
  ...[unknownNode, addressInUse, ignoredFile, votes, ignoresQuorum, oneLink, clientLinkNotMonitored],
  ...[twoPrimaries, promotedTwice, staleDataProtection, handlerOfOtherVersion, needsDrbd9, riskyOptions],
  ...[earlyAcknowledgement, asyncDatabases, brokenChains, oneReplica, hangingHandler],
  ...[lazyWrites, startsAtBoot, unguardedDisks, unmanagedExports],
  ...[neverPromoted, withoutNotify, runsTwice, notTiedToData, addressElsewhere],
  ...[noTakeover, failsBack, notRestarted, notMonitored],
  ...[clientList, waitsForLease, stateStaysBehind, serverScope, addressBeforeExport, addressBeforeLun],
  ...[
    unknownOption,
    rejectedByPacemaker,
    rejectedByAgent,
    nameRefusedByLio,
    rejectedByCorosync,
    missingParts,
    unknownDataLocation,
  ],
];

/**
 * Returns what is wrong with a cluster, the most serious finding first. A finding that both servers have is
 * reported once.
 * @param answers what Pacemaker's and Corosync's tools say about each server's files; without them, some
 *   rules find nothing
 */
export function audit(cluster: OwnCluster, answers: readonly Answers[] = []): AuditFinding[] {
  const seen = new Map<string, { files: Set<string>; messages: Set<string> }>();
  const isNew = (each: AuditFinding): boolean => {
    const key = [each.id, sharedName(cluster.configurations, each.file), each.line, each.remedy].join('\n');
    const similar = seen.getOrInsertComputed(key, () => ({ files: new Set(), messages: new Set() }));
    similar.files.add(each.file);
    const isRepeated = similar.messages.has(each.message);
    similar.messages.add(each.message);
    const isOtherServersCopy = similar.files.size > 1;
    return !isOtherServersCopy && !isRepeated;
  };
  const ofElection = auditElection(cluster).findings;
  const ofRules = cluster.configurations.flatMap((configuration, n) =>
    rules.flatMap((rule) => rule(configuration, answers[n] ?? {}, cluster)),
  );
  return [
    ...unparsedParts(cluster),
    ...ofRules,
    ...uncheckedData(cluster, ofRules),
    ...serversDiffer(cluster),
    ...missingCopies(cluster),
    ...differentSecrets(cluster, ofElection),
    ...ofElection,
    ...unwatchedService(cluster),
    ...unusedParts(cluster),
  ]
    .filter(isNew)
    .sort((a, b) => severities.indexOf(a.severity) - severities.indexOf(b.severity));
}
