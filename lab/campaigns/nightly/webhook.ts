import pRetry from 'p-retry';
import { counted } from '../../util/text/counted.ts';
import { messageOf } from '../../util/errors.ts';
import { pause } from '../../util/time/wait.ts';
import type { Judgement } from '../../results/nights/judgement.ts';
import type { Night } from '../../results/nights/night.ts';

export type Notification = ReturnType<typeof notificationOf>;

/**
 * The JSON that is posted after a night. docs/reference/files.md describes it.
 * @param page path of the report on the host that ran the night, if there is one
 */
export function notificationOf(night: Night, judgement: Judgement, page: string | null) {
  const attempts = (outcome: Night['attempts'][number]['outcome']): number =>
    night.attempts.filter((attempt) => attempt.outcome === outcome).length;
  return {
    schema: 1,
    night: night.id,
    verdict: judgement.verdict,
    sentence: judgement.sentence,
    hostClass: night.hostClass,
    startedAt: night.startedAt,
    regressions: judgement.cells.flatMap(({ cell, findings }) =>
      findings
        .filter(({ weight }) => weight === 'regression')
        .map(({ kind, message }) => ({ cell, kind, message })),
    ),
    knownFailures: judgement.cells.flatMap(({ cell, knownFailures }) =>
      knownFailures.map(({ kind, message }) => ({ cell, kind, message })),
    ),
    counts: {
      cells: night.cells.length,
      measured: attempts('measured'),
      infrastructure: attempts('infrastructure'),
      leftOut: night.leftOut.reduce((sum, { repeats }) => sum + repeats, 0),
    },
    page,
  };
}

interface NotifyOptions {
  signal?: AbortSignal;
  retries?: number;
  timeoutMs?: number;
  /** Pause before the first retry. It doubles each time. */
  firstPauseMs?: number;
  wait?: typeof pause;
}

/** The longest pause that Retry-After can ask for. */
const longestPauseMs = 120_000;

/**
 * Posts to a webhook. Retries if there is no answer or the status is 408, 429 or 5xx, and honours
 * Retry-After. Does not follow redirects. Never throws. By default this takes at most 47 s, and with
 * Retry-After at most 410 s.
 * @returns undefined on success, or else an error message. The message omits the path of the URL, which may
 *   contain a secret
 */
export async function notify(
  url: string,
  body: Notification,
  { signal, retries = 3, timeoutMs = 10_000, firstPauseMs = 1000, wait = pause }: NotifyOptions = {},
): Promise<string | undefined> {
  const host = URL.canParse(url) ? new URL(url).host : 'the webhook';
  let tries = 0;
  let failure: Failure | undefined;
  const attempt = async (): Promise<void> => {
    tries += 1;
    failure = await post(url, JSON.stringify(body), timeoutMs, signal);
    if (failure !== undefined) throw new Error(failure.problem);
  };
  const shouldRetry = async (): Promise<boolean> => {
    const retryAfterMs = failure?.retryAfterMs;
    if (retryAfterMs !== undefined) await wait(retryAfterMs, signal);
    return retryAfterMs !== undefined;
  };
  return await pRetry(attempt, { retries, minTimeout: firstPauseMs, shouldRetry, signal }).then(
    () => undefined,
    (error: unknown) =>
      `cannot notify ${host} after ${counted(tries, 'attempt')}: ${failure?.problem ?? messageOf(error)}`,
  );
}

interface Failure {
  problem: string;
  /** The pause that the server has asked for; undefined if retrying is pointless. */
  retryAfterMs?: number;
}

async function post(
  url: string,
  body: string,
  timeoutMs: number,
  signal: AbortSignal | undefined,
): Promise<Failure | undefined> {
  const timeout = AbortSignal.timeout(timeoutMs);
  let response: Response;
  try {
    response = await fetch(url, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body,
      redirect: 'manual',
      signal: signal === undefined ? timeout : AbortSignal.any([timeout, signal]),
    });
  } catch (error) {
    if (timeout.aborted) return { problem: `no answer within ${timeoutMs / 1000} s`, retryAfterMs: 0 };
    // fetch reports a network failure as a TypeError with a cause. Without a cause, the URL is invalid, and
    // the error's own message would reveal the URL.
    const cause = error instanceof Error ? error.cause : undefined;
    if (cause === undefined && signal?.aborted !== true) return { problem: 'the URL is not valid' };
    return { problem: messageOf(cause ?? error) || 'the connection failed', retryAfterMs: 0 };
  }
  await response.body?.cancel().catch(() => undefined);
  if (response.ok) return undefined;
  const { status } = response;
  const redirectNote = status >= 300 && status < 400 ? ', a redirect, which is not followed' : '';
  const problem = `the server answered ${status}${redirectNote}`;
  return status === 408 || status === 429 || status >= 500
    ? { problem, retryAfterMs: parseRetryAfter(response.headers.get('retry-after')) }
    : { problem };
}

/**
 * Returns the pause that a Retry-After header asks for, as seconds or a date (RFC 9110, 10.2.3), up to the
 * limit.
 */
export function parseRetryAfter(header: string | null, now = Date.now()): number {
  if (header === null) return 0;
  const ms = /^\d+$/.test(header) ? Number(header) * 1000 : Date.parse(header) - now;
  return ms > 0 ? Math.min(ms, longestPauseMs) : 0;
}
