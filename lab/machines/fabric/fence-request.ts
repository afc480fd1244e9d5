import { UsageError } from '../../util/errors.ts';
import { fenceActions, type FenceAction } from './fencing.ts';

/**
 * The protocol of the fence channel. A request is a line of words: `ID list`, `ID status NODE`,
 * `ID off NODE`, `ID on NODE`, `ID reboot NODE`. The answer is `ID ok on`, `ID ok off`, `ID ok NODE...` (for
 * `list`) or `ID error TEXT`. The sender chooses the id, so that it can ignore late answers to earlier
 * requests.
 */
export type FenceRequest =
  { id: string; action: 'list' } | { id: string; action: 'status' | FenceAction; node: string };

export const maxRequestLength = 160;

const idPattern = /^[A-Za-z0-9]{1,32}$/;
const nodePattern = /^[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?$/;

/** Returns the id of a request, which the answer repeats; undefined if the line has no valid id. */
export function requestId(line: string): string | undefined {
  const [id = ''] = line.split(' ', 1);
  return idPattern.test(id) ? id : undefined;
}

/** @throws UsageError for an invalid request */
export function parseFenceRequest(line: string): FenceRequest {
  const id = requestId(line);
  const [action, node, ...more] = line.split(' ').slice(1);
  if (id === undefined || line.length > maxRequestLength || more.length > 0) throw invalidRequest(line);
  if (action === 'list' && node === undefined) return { id, action };
  const wanted = (['status', ...fenceActions] as const).find((each) => each === action);
  if (wanted === undefined) throw invalidRequest(line);
  if (node === undefined || !nodePattern.test(node)) throw new UsageError(`${wanted} of which server?`);
  return { id, action: wanted, node };
}

function invalidRequest(line: string): UsageError {
  return new UsageError(`not a request: ${JSON.stringify(line.slice(0, 60))}`);
}
