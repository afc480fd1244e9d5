import type { Configuration, OwnCluster } from '../cluster.ts';
import { maskPlaceholders } from '../placeholders.ts';
import type { Place } from '../source.ts';
import type { Answers } from './ask/answers.ts';
import type { FindingId } from './catalogue.ts';

/**
 * `serious`: nothing runs, nothing takes over, or writes are lost. `warning`: clients or operators will
 * notice. `note`: for information only. If the harm depends on something that the files do not show, the
 * finding states that condition and has a lower severity.
 */
export const severities = ['serious', 'warning', 'note'] as const;

export const seriousIf = (isSure = false): AuditFinding['severity'] => (isSure ? 'serious' : 'warning');

export interface AuditFinding extends Place {
  id: FindingId;
  severity: (typeof severities)[number];
  message: string;
  consequence: string;
  remedy: string;
  /** The command that shows the consequence in the twin. */
  command?: string;
  /** True if the twin does not reproduce the cause, so a run on the twin would pass. This is not printed. */
  isNotReproducedByTwin?: boolean;
  /** True if the twin works better than the cluster would, so that a pass proves nothing. Not printed. */
  isKinderInTwin?: boolean;
  /**
   * True if the cluster, or a resource of it, cannot start, provided that the finding is serious. A part that is not checked then only prevents a twin. Not
   * printed.
   */
  preventsStart?: boolean;
  /**
   * What the finding concerns, e.g. servers, resources or an IP address. Reports compare that with what
   * failed in a run. Not printed.
   */
  about?: string[];
  /** The finding from which this one follows. Accepting that one accepts both. Not printed. */
  followsFrom?: FindingId;
  /** The remedy as arguments of `--set` for the twin, the most important one first. This is not printed. */
  set?: string[];
  /** The address resource that starts too early. Not printed. */
  earlyAddress?: string;
  /** True for a stand-in that nearly every twin has. The terminal leaves it out. Not printed. */
  isRoutine?: boolean;
  /** All the files that a `not-read` note is about. */
  files?: string[];
  /** The reason for which lab.yaml accepts the finding. An accepted finding does not affect the exit code. */
  accepted?: string;
}

export type Rule = (
  configuration: Configuration,
  answers: Answers,
  cluster: OwnCluster,
) => AuditFinding | AuditFinding[];

export function finding(
  id: FindingId,
  severity: AuditFinding['severity'],
  { file, line }: Place,
  words: Omit<AuditFinding, 'id' | 'severity' | keyof Place | 'command' | 'accepted'>,
): AuditFinding {
  const message = maskPlaceholders(words.message);
  const consequence = maskPlaceholders(words.consequence);
  const remedy = maskPlaceholders(words.remedy);
  const ofTwin = words.isKinderInTwin === true && { isNotReproducedByTwin: true };
  return { id, severity, file, line, ...words, ...ofTwin, message, consequence, remedy };
}

export function keepsFromStarting({ id, severity, preventsStart }: AuditFinding): boolean {
  const fatal = ['unknown-node', 'unknown-option', 'never-promoted', 'watchdog-without-sbd'];
  return severity === 'serious' && (fatal.includes(id) || preventsStart === true);
}

/** Returns a finding without the fields that are internal to the audit. */
export function printable(whole: AuditFinding): AuditFinding {
  const {
    isNotReproducedByTwin,
    isKinderInTwin,
    preventsStart,
    isRoutine,
    about,
    followsFrom,
    set,
    earlyAddress,
    ...printed
  } = whole;
  return printed;
}

/** Returns true if this finding says that something could not be checked. */
export function isGap({ id }: AuditFinding): boolean {
  return id === 'not-checked' || id === 'placeholder';
}
