import { reasonOf, reasonsIn } from './log-lines.ts';
import type { LogLine } from './syslog.ts';
import { reportsTrouble } from './trouble.ts';

/** Harmless messages that every cluster logs at its first start. */
const harmless =
  /^pacemaker-based|^logd|^nfsdcld|^lockd|wfc-timeout|Consider setting|stonith-enabled|STONITH resources|need STONITH|crm_verify -L|mountd is not running|rmtab backup|No Previous generation|waiting for quorum device|\[KNET/;

/** Returns the lines that best explain why a cluster did not start, each as a sentence. */
export function quotesOfStart(lines: readonly LogLine[], resource: string | undefined): string[] {
  const hasQuorum = lines.some(({ text }) => text.includes('Quorum acquired'));
  // If the failed resource is known, ignore everything that was logged before its first start or probe.
  const firstAttemptIndex = (pattern: RegExp): number =>
    lines.findIndex(({ text }) => pattern.exec(text)?.[1] === resource);
  const started = firstAttemptIndex(/(?:execution of start operation for |Running \S*\/)(\S+) /);
  const from = started >= 0 ? started : firstAttemptIndex(/execution of probe operation for (\S+) /);
  const relevant = lines.filter((line, n) => {
    if (n < from || !reportsTrouble(line) || harmless.test(line.text)) return false;
    if (/No quorum|Waiting for all cluster members/.test(line.text)) return !hasQuorum;
    // An agent also complains when a probe finds its resource stopped, which is normal, so skip those lines.
    const id = /^\S+\((\S+)\): /.exec(line.text)?.[1] ?? /(\S+)_monitor_0@/.exec(line.text)?.[1];
    const result =
      id &&
      lines.find(
        ({ node, text }, i) =>
          i >= n - 1 && node === line.node && text.includes('Result of') && text.includes(` for ${id} on `),
      );
    return !/Result of probe .*: (?:not running|ok)/i.test(result ? result.text : line.text);
  });
  // A cluster manager repeats an agent's error in several forms, so prefer the original message.
  const last = resource === undefined ? lastLinesOfUnit(relevant, lines) : [];
  const reasons = last.length > 0 ? last.map(reasonOf) : reasonsIn(relevant, Infinity, resource);
  const hasAgentMessage = reasons.some(({ program }) => program.endsWith(`(${resource ?? ''})`));
  return reasons
    .filter(({ program }) => !hasAgentMessage || !/^(?:pacemaker|corosync)/.test(program))
    .filter(({ text }, n, all) => !all.slice(0, n).some((earlier) => text.includes(earlier.text)))
    .map(({ node, program, text }) => `${node} logged: ${program === '' ? '' : `${program}: `}${text}`);
}

/**
 * If a unit has failed, returns what its program logged in the second before: its errors, or else its last
 * two lines.
 */
function lastLinesOfUnit(errors: readonly LogLine[], all: readonly LogLine[]): LogLine[] {
  return errors.flatMap((failure) => {
    const [, unit] = /^systemd: (\S+)\.service: Failed with result/.exec(failure.text) ?? [];
    if (unit === undefined) return [];
    const isNear = ({ node, atMs, text }: LogLine): boolean =>
      node === failure.node &&
      Math.abs(failure.atMs - atMs) < 1000 &&
      text.startsWith(`${unit}: `) &&
      !/\bwarning:/.test(text);
    const last = errors.some(isNear) ? errors.filter(isNear) : all.filter(isNear).slice(-2);
    return last.length === 0 ? [] : [...last, failure];
  });
}
