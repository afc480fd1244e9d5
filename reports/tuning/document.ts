import { shortSeconds } from '../../lab/results/figures.ts';
import { phaseLabel } from '../../lab/results/phases.ts';
import {
  worstCrash,
  worstOutcome,
  type DescribedChange,
  type Outcome,
  type Tuning,
} from '../../lab/results/tuning.ts';
import { asSentence } from '../../lab/util/text/sentence.ts';
import { formatDuration } from '../../lab/util/time/duration.ts';
import {
  circumstances,
  head,
  indented,
  list,
  note,
  paragraph,
  paragraphs,
  section,
} from '../document/blocks.ts';
import { except, only } from '../document/formats.ts';
import type { Content, Text } from '../document/model.ts';
import { pageText } from '../document/page.ts';
import { numeric, table, tableOf } from '../document/table.ts';
import { terminalText } from '../document/terminal.ts';
import type { Layout } from '../document/terminal/text.ts';
import { code, dash, fileLink, soft, strong, term, titleCase, verdictBadge } from '../document/text.ts';
import { instructionSections, settingsSection } from './instructions.ts';
import {
  cautionsOf,
  changeText,
  gainText,
  headlineOf,
  outcomeText,
  provenSentences,
  scenarioText,
  verdictWord,
  priceText,
  stallText,
} from './words.ts';

export function renderTuning(tuning: Tuning, layout: Layout): string {
  return terminalText(tuningDocument(tuning), layout);
}

const style = `
main td .note,main th .note,main li .note{display:block}
main tbody th{white-space:normal}
main li{margin-top:.5rem}
main pre{white-space:pre-wrap;overflow-wrap:anywhere}
.step{break-inside:avoid;margin-top:1rem}
.step p{margin:.3rem 0}
.step pre{margin:.2rem 0}
@media print{[id^=stage-],[id^=undo-]{break-before:page}}`;

export function renderTuningHtml(tuning: Tuning): string {
  return pageText(tuningDocument(tuning), {
    title: `Tuning of ${tuning.stack}: ${verdictWord(tuning)}`,
    style,
  });
}

function tuningDocument(tuning: Tuning): Content {
  const dropped = tuning.dropped.map((each) => `${changeText(each)}: ${each.why}`);
  const flaws = tuning.flaws.map(({ place, id, message, remedy }) => [
    code(place),
    ' ',
    term(id),
    `: ${message} ${remedy}`,
  ]);
  // A page has the caveats before the patch. A terminal has them last, where they stay on the screen.
  const cautions = section(except('terminal', 'What this rests on'), paragraphs(cautionsOf(tuning)), {
    id: 'cautions',
  });
  return [
    tuningHead(tuning),
    changeSection(tuning),
    proofSection(tuning),
    except('terminal', [crashPhaseSection(tuning), cautions]),
    fencingSection(tuning),
    section('Left out', list(dropped, { marker: 'dash' }), { id: 'dropped' }),
    section('The audit still finds', list(flaws, { marker: 'dash' }), { id: 'flaws' }),
    remainingSections(tuning),
    only('terminal', cautions),
    instructionSections(tuning),
    settingsSection(tuning),
  ];
}

function tuningHead(tuning: Tuning): Content {
  const { stack, verdict, reasons, goal, took } = tuning;
  return head({
    verdict: verdictBadge(verdict, verdictWord(tuning)),
    subject: except('terminal', [strong('tuning'), ' of ', strong(stack)]),
    headline: titleCase(headlineOf(tuning)),
    content: [
      reasons.map((reason) => paragraph(reason, { look: 'bad' })),
      verdict === 'unknown' &&
        tuning.rehearsal?.verdict !== 'fail' &&
        only('terminal', paragraph('The same command continues, and repeats what has no result.')),
      paragraphs(provenSentences(tuning)),
      circumstances([
        goal.maxStallSeconds === null
          ? 'goal: as short as is safe'
          : `goal: at most ${goal.maxStallSeconds} s`,
        `the search took ${formatDuration(took.searchSeconds)}, and everything ${formatDuration(took.seconds)}`,
      ]),
    ],
  });
}

const reasonOf = ({ reason }: DescribedChange): Text => only('page', soft(reason && asSentence(reason)));

function changeSection(tuning: Tuning): Content {
  const { changes, verdict } = tuning;
  if (changes.length === 0) return [];
  const changeTable = tableOf({ label: 'Changes', look: 'stacked' }, changes, [
    [{ head: titleCase('change') }, (each) => [changeText(each), reasonOf(each)]],
    [{ head: titleCase('gains') }, gainText],
    [
      { head: titleCase('you give up'), wraps: true },
      (each) => [priceText(each, tuning), only('page', soft(each.source && `Source: ${each.source}`))],
    ],
  ]);
  const howToRead = note(
    'The gains come from single trials, in which the changes above were made too, and may be off by a second. The proof has the figures that count.',
  );
  const title = verdict === 'unknown' ? 'Changes that are not proven' : except('terminal', 'Changes');
  return section(title, [changeTable, except('terminal', howToRead)], {
    id: 'changes',
  });
}

function proofSection(tuning: Tuning): Content {
  const proofTable = tableOf('Proof', tuning.proof, [
    [{ head: titleCase('scenario') }, (each) => scenarioText(each, tuning)],
    [{ head: titleCase('before') }, ({ before }) => outcomeCell(before)],
    [{ head: titleCase('after'), wraps: true }, ({ after }) => outcomeCell(after)],
  ]);
  const howToRead = note(
    'Each figure is the longest stall of any client. The linked crash has all checks. Three more come at different moments between two heartbeats, and end when the clients write again.',
  );
  return section(except('terminal', 'Proof'), [proofTable, only('page', howToRead)], { id: 'proof' });
}

function fencingSection({ withFencing, proof }: Tuning): Content {
  if (withFencing === null) return [];
  const rows = (['crash', 'cut'] as const).flatMap((role) => {
    const [comparison, fenced] = [proof.find((each) => each.role === role), withFencing[role]];
    if (comparison === undefined) return [];
    // Both sides of the crash are trials at the same moment.
    const unfenced = comparison.after.slice(0, 1);
    return { scenario: comparison.scenario, unfenced, fenced: fenced === null ? [] : [fenced] };
  });
  const cell = (outcomes: readonly Outcome[]): Text =>
    outcomes.some(({ isTrial }) => isTrial)
      ? (stallText(outcomes[0]) ?? outcomeText(outcomes))
      : outcomeCell(outcomes);
  const gains = tableOf('With a fence device', rows, [
    [{ head: titleCase('scenario') }, ({ scenario }) => scenario],
    [{ head: titleCase('without') }, ({ unfenced }) => cell(unfenced)],
    [{ head: titleCase('with'), wraps: true }, ({ fenced }) => cell(fenced)],
  ]);
  const tried = `Tried once each, on top of the changes, and not in the patch: ${withFencing.changes.map(changeText).join('; ')}. The device was a simulated power switch.`;
  return section('What a fence device would buy', [gains, paragraph(tried)], { id: 'fencing' });
}

function outcomeCell(outcomes: readonly Outcome[]): Text {
  const whole = outcomes.find(({ isTrial }) => !isTrial);
  const text = outcomeText(outcomes);
  const stalls = outcomes.flatMap(({ stallSeconds }) =>
    stallSeconds === null ? [] : shortSeconds(stallSeconds),
  );
  return [
    whole === undefined ? text : fileLink(`${whole.folder}/report.html`, text),
    stalls.length > 1 && only('page', soft(stalls.join(', '))),
  ];
}

function crashPhaseSection({ proof }: Tuning): Content {
  const before = worstCrash(proof, 'before')?.phases ?? [];
  const after = worstCrash(proof, 'after')?.phases ?? [];
  const secondsIn = (phases: Outcome['phases'], name: string): Text => {
    const seconds = phases.find((each) => each.name === name)?.seconds;
    return seconds === undefined ? dash : shortSeconds(seconds);
  };
  const phases = tableOf(
    { label: 'Phases', look: 'stacked' },
    [...new Set([...after, ...before].map(({ name }) => name))],
    [
      ['Phase', phaseLabel],
      [numeric('Before'), (name) => secondsIn(before, name)],
      [numeric('After'), (name) => secondsIn(after, name)],
      ['Now governed by', (name) => after.find((each) => each.name === name)?.governedBy],
    ],
  );
  return section('Where the time goes when a server dies', phases, { id: 'phases' });
}

/**
 * What the user would have to give up for a shorter stall. A terminal shows that only if the stall is too
 * long, together with what the stall consists of.
 */
function remainingSections({ goal, proof, offers, verdict }: Tuning): Content {
  const items = offers.map((each) => [
    term(changeText(each)),
    each.risk && `. Risk: ${each.risk}`,
    reasonOf(each),
  ]);
  const title = 'Further changes, which give something up, and were not tried';
  const offerSection = section(title, list(items, { marker: 'dash' }), { id: 'offers' });
  const worst = worstOutcome(proof.flatMap(({ after }) => after));
  const stall = worst?.stallSeconds ?? 0;
  if (worst === undefined || verdict !== 'fail' || stall <= (goal.maxStallSeconds ?? Infinity))
    return except('terminal', offerSection);
  const rows = worst.phases
    .filter(({ seconds }) => seconds >= 0.1)
    .map(({ name, seconds, governedBy }) => [phaseLabel(name), shortSeconds(seconds), governedBy]);
  const phases = table('Phases', [{ minWidth: 14 }, { align: 'right', minWidth: 7 }, {}], rows);
  const phaseSection = section(`Where the ${shortSeconds(stall)} of ${worst.scenario} go`, indented(phases));
  return [only('terminal', phaseSection), offerSection];
}
