import type { NightCell } from '../../results/nights/night.ts';
import { shortHash } from '../../util/ids/short-hash.ts';

/** Cells with the same stack and label share a lab. */
type LabOfCell = Pick<NightCell, 'stack' | 'label'>;

export const labPrefix = 'night-';
/** The maximum length of a lab's name; see lab/run/cluster/lab-folder.ts. */
const maxLength = 31;

/**
 * Returns `night-<stack>` or, with a label, `night-<stack>--<label>`. Names are
 * unique, because stacks and labels never have two hyphens in a row. A name that is too long is shortened and
 * ends with a hash.
 */
export function labNameOf({ stack, label }: LabOfCell): string {
  const fullName = labPrefix + (label === null ? stack : `${stack}--${label}`);
  if (fullName.length <= maxLength) return fullName;
  const digits = shortHash(fullName, 6);
  return `${fullName.slice(0, maxLength - 1 - digits.length)}-${digits}`;
}
