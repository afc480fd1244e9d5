import { basename } from 'node:path/posix';
import type { Cluster } from '../own-cluster/cluster.ts';
import { notRead, placeholder, rejected, serversDiffer } from './files.ts';
import { severities, type Finding, type Rule } from './finding.ts';
import { ignoredFile, noFencing, unknownNode, votes } from './membership.ts';
import { addressBeforeExport, serverScope, stateStaysBehind, waitsForLease } from './nfs.ts';
import {
  handlerNeverCalled,
  handlerOfOtherVersion,
  needsDrbd9,
  neverPromoted,
  storageFollowsService,
  twoPrimaries,
} from './storage.ts';
import { unknownOption } from './unknown-option.ts';
import { keepalivedPromotes } from './keepalived.ts';
import { sbdWithoutMajority, watchdogBeforeVote, watchdogWithoutSbd } from './sbd.ts';

const rules: readonly Rule[] = [
  noFencing,
  keepalivedPromotes,
  watchdogWithoutSbd,
  sbdWithoutMajority,
  watchdogBeforeVote,
  unknownNode,
  ignoredFile,
  votes,
  twoPrimaries,
  handlerNeverCalled,
  handlerOfOtherVersion,
  needsDrbd9,
  neverPromoted,
  storageFollowsService,
  waitsForLease,
  stateStaysBehind,
  serverScope,
  addressBeforeExport,
  unknownOption,
  rejected,
];

/** Returns what is wrong with a cluster, the most serious first. What both servers have is reported once. */
export function audit(cluster: Cluster): Finding[] {
  const keyOf = ({ id, file, line, remedy }: Finding): string =>
    [id, basename(file), line, remedy].join('\n');
  return [
    ...placeholder(cluster),
    ...cluster.configurations.flatMap((configuration) => rules.flatMap((rule) => rule(configuration))),
    ...serversDiffer(cluster),
    ...notRead(cluster),
  ]
    .filter(
      (each, n, all) =>
        !all
          .slice(0, n)
          .some(
            (other) =>
              keyOf(other) === keyOf(each) && (other.file !== each.file || other.message === each.message),
          ),
    )
    .sort((a, b) => severities.indexOf(a.severity) - severities.indexOf(b.severity));
}
