import { ownClientWorkload } from './own-client.ts';

const operations = new Map([
  ['connect', 'request'],
  ['sql-commit', 'commit'],
  [ownClientWorkload, 'call'],
]);

/** Returns what a client of a real cluster does again and again, e.g. `commit`. */
export const operationOf = (workload: string): string => operations.get(workload) ?? 'write';
