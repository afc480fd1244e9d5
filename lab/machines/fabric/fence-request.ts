import { UsageError } from '../../util/errors.ts';
import { fenceActions, type FenceAction } from './fencing.ts';

/**
 * The protocol of the fence channel. A request is a line of words: `ID list`, `ID status NODE`,
 * `ID off NODE`, `ID on NODE`, `ID reboot NODE`. The answer is `ID ok on`, `ID ok off`, `ID ok NODE...` (for
 * `list`) or `ID error TEXT`. The sender chooses the id, so that it can ignore late answers to earlier
 * requests.
 *
 * A slow device gets its delay in milliseconds: `ID off NODE 3000` or `ID reboot NODE 3000`. The answer
 * `ID ok accepted` comes at once, so that other agents can use the channel meanwhile. `ID outcome NODE` then
 * waits for the result. `ID off-on NODE 3000` is a reboot that takes two commands on the real device: the
 * server stays off if the sender is no longer there to give the second one.
 */
export type FenceRequest =
  | { id: string; action: 'list' }
  | { id: string; action: 'status' | 'outcome' | FenceAction; node: string }
  | DelayedRequest;

export interface DelayedRequest {
  id: string;
  action: 'off' | 'reboot' | 'off-on';
  node: string;
  delayMs: number;
}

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
  const [action, node, delay, ...more] = line.split(' ').slice(1);
  if (id === undefined || line.length > maxRequestLength || more.length > 0) throw invalidRequest(line);
  if (action === 'list' && node === undefined) return { id, action };
  if (delay !== undefined) {
    const delayed = (['off', 'reboot', 'off-on'] as const).find((each) => each === action);
    if (delayed === undefined || !/^\d{1,7}$/.test(delay)) throw invalidRequest(line);
    return { id, action: delayed, node: serverIn(delayed, node), delayMs: Number(delay) };
  }
  const wanted = (['status', 'outcome', ...fenceActions] as const).find((each) => each === action);
  if (wanted === undefined) throw invalidRequest(line);
  return { id, action: wanted, node: serverIn(wanted, node) };
}

function serverIn(action: string, node: string | undefined): string {
  if (node === undefined || !nodePattern.test(node)) throw new UsageError(`${action} of which server?`);
  return node;
}

function invalidRequest(line: string): UsageError {
  return new UsageError(`not a request: ${JSON.stringify(line.slice(0, 60))}`);
}
