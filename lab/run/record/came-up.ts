import type { RunRecord } from '../../results/record.ts';

/** Returns false if the lab never came up. Such a record has an error in `broken`, and no accelerator. */
export function cameUp({ broken, accelerator }: Pick<RunRecord, 'broken' | 'accelerator'>): boolean {
  return broken === null || accelerator !== 'none';
}

/** True if the lab did not come up for a reason that would also affect other runs on it. */
export function cannotComeUp(record: Pick<RunRecord, 'broken' | 'accelerator' | 'workerDied'>): boolean {
  return !cameUp(record) && record.workerDied !== true;
}
