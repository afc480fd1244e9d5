import type { RunRecord } from '../../lab/results/record.ts';
import { readPackagedFile } from '../../lab/util/programs/guest-program.ts';
import { pageText } from '../document/page.ts';
import { headingOf } from './heading.ts';
import { sectionsOf } from './sections.ts';
import { pageHead } from './sections/head.ts';
import { shownVerdict } from './verdict.ts';

/** Renders a run as a self-contained page. Everything but the filters works without JavaScript. */
export function renderHtml(record: RunRecord): string {
  return pageText([pageHead(record), sectionsOf('page', record)], {
    title: `${shownVerdict(record)}: ${headingOf(record)}`,
    footer: `Run ${record.id}, record schema ${record.schema}.`,
    script: readPackagedFile(new URL('html/page-script.js', import.meta.url)),
  });
}
