import { inSeconds } from '../../results/figures.ts';
import { actionInWords, actionsOf, quotesOfAction, type Action } from '../evidence/actions.ts';
import { longWaitMs } from '../evidence/events.ts';
import { holdersClause } from '../evidence/holders.ts';
import type { Run } from '../evidence/run.ts';
import { lengthOf } from '../evidence/states.ts';
import type { StoryLine } from './story-line.ts';

/** Tells each start, stop, promotion or demotion that was slow, failed or never ended. */
export function actionLines(run: Run): StoryLine[] {
  return actionsOf(run).flatMap((action) => [
    ...(lengthOf(action) >= longWaitMs ? [beginning(action)] : []),
    ...(ending(action, run) ?? []),
  ]);
}

function beginning({ fromMs, begun, server, operation, resource, end }: Action): StoryLine {
  const text = `${server} begins to ${operation} ${resource}${end === undefined ? ', which does not end' : ''}`;
  return { atMs: fromMs, event: begun, text, category: end === undefined ? 'trouble' : 'step', resource };
}

function ending(action: Action, run: Run): [StoryLine] | undefined {
  const { toMs: atMs, end: event, resource, hasFailed, isStop } = action;
  if (hasFailed) {
    const text = `${actionInWords(action)} ${event?.timedOut === true ? 'times out' : 'fails'}${holdersClause(action, run)}`;
    return [
      {
        atMs,
        event,
        text,
        category: isStop ? 'serious' : 'trouble',
        resource,
        quotes: quotesOfAction(action, run),
      },
    ];
  }
  if (event === undefined || lengthOf(action) < longWaitMs) return undefined;
  return [
    { atMs, text: `${actionInWords(action)} ends after ${inSeconds(lengthOf(action))}`, category: 'step' },
  ];
}
