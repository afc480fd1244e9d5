import type { LogLine } from './syslog.ts';
import { wordings } from './programs.ts';

/** Words that indicate a problem in any program's log. */
const trouble = anyOf(
  /\b(?:err(?:or)?s?|warn(?:ing)?|crit(?:ical)?|emerg|fatal|panic|fail(?:s|ed|ure|ing)?|fault|abort\w*|kill(?:ed|ing))\b/,
  /\b(?:cannot|can't|could ?n[o']t|did not|unable|refus\w+|reject\w+|denied|invalid|unknown (?:option|parameter|keyword|file ?system)|unrecognized)\b/,
  /\b(?:unexpected (?!result)|wrong|bad|mismatch\w*|incompatible|broken|unsafe)\b/,
  /\b(?:missing|not (?:found|set|running|installed|configured)|no such|no space|is down|dead|corrupt\w*|read-only)\b/,
  /\b(?:timed[ _]out|(?<!-)timeout|does not (?:match|exist)|expired|busy|in use|held|locked|blocked|waiting for|split-brain)\b/,
  ...wordings.flatMap((each) => each.trouble ?? []),
);

const noise = anyOf(...wordings.flatMap((each) => each.noise ?? []));

function anyOf(...patterns: RegExp[]): RegExp {
  return new RegExp(patterns.map(({ source }) => source).join('|'), 'i');
}

/** Returns true for a line of a cluster manager itself. */
export const isFromManager = ({ text }: Pick<LogLine, 'text'>): boolean =>
  wordings.some(({ managerLine }) => managerLine?.test(text));

export const repeatsOthers = (program: string): boolean =>
  wordings.some((each) => each.repeatsOthers?.test(program));

export function reportsTrouble({ text }: Pick<LogLine, 'text'>): boolean {
  // A line may begin with the id of a resource or the path of a log file, which may have any word.
  return trouble.test(text.replace(/^(?:\S+\(\S+\)|\/\S+): /, '')) && !noise.test(text);
}

/** Returns true if a line is from an agent or a service, whose progress may explain a wait. */
export function reportsProgress({ source, text }: LogLine): boolean {
  return (
    source !== 'kernel' && !isFromManager({ text }) && !/^(?:systemd|smtpd): /.test(text) && !noise.test(text)
  );
}
