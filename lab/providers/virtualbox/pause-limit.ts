import { InfrastructureError, UsageError, inQuotes } from '../../util/errors.ts';

/**
 * Time limit for pausing or resuming all machines, because a running server would declare a paused peer dead.
 * About 200 ms is usual on Linux, but while other programs use VirtualBox, one command can take ten seconds.
 */
export const defaultPauseLimitMs = 1000;
/** If pausing or resuming exceeds the limit this many times in a row, lab gives up. */
export const maxAttempts = 4;

const variable = 'LAB_PAUSE_LIMIT_MS';

/** @throws UsageError if the variable has an invalid value */
export function pauseLimitIn(env: NodeJS.ProcessEnv): number {
  const text = env[variable];
  if (text === undefined || text === '') return defaultPauseLimitMs;
  if (!/^[1-9]\d{0,5}$/.test(text))
    throw new UsageError(`${variable} is ${inQuotes(text)}`, 'set it to a number of milliseconds, e.g. 2000');
  return Number(text);
}

/** VirtualBox was too slow. This says nothing about the snapshot. */
export class TooSlowError extends InfrastructureError {
  constructor(what: 'pause' | 'resume', tookMs: number, limitMs: number) {
    super(
      `VirtualBox took ${(tookMs / 1000).toFixed(1)} s to ${what} all machines; at most ${limitMs / 1000} s is allowed (${maxAttempts} attempts)`,
      `stop other programs on this host, or raise ${variable}; keep it below the time after which the cluster declares a server dead`,
    );
  }
}
