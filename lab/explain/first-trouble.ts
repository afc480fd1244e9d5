// The earliest problem of each server that the healthy cluster never showed, whatever the rules have found. It is
// evidence, and never a "because".
import type { RunRecord } from '../results/record.ts';
import { finalRepairMs } from '../results/clients/final-repair.ts';
import { reasonOf, type Quote, isAgentLine, templateOf } from '../software/log-lines.ts';
import { isFromManager, repeatsOthers } from '../software/trouble.ts';
import { runOf, type Run } from './evidence/run.ts';
import { newTroubles } from './evidence/telling-lines.ts';
import { distinctBy } from '../util/distinct-by.ts';
import { quotableLines } from './evidence/quotes.ts';
import { actionsOf } from './evidence/actions.ts';
import { wordings } from '../software/programs.ts';
import type { TimelineEvent } from '../results/events/timeline.ts';

export interface FirstTrouble extends Quote {
  atMs: number;
  /** What the same agent said next. It often tells what the agent did about the problem. */
  next: string | undefined;
}

/** Returns one line for each server that has one, the earliest first. Servers with the same line count once. */
export function firstTroubles(record: RunRecord): FirstTrouble[] {
  // An older record does not tell what the healthy cluster logged.
  if (record.healthyLogs === undefined) return [];
  const run = runOf(record);
  const span = { fromMs: 0, toMs: finalRepairMs(record) ?? lastWriteMs(record) };
  const lines = newTroubles(run, span).filter((line) => !isSecondHand(line) && !isHarmless(line, run));
  const firsts = distinctBy(lines, ({ node = '' }) => node);
  return distinctBy(firsts, ({ text }) => templateOf(text)).map((line) => {
    const quote = reasonOf(line);
    const later = isAgentLine(quote.program)
      ? quotableLines(run, { fromMs: line.atMs, toMs: line.atMs + 1000 }, { server: line.node })
      : [];
    const next = later
      .map(reasonOf)
      .find(({ program, text }) => program === quote.program && text !== quote.text);
    return { ...quote, atMs: line.atMs, next: next?.text };
  });
}

/** After the last write, lab reads the data back, which provokes lines of its own. */
function lastWriteMs({ clients, durationMs }: RunRecord): number {
  const endsMs = clients.flatMap(({ samples }) => samples.endMs.at(-1) ?? durationMs);
  return clients.length === 0 ? durationMs : Math.max(...endsMs);
}

/** Pacemaker and Corosync mostly repeat what others have said. Nobody else reports a probe that has failed. */
function isSecondHand(line: TimelineEvent): boolean {
  const isFromPacemaker =
    repeatsOthers(reasonOf(line).program) || (line.kind !== 'log' && isFromManager(line));
  return isFromPacemaker && line.shows !== 'probe-failed';
}

/** Programs complain at every start, and so do agents during actions that then succeed. */
function isHarmless({ text, atMs, node }: TimelineEvent, run: Run): boolean {
  if (wordings.some(({ firstStart }) => firstStart?.test(text))) return true;
  // A stop may upset the peer, too.
  return actionsOf(run).some(
    ({ end, hasFailed, isStop, server, fromMs, toMs }) =>
      end !== undefined && !hasFailed && fromMs <= atMs && atMs <= toMs && (isStop || server === node),
  );
}
