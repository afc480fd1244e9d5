import type { FinalState } from '../record.ts';

type Health = FinalState['health'];

/** Describes a failed health check. If it has no `problem`, the expected condition is quoted instead. */
export function problemOf({ what, found, problem }: Health[number]): string {
  return problem ?? `the check "${what}" failed: ${found}`;
}

/** Returns the problems that do not fail the check, because they end by themselves or may be intended. */
export function toleratedProblemsOf(health: Health): string[] {
  return health.flatMap(({ ok, problem }) => (ok ? (problem ?? []) : []));
}

/** Returns each problem once, even if both servers report it. */
export function problemsOf(health: Health): string[] {
  return [...new Set(health.filter(({ ok }) => !ok).map(problemOf))];
}
