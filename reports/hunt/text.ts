import { join } from 'node:path';
import { stepInWords } from '../../lab/results/hunt-steps.ts';
import { findingName, type Hunt } from '../../lab/results/hunt.ts';
import { shellQuote } from '../../lab/util/shell-quote.ts';
import { hanging } from '../shared/terminal-text.ts';
import { detailsOf, doubtsOf, gapsOf, headlineOf, summaryOf } from './words.ts';

/** @param paths from the working folder */
export function huntText(hunt: Hunt, paths: { folder: string; results: string }, width: number): string {
  const doubts = doubtsOf(hunt);
  return [
    '',
    summaryOf(hunt),
    '',
    ...hunt.findings.flatMap((finding, n) => {
      const file = shellQuote(join(paths.folder, `${findingName(n + 1)}.yaml`));
      return [
        ...hanging(`${n + 1}. `, headlineOf(finding.harm), width),
        ...finding.steps.flatMap((step, number) => hanging(`     ${number + 1}. `, stepInWords(step), width)),
        ...hanging('   ', detailsOf(finding).join(' '), width),
        finding.replay === undefined
          ? `   Steps: ${file}`
          : `   Replay: lab replay ${shellQuote(join(paths.results, finding.replay.run))} ${file}`,
        '',
      ];
    }),
    ...(doubts.length === 0
      ? []
      : ['Could not be judged:', ...doubts.flatMap((each) => hanging('  - ', each, width)), '']),
    ...hanging('', gapsOf(hunt).join(' '), width),
    `Report: ${join(paths.folder, 'report.html')}`,
    ...(hunt.isComplete ? [] : [`Continue: lab hunt --resume ${shellQuote(paths.folder)}`]),
  ].join('\n');
}
