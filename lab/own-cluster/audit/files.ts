import { basename } from 'node:path/posix';
import type { OwnCluster } from '../cluster.ts';
import { othersInWords } from '../input/collect.ts';
import { statementsOf, type Line, type Source } from '../source.ts';
import { counted, listed } from '../../util/counted.ts';
import { finding, type AuditFinding } from './finding.ts';

export function notRead(cluster: OwnCluster): AuditFinding[] {
  const { skipped, others } = cluster;
  const text = `lab did not use ${counted(others.length, 'file')}: ${listed(othersInWords(cluster), 8)}`;
  return [...skipped, ...others.slice(0, 1).map(({ file }) => ({ text, at: { file, line: 1 } }))].map(
    (each) =>
      finding('not-read', 'note', each.at, {
        message: `${each.text}.`,
        consequence: 'What is not read is neither checked nor part of the twin.',
        remedy: 'If it matters, see docs/own-clusters.md for the files that lab reads.',
      }),
  );
}

export function serversDiffer({ configurations: [first, ...further] }: OwnCluster): AuditFinding[] {
  // These lines name the server itself or its peer.
  const shared = (source: Source): Line[] =>
    statementsOf(source)
      .filter(({ text }) => !/^(?:ucast|bindnetaddr|stonith)/i.test(text))
      .map(({ text, at }) => ({ text: text.replace(/\s+/g, ' '), at }));
  const onlyIn = (one: Source, other: Source): AuditFinding[] => {
    const known = new Set(shared(other).map(({ text }) => text));
    return shared(one)
      .filter(({ text }) => !known.has(text))
      .map(({ text, at }) =>
        finding('servers-differ', 'warning', at, {
          message: `${other.file} does not have '${text}'.`,
          consequence: 'The cluster behaves differently after a failover.',
          remedy: 'Use the same file on both servers.',
        }),
      );
  };
  return further
    .flatMap(({ sources }) => sources)
    .filter(({ kind }) => ['ha.cf', 'haresources', 'corosync', 'drbd', 'exports', 'nfs.conf'].includes(kind))
    .flatMap((source) => {
      const other = first.sources.find(({ file }) => basename(file) === basename(source.file));
      return other === undefined ? [] : [...onlyIn(source, other), ...onlyIn(other, source)].slice(0, 1);
    });
}
