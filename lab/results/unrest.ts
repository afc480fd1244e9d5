import type { CheckResult, RunRecord } from './record.ts';

export const cameToRest = 'came-to-rest';

/** Returns a result only if the cluster kept changing after the scenario, or moved the service when no writer could measure it. */
export function unrestIn({ events }: RunRecord): CheckResult[] {
  const event = events.findLast(({ kind }) => kind === 'never-at-rest' || kind === 'moved-unmeasured');
  if (event === undefined) return [];
  return [
    { name: cameToRest, verdict: event.kind === 'never-at-rest' ? 'fail' : 'unknown', message: event.text },
  ];
}
