import type { RunRecord } from '../../../lab/results/record.ts';
import { group, paragraphs } from '../../document/blocks.ts';
import { terminalText } from '../../document/terminal.ts';
import type { Layout } from '../../document/terminal/text.ts';
import { conditionsOf } from '../explain.ts';
import { sectionsOf } from '../sections.ts';
import { explanationHead } from '../sections/head.ts';

export interface ExplanationOptions extends Layout {
  /** Adds the evidence for each line, and everything else that the run recorded. */
  evidence?: boolean;
  /** The command that explains this run. */
  command?: string;
  /** False if the verdict is already on the screen. */
  withHead?: boolean;
}

export function renderExplanation(record: RunRecord, options: ExplanationOptions): string {
  const { evidence = false, command = 'lab explain', withHead = true } = options;
  const hint = `Evidence for each line: ${command} --evidence, or report.html of the run`;
  const content = [
    withHead && explanationHead(record),
    sectionsOf('explanation', record, evidence),
    group(paragraphs([!evidence && hint, ...conditionsOf(record)])),
  ];
  return terminalText(content, options);
}
