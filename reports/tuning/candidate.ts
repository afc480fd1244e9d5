import type { TuningCandidate } from '../../lab/results/tuning.ts';
import type { Content } from '../document/model.ts';
import { changeText, gainText } from './words.ts';
import { head, line, listing, paragraph, paragraphs, section } from '../document/blocks.ts';
import { lackingChanges } from './instructions.ts';
import { setOptions } from '../run/advice-words.ts';
import { counted } from '../../lab/util/text/counted.ts';
import { tableOf } from '../document/table.ts';
import { terminalText } from '../document/terminal.ts';
import type { Layout } from '../document/terminal/text.ts';
import { verdictBadge } from '../document/text.ts';
import { untriedPlan } from './plan.ts';

/** The output of `lab tune --dry-run`. */
export function renderCandidate(candidate: TuningCandidate, layout: Layout): string {
  return terminalText(candidateDocument(candidate), layout);
}

function candidateDocument({ stack, path, changes, instructions, assumptions }: TuningCandidate): Content {
  const { diff, set } = instructions;
  const changeTable = tableOf({ label: 'Changes', look: 'stacked' }, changes, [
    [{ head: 'change' }, changeText],
    [{ head: 'is meant to gain' }, (each) => (each.purpose === 'stall' ? 'time' : gainText(each))],
    [{ head: 'you give up', wraps: true }, ({ risk }) => risk ?? 'nothing'],
  ]);
  return [
    head({
      verdict: verdictBadge('unknown', 'untried'),
      subject: [],
      headline: `${counted(changes.length, 'change')} for ${stack}`,
      content: paragraph(
        'Nothing has run, so apply none of this. The tuning may drop changes, and add timers that only a run can show.',
      ),
    }),
    section([], changeTable),
    diff !== '' && section('Untried patch', listing('diff', diff.trimEnd().split(/\r?\n/))),
    untriedPlan(instructions),
    path === null && set.length > 0 && line(`Untried settings: ${setOptions(set)}`),
    section([], [lackingChanges(instructions), paragraphs(assumptions)]),
  ];
}
