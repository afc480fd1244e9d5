// The lines of the user's files that a record keeps, so that reports can cite them.
import type { Configuration } from '../../lab/own-cluster/cluster.ts';
import {
  statementsOf,
  wordPattern,
  type Line,
  type Option,
  type Source,
} from '../../lab/own-cluster/source.ts';
import type { SettingLine, Statement } from '../../lab/results/cluster/twin-facts.ts';
import { memoised } from '../../lab/util/memoised.ts';
import { withoutFreeText } from '../../lab/own-cluster/patch/comments.ts';
import { tunablesOf } from '../../lab/own-cluster/patch/edits/tunables.ts';

/** Returns the last line in the user's files that sets each setting. */
export function settingLines(configuration: Configuration): Record<string, SettingLine> {
  const byFile = Map.groupBy(configuration.sources, ({ file }) => file);
  const textLinesOf = memoised(({ text }: Source) => text.split('\n'));
  return Object.fromEntries(
    [...tunablesOf(configuration).values()].flatMap(({ setting, written }) =>
      written.slice(-1).flatMap((option) => {
        const line = (byFile.get(option.at.file) ?? [])
          .map((source) => textLinesOf(source)[option.at.line - 1])
          .find(Boolean);
        const parts = splitLine(withoutFreeText(line?.trim() ?? ''), option);
        return parts === undefined ? [] : [[setting.name, { ...option.at, ...parts }] as const];
      }),
    ),
  );
}

/**
 * Splits a line around an option's value. Handles `name value`, `name: value`, `name=value`, `(name) : value`
 * and a CIB's nvpair.
 */
function splitLine(line: string, { name, value }: Option): Pick<SettingLine, 'before' | 'after'> | undefined {
  const [, before, after = ''] =
    new RegExp(`^(.*?${wordPattern(name)}(?:" value)?[\\s:="')]+)${wordPattern(value)}(.*)$`, 'i').exec(
      line,
    ) ?? [];
  return before === undefined ? undefined : { before, after };
}

const citable = [
  // Resources and constraints
  /^<?primitive|(?:resource|stonith) create|::|location|<expression|group|order|interleave|utilization/i,
  // keepalived
  /^(?:script|user)\s|track_|weight|priority|notify|shutdown|garp|preempt|advert_int|vrrp_strict/i,
  /drbdadm|fence-peer|pri-|time|delay|sleep|^\/\S* +\S*\(/i, // DRBD, timers and exports
];

/** A script has only the comments that `statementsOf` removes. */
function statementsWithoutFreeText(source: Source): Line[] {
  const statements = statementsOf(source);
  if (source.kind === 'verbatim') return statements;
  return statements.map(({ text, at }) => ({ text: withoutFreeText(text), at }));
}

/** Returns the lines that a report may cite as the reason for what a cluster did. */
export function citableLines(configurations: readonly Configuration[]): Statement[] {
  return [...new Set(configurations.flatMap(({ sources }) => sources))]
    .filter(({ kind }) => kind !== 'hosts')
    .flatMap(statementsWithoutFreeText)
    .filter(({ text }) => citable.some((pattern) => pattern.test(text)))
    .slice(0, 500)
    .map(({ text, at }) => ({ ...at, text: text.replace(/\s+/g, ' ').slice(0, 300) }));
}
