import type { ExecOptions, Machine } from '../../machines/machine.ts';
import { Topic, type Answers, type Reasons } from '../../results/cluster/inspection.ts';
import { LabError, TimeoutError } from '../../util/errors.ts';
import { shortHash } from '../../util/ids/short-hash.ts';
import { printable } from '../../util/text/printable.ts';
import { withoutSecrets } from '../../util/text/secrets.ts';

/** An inspection only runs commands, and none of them changes anything. */
export type InspectedMachine = Pick<Machine, 'name' | 'exec'>;

export interface Failed {
  why: string;
}

/** For each topic that was asked about, its lines or the reason why there are none. */
export type Replies = Partial<Record<Topic, readonly string[] | Failed>>;

export interface Findings {
  answers: Answers;
  reasons: Reasons;
}

/** The status with which timeout(1) reports that the time is up. */
const timedOut = 124;
const maxLinesPerTopic = 1000;
const maxLineLength = 300;
const keptEndLength = 60;

/**
 * Returns the output of a command that has succeeded, or else the reason why there is none.
 * @param isComplete tells whether the output counts although the command has failed
 */
export async function outputOf(
  machine: InspectedMachine,
  command: string,
  options: Pick<ExecOptions, 'signal' | 'input'> & { timeoutMs: number },
  isComplete: (output: string) => boolean = () => false,
): Promise<string | Failed> {
  const late = { why: `no answer within ${options.timeoutMs / 1000} s` };
  try {
    const { status, stdout, stderr } = await machine.exec(command, { ...options, allowFailure: true });
    if (status === 0 || isComplete(stdout)) return stdout;
    if (status === timedOut) return late;
    const how = status === null ? 'the command was killed' : `the command ended with status ${status}`;
    return { why: stderr.trim() === '' ? how : stderr };
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    return error instanceof TimeoutError ? late : { why: error.message };
  }
}

/**
 * Returns the replies without secrets, within the limits of a record. An answer that is too long does not
 * count, because the lines that are cut off would seem to be gone. Changed files are only ever added.
 */
export function findingsOf(replies: Replies): Findings {
  const findings: Findings = { answers: {}, reasons: {} };
  for (const topic of Topic.options) {
    const reply = replies[topic];
    if (reply === undefined) continue;
    if ('why' in reply) findings.reasons[topic] = keptReason(reply);
    else if (topic === 'file' || new Set(reply).size <= maxLinesPerTopic)
      findings.answers[topic] = keptLines(reply);
    else findings.reasons[topic] = `the answer has more than ${maxLinesPerTopic} lines`;
  }
  return findings;
}

/** Returns the reason in one line, without secrets and without the name of the shell. */
export function keptReason({ why }: Failed): string {
  const lines = withoutSecrets(why.trim()).split(/\s*\n\s*/);
  const text = lines.map((line) => line.replace(/^(?:\/bin\/)?sh: (?:(?:line )?\d+: )?/, '')).join('; ');
  return printable(text).slice(0, maxLineLength);
}

function keptLines(lines: readonly string[]): string[] {
  const distinct = [...new Set(lines)].slice(0, maxLinesPerTopic);
  return [...new Set(distinct.map((line) => shortened(withoutSecrets(line))))];
}

/** A hash stands for the middle of a long line, so that a change there still shows. */
function shortened(line: string): string {
  if (line.length <= maxLineLength) return line;
  const end = `…${shortHash(line, 8)}…${line.slice(-keptEndLength)}`;
  return line.slice(0, maxLineLength - end.length) + end;
}
