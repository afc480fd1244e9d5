import { reasonsIn, type Quote } from '../../software/log-lines.ts';
import { between, matches, type Pattern } from './events.ts';
import type { Run } from './run.ts';
import { stateAt, type Span } from './states.ts';

interface QuoteFilter {
  /** Default: all servers. */
  server?: string | undefined;
  /**
   * Also takes the lines of this resource's agent that report no problem. `any` takes those of programs that
   * are no agents.
   */
  resource?: string | undefined;
  text?: RegExp;
  source?: 'kernel';
}

const maxQuotes = 6;

/**
 * Matches log lines about the cluster manager's own communication. They never explain the problem of a
 * resource.
 */
const linkLine = /\[(?:KNET|TOTEM) *\]|\bLink \S+ dead|^heartbeat:/;

/** Events of other kinds, and lines with these labels, get their own rows in a story. */
const quotedKinds: Pattern = {
  kind: ['log', 'replication-silent', 'resource-failed', 'fence-failed', 'link-dead'],
};
const toldElsewhere: Pattern = { shows: ['barred', 'fault-state', 'failure-expired', 'to-be-fenced'] };

/** Returns what the servers logged about problems in a span of time, with the most telling line first. */
export function quotesOf(run: Run, { fromMs, toMs }: Span, filter: QuoteFilter = {}): Quote[] {
  const { server, resource, text = /^/, source } = filter;
  const node = server ?? Object.keys(stateAt(run, Infinity).servers);
  const lines = between(run, fromMs, toMs, { source: source ?? ['cluster', 'kernel'], node })
    .filter((line) => matches(line, quotedKinds) && !matches(line, toldElsewhere))
    .filter((line) => text.test(line.text) && (resource === undefined || !linkLine.test(line.text)));
  return reasonsIn(lines, maxQuotes, resource);
}

/** Returns the span from `beforeMs` before a moment to `afterMs` after it. */
export const around = (atMs: number, beforeMs: number, afterMs = 0): Span => ({
  fromMs: atMs - beforeMs,
  toMs: atMs + afterMs,
});
