import { listed } from '../../util/text/counted.ts';
import { ownLinesOf, type Action } from './actions.ts';
import { inspectionsDuring } from './inspections.ts';
import type { Run } from './run.ts';

const maxHolders = 3;

/**
 * Returns e.g. ` while the process sleep holds /srv`, if a stop was inspected while its agent was working on
 * that mount point; otherwise an empty text.
 */
export function holdersClause(action: Action, run: Run): string {
  if (!action.isStop) return '';
  const inspection = inspectionsDuring({ ...run, startMs: action.fromMs, endMs: action.toMs }).at(-1);
  const words = new Set(ownLinesOf(action, run).flatMap(({ text }) => text.split(/[\s;:,'"]+/)));
  const uses = (inspection?.machines[action.server]?.holder ?? []).map((line) => line.split(' '));
  const [path] = uses.find(([mountPoint = '']) => words.has(mountPoint)) ?? [];
  const holders = uses.filter(([each]) => each === path).map(([, ...name]) => name.join(' '));
  if (path === undefined) return '';
  return ` while ${listed(holders, maxHolders)} ${holders.length === 1 ? 'holds' : 'hold'} ${path}`;
}
