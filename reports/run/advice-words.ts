import type { Advice } from '../../lab/results/advice.ts';
import { trialOf } from '../../lab/advice/trials.ts';
import { shellQuote } from '../../lab/util/programs/shell-quote.ts';
import { figureFor, type SavedRange, inWholeSeconds } from '../../lab/advice/saving.ts';
import { aboutSeconds } from '../shared/figures.ts';

/** Says how a piece of advice was tested, or that it was not. */
export function testedOnSentence(advice: Advice): string {
  const trial = trialOf(advice);
  if (trial === undefined) return 'Not tested.';
  const { stack, measure, before, after, set } = trial;
  const figures =
    measure === 'EACCES errors' ? `${before} to ${after}` : `${before.toFixed(1)} to ${after.toFixed(1)} s`;
  const otherValues = set.join(' ') === advice.change ? '' : ` with ${set.join(' ')}`;
  return `Tested on ${stack}${otherValues}: ${measure} from ${figures}.`;
}

/** Returns assignments as options of `lab scenario`. */
export function setOptions(set: readonly string[]): string {
  return set.map((each) => `--set ${shellQuote(each)}`).join(' ');
}

/** Returns what a change takes off a stall: `5 s`, or `3 to 7 s` if the clients' retries decide. */
export function gainInFigures(range: SavedRange): string {
  const figure = figureFor(range);
  if (figure !== undefined) return aboutSeconds(figure);
  const { leastSeconds, mostSeconds } = inWholeSeconds(range);
  return `${leastSeconds} to ${mostSeconds} s`;
}

/** Like `gainInFigures`, for a sentence that begins with "saves". */
export function gainInWords(range: SavedRange): string {
  if (figureFor(range) !== undefined) return `about ${gainInFigures(range)}`;
  const { leastSeconds, mostSeconds } = inWholeSeconds(range);
  if (leastSeconds > 0) return gainInFigures(range);
  return `up to ${mostSeconds} s in some runs, and little or nothing in others`;
}
