import type { Change } from './changes.ts';

/** Says how a piece of advice was tested, or that it was not. */
export function trialSentence({ trial, change }: Pick<Change, 'trial' | 'change'>): string {
  if (trial === null) return 'Not tested.';
  const { stack, measure, before, after, set } = trial;
  const figures =
    measure === 'EACCES errors' ? `${before} to ${after}` : `${before.toFixed(1)} to ${after.toFixed(1)} s`;
  const otherValues = set.join(' ') === change ? '' : ` with ${set.join(' ')}`;
  return `Tested on ${stack}${otherValues}: ${measure} from ${figures}.`;
}
