import type { NightCell } from '../../results/nights/night.ts';
import { shortHash } from '../../util/ids/short-hash.ts';

/** Cells with the same stack, edition and label share a lab. */
type LabOfCell = Pick<NightCell, 'stack' | 'edition' | 'label'>;

export const labPrefix = 'night-';
/** The maximum length of a lab's name; see lab/run/cluster/lab-folder.ts. */
const maxLength = 31;

/**
 * Returns `night-<stack>` or, with an edition and a label, e.g. `night-<stack>--period--<label>`. Names are
 * unique, because stacks and labels never have two hyphens in a row. A name that is too long is shortened and
 * ends with a hash.
 */
export function labNameOf({ stack, edition, label }: LabOfCell): string {
  const parts = [stack, edition === 'current' ? null : edition, label].filter((part) => part !== null);
  const fullName = labPrefix + parts.join('--');
  if (fullName.length <= maxLength) return fullName;
  const digits = shortHash(fullName, 6);
  return `${fullName.slice(0, maxLength - 1 - digits.length)}-${digits}`;
}
