import { ownClientWorkload } from './own-client.ts';

/** What checks and reports must know about a kind of writer. */
interface Traits {
  /** What its client does again and again on a real cluster. */
  operation: string;
  /** What it writes into, if that is a database without tables. */
  container?: string;
  /** False if lab knows no data of it. */
  writesData: boolean;
  /**
   * Which of its errors are harm. A file system should block during an outage, because few programs survive an
   * I/O error. A real database may refuse a commit in many ways, and promises nothing for it. The user's own client
   * has a check of its own.
   */
  harmful: 'every error' | 'all but those of an outage' | 'none';
}

const writer: Traits = { operation: 'write', writesData: true, harmful: 'all but those of an outage' };
const ofFiles: Traits = { ...writer, harmful: 'every error' };
const ofDatabase: Traits = { operation: 'commit', writesData: true, harmful: 'none' };

const traits = new Map<string, Traits>([
  ['nfs-append', ofFiles],
  ['smb-append', ofFiles],
  ['block-append', ofFiles],
  ['sql-commit', ofDatabase],
  ['redis-commit', { ...ofDatabase, container: 'key' }],
  ['connect', { ...writer, operation: 'request', writesData: false }],
  [ownClientWorkload, { operation: 'call', writesData: false, harmful: 'none' }],
]);

export const traitsOfWorkload = (workload: string): Traits => traits.get(workload) ?? writer;

export const operationOf = (workload: string): string => traitsOfWorkload(workload).operation;

export const containerOf = (workload: string): string => traitsOfWorkload(workload).container ?? 'table';
