import { longestLockWait, type LockWait } from '../../../lab/results/clients/lock-wait.ts';
import { isStallUnfinished } from '../../../lab/results/clients/window-stall.ts';
import { shortSeconds } from '../../../lab/results/figures.ts';
import { phaseColour } from '../../../lab/results/phases.ts';
import { hasLimit, worstOf, type RunRecord, type Window } from '../../../lab/results/record.ts';
import {
  cards,
  figure,
  folded,
  group,
  indented,
  list,
  note,
  paragraph,
  paragraphs,
  section,
} from '../../document/blocks.ts';
import type { Card, Content, Text } from '../../document/model.ts';
import { numeric, table, tableOf } from '../../document/table.ts';
import { bar, code, dash, during, sign, soft, strong, styled, tag, toned } from '../../document/text.ts';
import { exactSeconds, listed, percent, roundSeconds } from '../../shared/figures.ts';
import { clientSentences, errorSentences, hostSentences, networkSentences } from '../explain/meanwhile.ts';
import { isSurprising, predictionLine } from '../explain/prediction.ts';
import { budgetMeter, colourOf, periodOf, phaseBar } from '../html/phase-bar.ts';
import { seesOnlyClients } from '../measurement.ts';
import { phaseParts, type PhasePart } from '../phase-parts.ts';
import { includesRepairSentence } from '../repair-sentences.ts';
import { mainStory } from '../story.ts';
import { unavoidableStallSentence } from '../verdict.ts';

/**
 * The phases of the longest stall, with bars. Rounds end times rather than durations, so that the figures add
 * up.
 */
export function longestStallSection(record: RunRecord): Content {
  const window = worstOf(record.windows);
  if (window === undefined || (window.stallSeconds ?? 0) < 1 || seesOnlyClients(record)) return [];
  const parts = phaseParts(window);
  if (parts.length < 2 && parts[0]?.name !== 'unexplained') return [];
  const tenths = (ms: number): number => Math.round(ms / 100);
  const rows = parts.flatMap((part) => {
    const { ms, endsAfterMs } = part;
    if (ms === null || endsAfterMs === null) return [];
    const length = tenths(endsAfterMs) - tenths(endsAfterMs - ms);
    return length === 0 ? [] : [{ part, length }];
  });
  const longest = Math.max(...rows.map(({ length }) => length));
  const phases = tableOf('Phases', rows, [
    [{}, ({ part }) => part.label],
    [{ align: 'right', minWidth: 7 }, ({ length }) => `${(length / 10).toFixed(1)} s`],
    [{}, ({ part, length }) => bar(length / longest, part.observed ? phaseColour(part.name) : undefined)],
    [{ wraps: true }, ({ part }) => noteOf(part)],
  ]);
  const ofWindow = window === record.windows[0] ? '' : ` of “${window.name}”`;
  return section(`Where the ${shortSeconds(window.stallSeconds ?? 0)}${ofWindow} went`, indented(phases));
}

/**
 * Names the setting that determines a phase's length, and the unobserved earlier phases whose time it
 * includes.
 */
function noteOf({ governedBy, includes }: PhasePart): string {
  const included = includes.length === 0 ? [] : [`includes ${listed(includes)}`];
  return [...(governedBy === undefined ? [] : [governedBy]), ...included].join('; ');
}

/** The stalls that differ from their predictions, unless a story explains the run. */
export function surpriseSection(record: RunRecord): Content {
  if (record.kind !== 'built' || mainStory(record) !== undefined) return [];
  const sentences = record.windows
    .filter(isSurprising)
    .map(
      (each) =>
        `Unexpected: ${each.name} took ${shortSeconds(each.stallSeconds ?? 0)}; ${predictionLine(each)}`,
    );
  return group(sentences.map((sentence) => paragraph(toned('unknown', sentence))));
}

/** The stall of each window in phases, with the event that ended each phase and the setting behind it. */
export function stallSection(record: RunRecord): Content {
  if (record.windows.length === 0) return [];
  const stalls = record.windows.map((window, i) => stallCard(window, `window-${i + 1}`, record));
  const wait = longestLockWait(record);
  return section('Where the time went', cards(wait ? [...stalls, lockCard(wait)] : stalls), { id: 'stalls' });
}

function lockCard({ phases, seconds, client, open, startMs }: LockWait): Card {
  const parts = phaseParts({ phases, stallSeconds: seconds });
  return {
    id: 'lock-wait',
    title: [styled('name', 'locks'), ' no client could lock a file'],
    summary: [
      strong(exactSeconds(seconds)),
      ` on ${client}`,
      open && ', still waiting at the end of the run',
    ],
    content: [figure(phaseBar(parts, seconds, startMs)), legend(parts, 'Wait', seconds, startMs)],
  };
}

function stallCard(window: Window, id: string, record: RunRecord): Card {
  const { stallSeconds: seconds, worst } = window;
  const title = [styled('name', window.name), ` ${window.title}`];
  if (seconds === null) return { id, title, content: note('No write was acknowledged in this window.') };
  const parts = phaseParts(window);
  const startMs = stallStartMs(window);
  const summary = [
    strong(exactSeconds(seconds)),
    worst !== null && ` on ${worst}`,
    isStallUnfinished(window) && ', still stalled when the window ended',
  ];
  const activity = [
    ...clientSentences(window, record.clients),
    ...errorSentences(window, record.clients),
    ...networkSentences(window, record),
    ...hostSentences(window, record),
  ];
  const content = [
    parts.length > 0
      ? figure(phaseBar(parts, seconds, startMs))
      : note('No phases were recorded for this stall.'),
    legend(parts, 'Stall', seconds, startMs),
    paragraphs([includesRepairSentence(window, record), unavoidableStallSentence(window, record)]),
    hasLimit(window) && budgetGroup(window, seconds),
    isSurprising(window)
      ? paragraph(predictionLine(window), { lead: toned('unknown', 'Not as ') })
      : paragraph(predictionLine(window), { look: 'predicted note' }),
    folded('Client, network and host activity', list(activity, { look: 'spaced' })),
  ];
  return { id, title, summary, content };
}

function stallStartMs({ phases, stalls, worst, startMs }: Window): number {
  const firstPhase = phases.find((phase) => phase.seconds !== null);
  return firstPhase?.startMs ?? stalls.find(({ client }) => client === worst)?.startMs ?? startMs;
}

function legend(parts: readonly PhasePart[], total: string, seconds: number, startMs: number): Content {
  const columns = [
    'Phase',
    numeric('Time'),
    { head: 'Ended by', look: 'evidence' },
    { head: 'Setting', look: 'governed' },
  ];
  const nameOf = (part: PhasePart): Text => {
    const period = periodOf(part, startMs);
    return period === undefined ? part.label : during(period, part.label);
  };
  const rows = parts.map((part) => [
    [sign(String(part.number), `key ${colourOf(part)}`), nameOf(part)],
    part.ms === null ? dash : exactSeconds(part.ms / 1000),
    evidenceOf(part),
    code(part.governedBy),
  ]);
  const totalRow = { look: 'total', cells: [total, exactSeconds(seconds)] };
  return rows.length > 0 && table('Phases', columns, [...rows, totalRow], { look: 'legend' });
}

function evidenceOf({ observed, ms, insideOf, evidence, includes, uncertaintyMs }: PhasePart): Text {
  return [
    !observed && [tag('not observed'), ' '],
    ms === null && insideOf !== undefined && ['part of ', strong(insideOf), '. '],
    // The row ends with the uncertainty of the phase, which includes that of its evidence.
    uncertaintyMs > 0 ? evidence.replace(/, ±[\d.]+ ms\)/, ')') : evidence,
    includes.length > 0 && [' ', soft(`includes ${includes.join(', ')}`)],
    uncertaintyMs > 0 && [' ', soft(`± ${uncertaintyMs.toFixed(1)} ms`, 'keep')],
  ];
}

function budgetGroup({ budget }: Window, seconds: number): Content {
  const share = seconds / budget.seconds;
  const terms = budget.terms.map((term) => [strong(roundSeconds(term.seconds)), ' ', term.from]);
  const content = [
    figure(budgetMeter(share)),
    paragraph(`${percent(share)} of the limit of ${roundSeconds(budget.seconds)}`, {
      lead: share > 1 && toned('fail', 'Over the limit: '),
    }),
    folded('How the limit is calculated', list(terms, { look: 'terms' })),
  ];
  return group(content, { look: 'budget' });
}
