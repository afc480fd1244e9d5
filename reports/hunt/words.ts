import type { Situation } from '../../lab/results/hunts/hunt-ids.ts';
import type { HuntFinding, Violation, Hunt } from '../../lab/results/hunts/hunt.ts';
import { counted } from '../../lab/util/text/counted.ts';
import { formatDuration } from '../../lab/util/time/duration.ts';

const labels: Record<Violation['kind'], string> = {
  'lost-writes': 'Acknowledged writes are lost',
  'two-active': 'Two servers are active',
  'replicas-differ': 'The replicas differ',
  'kernel-crash': 'A kernel crashes',
  'failed-writes': 'Writes fail',
  'lost-lock': 'A file lock is lost',
  'no-service': 'Nothing takes over',
  'long-stall': 'Clients wait too long',
  'needs-operator': 'The cluster needs an operator',
};

export function headlineOf({ kind, cause, causeId }: Violation): string {
  if (kind === 'two-active') return labels[kind];
  // Without a `causeId`, `cause` only lists the faults, e.g. "after a power cut", so it follows the label
  // without a colon.
  return causeId === undefined ? `${labels[kind]} ${cause}` : `${labels[kind]}: ${cause}`;
}

export function summaryOf({ tries, findings, seconds, isComplete, missingShards }: Hunt): string {
  const shards = missingShards ? ` Missing or unfinished shards: ${missingShards.join(', ')}.` : '';
  // Count the distinct server states seen at or after each try's last step. `isMissed` means that a step
  // could not be executed.
  const completedTries = tries.filter(({ outcome }) => !outcome.isMissed);
  const statesAfterLastStep = tries.flatMap(({ outcome }) => outcome.moments);
  const states = new Set([...completedTries, ...statesAfterLastStep].map(({ servers }) => servers.words));
  return `${counted(tries.length, 'try', 'tries')} in ${formatDuration(seconds)} reached ${counted(states.size, 'combination')} of server and replica states. ${findings.length === 0 ? 'No finding' : counted(findings.length, 'finding')}.${isComplete ? '' : ' The hunt is not complete.'}${shards}`;
}

/** Returns the sentences that follow the steps of a finding. */
export function detailsOf({ harm, seen, firstTry, windows: delays, replay, remedy }: HuntFinding): string[] {
  return [
    `Found: ${harm.message}.`,
    `Seen in ${counted(seen, 'try', 'tries')}, first in try ${firstTry}.`,
    ...delays.map(({ step, holds: longestHarmfulDelay, fails: harmlessDelay }) =>
      longestHarmfulDelay === 0
        ? `It does not happen if step ${step} is delayed by another ${harmlessDelay ?? 0} s.`
        : `It still happens if step ${step} is delayed by another ${longestHarmfulDelay} s${harmlessDelay === null ? '' : `, but not by ${harmlessDelay} s`}.`,
    ),
    replay === undefined
      ? 'It has not been reduced to the fewest steps and replayed yet.'
      : replay.isIdentical
        ? 'A second run was identical.'
        : 'A second run was NOT identical, which is a bug in lab.',
    ...(remedy === undefined ? [] : [`With ${remedy.setting}, ${effectOf(remedy)}.`]),
  ];
}

function effectOf({ harm, doubt, excused }: NonNullable<HuntFinding['remedy']>): string {
  if (harm !== null) return `these steps still do harm. ${headlineOf(harm)}`;
  if (doubt !== undefined) return `the run could not be judged: ${doubt}`;
  if (excused !== undefined) return `the only harm left comes from an unavoidable outage: ${excused}`;
  return 'these steps do no harm';
}

const situations: readonly [string, Situation][] = [
  ['during a takeover', 'takeover'],
  ['during a resync', 'resync'],
  ['during fencing', 'fencing'],
  ['while a server boots or joins', 'boot'],
  ['while a replica has old data', 'old-data'],
  ['while both servers are down', 'both-down'],
];

/** Returns what the hunt has not tried or not counted, so that "no finding" is not mistaken for proof. */
export function gapsOf({ tries, actions }: Hunt): string[] {
  // Leave out the tries in which a step could not be executed (`isMissed`), and those that could not be
  // judged (`doubt`).
  const validTries = tries.filter(({ outcome }) => !outcome.isMissed && outcome.doubt === undefined);
  const unused = actions.filter(
    (action) => !validTries.some(({ steps }) => steps.some((step) => step.do === action)),
  );
  const unseen = situations
    .filter(([, id]) => !validTries.some(({ servers }) => servers.situations.includes(id)))
    .map(([words]) => words);
  const excused = tries.flatMap(({ outcome }, n) => (outcome.excused === undefined ? [] : `try ${n + 1}`));
  return [
    ...(excused.length === 0
      ? []
      : [
          `Writes failed or a lock was lost in ${excused.join(', ')}. That is not a finding, because the outage was unavoidable.`,
        ]),
    ...(unused.length === 0 ? [] : [`Never tried: ${unused.join(', ')}.`]),
    ...(unseen.length === 0 ? [] : [`No step was tried ${unseen.join('; nor ')}.`]),
    'A hunt cannot see races between the CPUs of a server, or disks that ignore flushes.',
  ];
}

/**
 * Lists the tries (runs of the hunt) that could not be judged, each with the reason, which is stored as
 * `doubt`.
 */
export function inconclusiveTries({ tries }: Hunt): string[] {
  return tries.flatMap(({ outcome: { doubt } }, n) => (doubt === undefined ? [] : `try ${n + 1}: ${doubt}`));
}
