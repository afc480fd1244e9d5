import { UsageError } from '../../util/errors.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import type { RunRecord } from '../../results/record.ts';
import { explain } from '../../../reports/run/explain.ts';
import { renderPlainFacts } from '../../../reports/run/plain-facts.ts';
import { renderExplanation, type ExplanationOptions } from '../../../reports/run/explain/text.ts';
import type { CliContext, Examples, Subcommand } from '../program.ts';
import { outOption } from '../options.ts';
import { print, printColoured, printJson, layoutOf } from '../output.ts';
import { readRunOrLatest, judgedAgain } from '../results/records.ts';
import { findingEntryText } from '../../../reports/audit/finding-entry.ts';
import { catalogue, isFindingId } from '../../own-cluster/audit/catalogue.ts';
import { explanationAsJson } from '../../../reports/run/explain/json.ts';

export const examples: Examples = [
  ['lab explain', 'the latest run'],
  ['lab explain <run>', 'another run (see: lab list runs)'],
  ['lab explain --evidence', 'what was observed, and by whom'],
  ['lab explain no-fencing', 'a rule of lab audit'],
];

export function define(subcommand: Subcommand, context: CliContext): void {
  subcommand
    .description(
      'Show where the time of each stall went, which settings affect it, and what else the run recorded.',
    )
    .argument(
      '[run]',
      'id, folder or record.json of a run (default: the latest run); or the id of a finding of lab audit',
    )
    .option('--evidence', 'show what was observed for each line, and everything else that the run recorded')
    .addOption(outOption)
    .action(async (asked, _options, command) => {
      const options = command.optsWithGlobals();
      if (asked !== undefined && isFindingId(asked)) {
        if (options.json === true) printJson(context, { id: asked, ...catalogue[asked] });
        else print(context, findingEntryText(asked, context.stdout.columns ?? 100));
        return;
      }
      const record = await readRunOrLatest(context, options.out, asked);
      const wasAborted = record.events.some(({ kind }) => kind === 'broken');
      if (record.windows.length === 0 && !wasAborted) {
        const why = record.broken?.split('\n')[0] ?? 'its scenario measured no window';
        throw new UsageError(`${record.id} has no stall to explain: ${why}`, `see 'lab report ${record.id}'`);
      }
      const layout = {
        ...layoutOf(context, options),
        evidence: options.evidence === true || options.verbose === true,
        command: asked === undefined ? 'lab explain' : `lab explain ${shellQuote(asked)}`,
      };
      const printFacts = (): void => {
        printColoured(context, renderPlainFacts(record, layout));
      };
      if (options.json === true) printJson(context, explanationAsJson(explain(judgedAgain(record))));
      else if (record.windows.length === 0) printFacts();
      else printColoured(context, explainOr(record, layout, printFacts));
    });
}

/** If a bug in lab keeps it from explaining a run, calls `showFacts` before the error is reported. */
function explainOr(record: RunRecord, layout: ExplanationOptions, showFacts: () => void): string {
  try {
    return renderExplanation(judgedAgain(record), layout);
  } catch (error) {
    showFacts();
    throw error;
  }
}
