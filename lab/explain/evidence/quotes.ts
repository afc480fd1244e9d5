import { reasonsIn, type Quote } from '../../software/log-lines.ts';
import { between, matches, type Pattern } from './events.ts';
import type { Run } from './run.ts';
import { stateAt, type Span } from './states.ts';
import { isAbout, type Topic } from '../../software/programs.ts';

interface QuoteFilter {
  /** Default: all servers. */
  server?: string | undefined;
  /**
   * Also takes the lines of this resource's agent that report no problem. `any` takes those of programs that
   * are no agents.
   */
  resource?: string | undefined;
  /** Takes only the lines about one of these topics. */
  about?: readonly Topic[];
  source?: 'kernel';
}

const maxQuotes = 6;

/** Lines about the cluster manager's own communication never explain the problem of a resource. */
const links: readonly Topic[] = ['corosync-links', 'heartbeat-links'];

/** Events of other kinds, and lines with these labels, get their own rows in a story. */
const quotedKinds: Pattern = {
  kind: ['log', 'replication-silent', 'resource-failed', 'fence-failed', 'link-dead'],
};
const toldElsewhere: Pattern = { shows: ['barred', 'fault-state', 'failure-expired', 'to-be-fenced'] };

/** Returns what the servers logged about problems in a span of time, with the most telling line first. */
export function quotesOf(run: Run, { fromMs, toMs }: Span, filter: QuoteFilter = {}): Quote[] {
  const { server, resource, about, source } = filter;
  const node = server ?? Object.keys(stateAt(run, Infinity).servers);
  const lines = between(run, fromMs, toMs, { source: source ?? ['cluster', 'kernel'], node })
    .filter((line) => matches(line, quotedKinds) && !matches(line, toldElsewhere))
    .filter((line) => about === undefined || isAbout(line, about))
    .filter((line) => resource === undefined || !isAbout(line, links));
  return reasonsIn(lines, maxQuotes, resource);
}

/** Returns the span from `beforeMs` before a moment to `afterMs` after it. */
export const around = (atMs: number, beforeMs: number, afterMs = 0): Span => ({
  fromMs: atMs - beforeMs,
  toMs: atMs + afterMs,
});
