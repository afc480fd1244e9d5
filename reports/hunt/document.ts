import { join } from 'node:path';
import { stepInWords } from '../../lab/results/hunts/hunt-steps.ts';
import { findingName, type Hunt, type HuntFinding, type Try } from '../../lab/results/hunts/hunt.ts';
import { shellQuote } from '../../lab/util/programs/shell-quote.ts';
import { circumstances, group, head, line, list, paragraph, section } from '../document/blocks.ts';
import { except, only } from '../document/formats.ts';
import type { Content } from '../document/model.ts';
import { pageText } from '../document/page.ts';
import { table } from '../document/table.ts';
import { terminalText } from '../document/terminal.ts';
import { fileLink, strong, unwrapped } from '../document/text.ts';
import { detailsOf, gapsOf, headlineOf, inconclusiveTries, summaryOf } from './words.ts';

/** The folder of the hunt, and that of all results, as the commands in a terminal name them. */
interface Paths {
  folder: string;
  results: string;
}

export function huntText(hunt: Hunt, paths: Paths, width: number): string {
  return `\n${terminalText(huntDocument(hunt, paths), { colour: false, width })}`;
}

export function huntHtml(hunt: Hunt): string {
  return pageText(huntDocument(hunt, { folder: '.', results: '..' }), { title: `Hunt on ${hunt.name}` });
}

function huntDocument(hunt: Hunt, paths: Paths): Content {
  const tries = hunt.tries.map((each, n) => [
    `${n + 1}`,
    each.steps.map(stepInWords).join('; '),
    resultOf(each),
  ]);
  const nextSteps = only('terminal', [
    line(`Report: ${join(paths.folder, 'report.html')}`),
    !hunt.isComplete && line(`Continue: lab hunt --resume ${shellQuote(paths.folder)}`),
  ]);
  const gaps = paragraph(gapsOf(hunt).join(' '));
  return [
    head({
      subject: except('terminal', [strong('hunt'), ' on ', strong(hunt.name)]),
      headline: unwrapped(summaryOf(hunt)),
      content: circumstances([
        ...hunt.set,
        `seed ${hunt.seed}`,
        'the first server is the one that is active at the start',
      ]),
    }),
    hunt.findings.map((finding, n) => findingSection(finding, n + 1, paths)),
    only('terminal', section('Could not be judged:', list(inconclusiveTries(hunt), { marker: 'dash' }))),
    section(except('terminal', 'What the hunt did not cover'), [gaps, nextSteps], { id: 'gaps' }),
    only('page', section('All tries', table('Tries', ['Try', 'Steps', 'Result'], tries), { id: 'tries' })),
  ];
}

function resultOf({ outcome }: Try): string {
  const { harm, doubt: whyInconclusive, excused: unavoidableHarm, isMissed } = outcome;
  if (harm !== undefined) return headlineOf(harm);
  if (unavoidableHarm !== undefined) return `no finding, but ${unavoidableHarm}`;
  if (whyInconclusive !== undefined) return `unknown: ${whyInconclusive}`;
  return isMissed ? 'a step could not be executed' : 'no harm';
}

function findingSection(finding: HuntFinding, number: number, { folder, results }: Paths): Content {
  const { harm, steps, replay, timeline } = finding;
  const file = `${findingName(number)}.yaml`;
  const path = shellQuote(join(folder, file));
  const runLink = replay && [
    ' · ',
    fileLink(`${results}/${replay.run}/report.html`, 'the report of its run'),
  ];
  const rows = timeline.map(({ seconds, text }) => [`${seconds.toFixed(1)} s`, text]);
  const content = [
    list(steps.map(stepInWords), { marker: 'number' }),
    paragraph(detailsOf(finding).join(' ')),
    except(
      'page',
      line(replay ? `Replay: lab replay ${shellQuote(join(results, replay.run))} ${path}` : `Steps: ${path}`),
    ),
    only('page', [
      paragraph([fileLink(file, file), runLink]),
      table('Timeline', ['Time', 'Faults and states'], rows),
    ]),
  ];
  const title = only('terminal', paragraph(headlineOf(harm), { lead: `${number}. ` }));
  return section(
    except('terminal', `${number}. ${headlineOf(harm)}`),
    [title, group(content, { indent: 3 })],
    {
      id: findingName(number),
    },
  );
}
