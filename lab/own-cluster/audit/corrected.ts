// Finds what a twin would correct, so that a pass of the twin says nothing about it.
import type { Configuration } from '../cluster.ts';
import { hostEntriesOf } from '../formats/hosts/read.ts';
import { peerNamesOf } from '../nodes.ts';
import { hasBug, mayHaveBug, packagedBugs, type PackagedBug } from '../packaged-bugs.ts';
import { finding, type AuditFinding, type Rule } from './finding.ts';
import { newerPortblock } from './newer-portblock.ts';

const hiddenByTwin = 'The twin corrects this, so its runs do not show it.';

export const packagedBug: Rule = (configuration) => [
  ...correctedBugs(configuration),
  ...newerPortblock(configuration),
];

const correctedBugs = (configuration: Configuration): AuditFinding[] =>
  Object.values(packagedBugs).flatMap((bug: PackagedBug) => {
    const at = bug.placeIn(configuration);
    if (at === undefined || !mayHaveBug(configuration, bug)) return [];
    const { releases, versions, part, flaw, consequence, remedy } = bug;
    const system = versions?.text ?? `Debian ${releases.join(' or ')}`;
    const isSure = hasBug(configuration, bug) === true;
    return finding('packaged-bug', severityOf(bug, isSure), at, {
      message: isSure
        ? `${versions ? 'With your versions' : 'On your release of Debian'}, ${part} ${flaw}.`
        : `If your servers run ${system}, ${part} ${flaw}.`,
      consequence: isSure ? consequence : `${consequence} ${hiddenByTwin}`,
      remedy: bug.remedyFor?.(configuration) ?? remedy,
      isNotReproducedByTwin: !isSure,
    });
  });

function severityOf({ isFatal }: PackagedBug, isSure: boolean): AuditFinding['severity'] {
  if (isFatal) return isSure ? 'serious' : 'warning';
  return isSure ? 'warning' : 'note';
}

/** Finds a name that Corosync uses, and that /etc/hosts maps to the loopback network, as Debian's installer does. */
export const loopbackName: Rule = (configuration) => {
  return peerNamesOf(configuration).flatMap((name) => {
    // The first line with a name counts.
    const entry = hostEntriesOf(configuration).find(({ names }) =>
      names.some((each) => each.toLowerCase() === name),
    );
    if (entry?.address.startsWith('127.') !== true) return [];
    return finding('loopback-name', 'warning', entry.at, {
      message: `Corosync finds a node by the name ${name}, which resolves to ${entry.address}.`,
      consequence: `Corosync binds to the loopback interface, and the servers do not see each other. ${hiddenByTwin}`,
      remedy: 'Remove the name from this line, or write addresses into corosync.conf.',
      isNotReproducedByTwin: true,
    });
  });
};
