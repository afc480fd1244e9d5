import type { FinalState } from './record.ts';

type Health = FinalState['health'];

/** Returns what is wrong. Older records and users' own stacks have only the condition that should hold. */
export function problemOf({ what, found, problem }: Health[number]): string {
  return problem ?? `the check "${what}" failed: ${found}`;
}

/** Returns each problem once, even if both servers report it. */
export function problemsOf(health: Health): string[] {
  return [...new Set(health.filter(({ ok }) => !ok).map(problemOf))];
}
