import { bestSaving } from '../../../lab/advice/best-saving.ts';
import { commandToTry } from '../../../lab/advice/command-to-try.ts';
import { confirmedFindings } from '../../../lab/advice/confirmed-findings.ts';
import { remediesOf } from '../../../lab/advice/remedies.ts';
import type { Saving } from '../../../lab/advice/saving.ts';
import { savingsOf } from '../../../lab/advice/savings.ts';
import { splitBrainAdvice } from '../../../lab/advice/split-brain.ts';
import { failedStallCheck } from '../../../lab/explain/main-outage.ts';
import type { Advice } from '../../../lab/results/advice.ts';
import { maxStallIn, worstOf, type RunRecord } from '../../../lab/results/record.ts';
import {
  facts,
  group,
  indented,
  listing,
  note,
  paragraph,
  paragraphs,
  section,
} from '../../document/blocks.ts';
import { only } from '../../document/formats.ts';
import type { Content, Text } from '../../document/model.ts';
import { numeric, tableOf } from '../../document/table.ts';
import { code, copyable, soft, strong, term } from '../../document/text.ts';
import { aboutSeconds, capitalised } from '../../shared/figures.ts';
import { gainInFigures, gainInWords, setOptions, testedOnSentence } from '../advice-words.ts';
import { isFromSteps } from '../heading.ts';
import { mainStory } from '../story.ts';
import { lockWaitSentence } from '../verdict.ts';
import { suspectedFindings } from '../../../lab/advice/suspected-findings.ts';

const tryItText = (command: string | undefined): Text =>
  command !== undefined && ['Try it: ', copyable(command)];

export function remedyBlocks({ change, command, tryIt }: Advice): Content {
  return [
    paragraph(change),
    command !== undefined && listing('command', [command]),
    paragraph(tryItText(tryIt)),
  ];
}

/**
 * The audit's findings that the run has confirmed, or else those that are suspects. One command tries all their
 * remedies, so it comes last.
 */
function findingFacts(record: RunRecord): Content {
  const suspects = suspectedFindings(record);
  const findings = [...confirmedFindings(record), ...suspects];
  const doubt = suspects.length > 0 && ' (a suspect, not confirmed by this run)';
  const tryIt = findings.find(({ advice }) => advice.tryIt !== undefined)?.advice.tryIt;
  return facts(
    findings.map(({ id, place, advice: { reason = '', change } }, i) => [
      code(place),
      [term(id), doubt, `: ${reason}`],
      change,
      i === findings.length - 1 && tryItText(tryIt),
    ]),
  );
}

export function auditSection(record: RunRecord): Content {
  return section('What the audit predicted', findingFacts(record));
}

/** Says how to try the first of the savings that is a setting. */
export function tryItParagraph(savings: readonly Saving[]): Content {
  const set = savings.find(({ advice }) => advice.set !== undefined)?.advice.set;
  if (set === undefined) return [];
  const command = ['run ', code('lab compare'), only('page', '.')];
  return note(['Try it: repeat the run with ', code(setOptions(set)), ' added, then ', command]);
}

/** What to do about the causes. */
export function remedySection(record: RunRecord): Content {
  const needsFindings = record.verdict !== 'pass' || mainStory(record) !== undefined;
  return [remediesOf(record).map(remedyBlocks), needsFindings && findingFacts(record)];
}

/**
 * The one setting that shortens the longest stall most, and the wait for file locks. Only a run that has passed has
 * its remedies here; any other has them in its head.
 */
export function shortAdviceSection(record: RunRecord): Content {
  const hasStory = mainStory(record) !== undefined;
  const saving = bestSaving(record, hasStory);
  return group([
    record.verdict === 'pass' && remedySection(record),
    paragraph(splitBrainAdvice(record)?.change),
    saving && savingBlocks(saving, record),
    !hasStory && paragraph(lockWaitSentence(record)),
  ]);
}

function savingBlocks({ advice, range }: Saving, record: RunRecord): Content {
  const { change, risk, set, lines = [] } = advice;
  const text = set && range ? `${setOptions(set)} saves ${gainInWords(range)}` : change;
  const shortestSeconds = (worstOf(record.windows)?.stallSeconds ?? 0) - (range?.mostSeconds ?? Infinity);
  const missesLimit = failedStallCheck(record) && shortestSeconds > (maxStallIn(record) ?? Infinity);
  return [
    paragraph([text, missesLimit && ', which is not enough for the limit'], { lead: 'To shorten it: ' }),
    indented([paragraphs(lines), paragraph(risk, { lead: 'Risk: ' })]),
    set && isFromSteps(record) && paragraph(tryItText(commandToTry(record, set))),
  ];
}

/** The remedies, and all changes with their savings, reasons and risks. */
export function changeSection(record: RunRecord): Content {
  const savings = savingsOf(record);
  const content = [
    remediesOf(record).map(remedyBlocks),
    findingFacts(record),
    paragraph(splitBrainAdvice(record)?.change),
    changeTable(savings.map(changeOf)),
    tryItParagraph(savings),
  ];
  return section('What to change', content, { id: 'changes' });
}

interface Change {
  advice: Advice;
  saves: Text;
  /** The setting as it is. */
  current?: Text;
  change: Text;
}

export function changeTable(changes: readonly Change[]): Content {
  return tableOf({ label: 'Changes', look: 'changes', rowHeads: 1 }, changes, [
    [numeric('Saves'), ({ saves }) => saves],
    ['Because', ({ advice, current }) => [capitalised(advice.reason ?? ''), ' ', code(current)]],
    ['Risk', ({ advice }) => `${capitalised(advice.risk ?? '')}. ${testedOnSentence(advice)}`],
    ['Change', ({ change }) => change],
  ]);
}

function changeOf({ advice, governedBy, range, savesLockSeconds }: Saving): Change {
  const { change, set, setting, lines = [] } = advice;
  return {
    advice,
    saves: [
      range && strong(gainInFigures(range)),
      savesLockSeconds > 0 && soft(`${aboutSeconds(savesLockSeconds)} for locks`),
    ],
    current: setting === undefined ? governedBy : `${setting.name}=${setting.from}`,
    change: [set === undefined ? change : code(setOptions(set)), lines.map((line) => code(line, 'below'))],
  };
}
