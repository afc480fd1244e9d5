import { isAboutResource, reasonOf, reasonsIn, type Quote } from '../../software/log-lines.ts';
import { isResultFor } from '../../software/pacemaker/log.ts';
import type { TimelineEvent } from '../../results/events/timeline.ts';
import { between, matches, type Pattern } from './events.ts';
import { isAboutLostPeer, wasLoggedWhenHealthy } from './routine.ts';
import type { Run } from './run.ts';
import { stateAt, type Span } from './states.ts';
import { isAbout, type LogTopic } from '../../software/programs.ts';

interface QuoteFilter {
  /** Default: all servers. */
  server?: string | undefined;
  /**
   * Also takes the lines of this resource's agent that report no problem. `any` takes those of programs that
   * are no agents.
   */
  resource?: string | undefined;
  /** Takes only the lines about one of these topics. */
  about?: readonly LogTopic[];
  source?: 'kernel';
  without?: readonly TimelineEvent[];
}

const maxQuotes = 6;

/** Events of other kinds, and lines with these labels, get their own rows in a story. */
const quotedKinds: Pattern = {
  kind: ['log', 'replication-silent', 'resource-failed', 'fence-failed', 'link-dead'],
};
const toldElsewhere: Pattern = { shows: ['barred', 'fault-state', 'failure-expired', 'to-be-fenced'] };

/** Returns what the servers logged about problems in a span of time, with the most telling line first. */
export function quotesOf(run: Run, span: Span, filter: QuoteFilter = {}): Quote[] {
  return reasonsIn(quotableLines(run, span, filter), maxQuotes, filter.resource);
}

export function quotableLines(run: Run, { fromMs, toMs }: Span, filter: QuoteFilter = {}): TimelineEvent[] {
  const { server, resource, about, source, without = [] } = filter;
  // If lab knows none of the cluster's programs, its state has no servers.
  const followed = run.measurement?.servers.map(({ name }) => name) ?? [];
  const node = server ?? [...Object.keys(stateAt(run, Infinity).servers), ...followed];
  return between(run, fromMs, toMs, { source: source ?? ['cluster', 'kernel'], node })
    .filter((line) => matches(line, quotedKinds) && !matches(line, toldElsewhere) && !without.includes(line))
    .filter((line) => about === undefined || isAbout(line, about))
    .filter((line) => resource === undefined || !isRoutineBeside(resource, line, run));
}

/** A resource's own problem counts even if the healthy cluster had it. That of another program does not. */
function isRoutineBeside(resource: string, line: TimelineEvent, run: Run): boolean {
  if (isAboutLostPeer(line)) return true;
  const { program, text } = reasonOf(line);
  const isOwn = isAboutResource(resource, program, text) || isResultFor(resource, line.text);
  return !isOwn && wasLoggedWhenHealthy(line, run);
}

/** Returns the span from `beforeMs` before a moment to `afterMs` after it. */
export const around = (atMs: number, beforeMs: number, afterMs = 0): Span => ({
  fromMs: atMs - beforeMs,
  toMs: atMs + afterMs,
});
