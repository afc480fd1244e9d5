import type { RunRecord } from '../../lab/results/record.ts';
import { pageText } from '../document/page.ts';
import { headingOf } from './heading.ts';
import { inspector } from './html/inspector.ts';
import { pageScript } from './html/page-script.ts';
import { runStyle } from './html/style.ts';
import { sectionsOf } from './sections.ts';
import { pageHead } from './sections/head.ts';
import { shownVerdict } from './verdict.ts';

/** Renders a run as a self-contained page. It is readable without JavaScript. */
export function renderHtml(record: RunRecord): string {
  return pageText([pageHead(record), sectionsOf('page', record), inspector(record)], {
    title: `${shownVerdict(record)}: ${headingOf(record)}`,
    footer: `Run ${record.id}, record schema ${record.schema}.`,
    style: runStyle,
    script: pageScript(),
    hasContents: true,
  });
}
