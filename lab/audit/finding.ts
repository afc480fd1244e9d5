import type { Configuration } from '../own-cluster/cluster.ts';
import type { Place } from '../own-cluster/source.ts';

/** `serious`: data or the service is at risk. `warning`: clients or operators will notice. `note`: good to know. */
export const severities = ['serious', 'warning', 'note'] as const;

export interface Finding extends Place {
  id: string;
  severity: (typeof severities)[number];
  message: string;
  consequence: string;
  remedy: string;
}

export type Rule = (configuration: Configuration) => Finding[];

export function finding(
  id: string,
  severity: Finding['severity'],
  { file, line }: Place,
  words: Pick<Finding, 'message' | 'consequence' | 'remedy'>,
): Finding {
  return { id, severity, file, line, ...words };
}
