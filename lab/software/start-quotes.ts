import { reasonOf, reasonsIn } from './log-lines.ts';
import type { LogLine } from './syslog.ts';
import { reportsTrouble, repeatsOthers } from './trouble.ts';
import { scriptBegunIn } from './heartbeat/log.ts';
import { failedUnitIn } from './linux/log.ts';
import {
  isNormalProbeResult,
  isResultFor,
  probedResourceIn,
  reportsNoQuorum,
  reportsQuorum,
  resourceBegunIn,
} from './pacemaker/log.ts';
import { wordings } from './programs.ts';
import { lastLinesOfUnit } from './failed-units.ts';

/** Returns the lines that best explain why a cluster did not start, each as a sentence. */
export function quotesOfStart(lines: readonly LogLine[], resource: string | undefined): string[] {
  const hasQuorum = lines.some(({ text }) => reportsQuorum(text));
  // If the failed resource is known, ignore everything that was logged before its first start or probe.
  const started = lines.findIndex(
    ({ text }) => (resourceBegunIn('start', text) ?? scriptBegunIn(text)) === resource,
  );
  const from =
    started >= 0 ? started : lines.findIndex(({ text }) => resourceBegunIn('probe', text) === resource);
  const relevant = lines.filter((line, n) => {
    const isHarmless = wordings.some(({ firstStart }) => firstStart?.test(line.text));
    if (n < from || !reportsTrouble(line) || isHarmless) return false;
    if (reportsNoQuorum(line.text)) return !hasQuorum;
    // An agent also complains when a probe finds its resource stopped, which is normal, so skip those lines.
    const id = /^\S+\((\S+)\): /.exec(line.text)?.[1] ?? probedResourceIn(line.text);
    const result =
      id && lines.find(({ node, text }, i) => i >= n - 1 && node === line.node && isResultFor(id, text));
    return !isNormalProbeResult(result ? result.text : line.text);
  });
  // A cluster manager repeats an agent's error in several forms, so prefer the original message.
  const last = resource === undefined ? failuresOfUnits(relevant, lines) : [];
  const reasons = last.length > 0 ? last.map(reasonOf) : reasonsIn(relevant, Infinity, resource);
  const hasAgentMessage = reasons.some(({ program }) => program.endsWith(`(${resource ?? ''})`));
  return reasons
    .filter(({ program }) => !hasAgentMessage || !repeatsOthers(program))
    .filter(({ text }, n, all) => !all.slice(0, n).some((earlier) => text.includes(earlier.text)))
    .map(({ node, program, text }) => `${node} logged: ${program === '' ? '' : `${program}: `}${text}`);
}

/** Returns each failure of a unit, after what its program logged last. */
function failuresOfUnits(errors: readonly LogLine[], all: readonly LogLine[]): LogLine[] {
  return errors
    .filter(({ text }) => failedUnitIn(text) !== undefined)
    .flatMap((failure) => {
      const last = lastLinesOfUnit(failure, all);
      return last.length === 0 ? [] : [...last, failure];
    });
}
