import { messageOf } from './util/errors.ts';
import type { Harm } from './results/harms.ts';
import { CheckResult, type RunRecord, type Verdict } from './results/record.ts';

export interface Judgement {
  verdict: Verdict;
  /** One sentence with the values that the verdict is based on. */
  message: string;
}

/**
 * A pure function from the record of a run to a verdict. It reads nothing else, so an old run can be judged
 * again.
 */
export interface Check {
  name: string;
  /** What its failure shows. Reports, hunts and tunings go by this, and not by the name. */
  harm?: Harm;
  judge(record: RunRecord): Judgement;
}

/**
 * Runs the checks. If a check throws or returns no valid result, its verdict is `unknown` and its message
 * says why.
 */
export function judge(record: RunRecord, checks: readonly Check[]): CheckResult[] {
  return checks.map((check) => {
    try {
      const { data } = CheckResult.strip().safeParse({ name: check.name, ...check.judge(record) });
      if (data?.verdict === 'fail' && check.harm !== undefined) return { ...data, harm: check.harm };
      if (data !== undefined) return data;
      throw new Error(
        "judge must return { verdict: 'pass', 'fail' or 'unknown', message }, and not be async",
      );
    } catch (error) {
      const message = `the check failed with an error: ${messageOf(error)}`;
      return { name: check.name, verdict: 'unknown', message };
    }
  });
}

/**
 * Returns the worst verdict (`fail`, then `unknown`, then `pass`); `unknown` if there are no checks or the
 * test setup broke.
 */
export function overall(results: readonly CheckResult[], broken: string | null): Verdict {
  return broken === null ? worstVerdict(results) : 'unknown';
}

/**
 * Combines several judgements into one, which has the worst of their verdicts and the messages of all
 * judgements with that verdict.
 */
export function combineJudgements(judgements: readonly Judgement[]): Judgement {
  const verdict = worstVerdict(judgements);
  const messages = judgements.filter((each) => each.verdict === verdict).map((each) => each.message);
  return { verdict, message: messages.length === 0 ? 'there was nothing to check' : messages.join('; ') };
}

function worstVerdict(judgements: readonly { verdict: Verdict }[]): Verdict {
  if (judgements.some((each) => each.verdict === 'fail')) return 'fail';
  return judgements.length === 0 || judgements.some((each) => each.verdict === 'unknown')
    ? 'unknown'
    : 'pass';
}
