import { TimeoutError, messageOf } from '../../../lab/util/errors.ts';
import type { Health } from '../../../lab/stack.ts';

export type Condition = Health[number];

/**
 * @param what the expected state, e.g. `nfs01 is active`
 * @param problem what is wrong, e.g. `nfs01 has no disk`; false or empty if the condition holds
 */
export function condition(what: string, found: string, problem: string | false): Condition {
  return problem === false || problem === ''
    ? { what, ok: true, found }
    : { what, ok: false, found, problem };
}

/**
 * Returns a condition that holds if `wrong` is empty. `failure` describes the failed state, e.g.
 * `sv01 cannot write`.
 */
export function conditionFromProblems(what: string, failure: string, wrong: readonly string[]): Condition {
  const found = wrong.join(', ');
  return wrong.length === 0 ? condition(what, 'yes', false) : condition(what, found, `${failure}: ${found}`);
}

/** Returns a condition that holds if `work` neither finds a problem nor throws. */
export async function checkThat(
  what: string,
  failure: string,
  work: () => Promise<string[]>,
): Promise<Condition> {
  const reasonOf = (error: unknown): string[] => [
    error instanceof TimeoutError ? 'the command timed out' : messageOf(error),
  ];
  return conditionFromProblems(what, failure, await work().catch(reasonOf));
}
