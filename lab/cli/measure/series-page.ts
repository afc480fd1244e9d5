import { join, relative, resolve, sep } from 'node:path';
import { drillOf, type Drill } from '../../../reports/series/drill.ts';
import { renderSeriesHtml, seriesFooter } from '../../../reports/series/html.ts';
import { measurementScenario } from '../../results/measurement.ts';
import type { RunRecord } from '../../results/record.ts';
import { seriesOf } from '../../results/series.ts';
import { openStore } from '../../store/open-store.ts';
import { LabError, ignoring, messageOf } from '../../util/errors.ts';
import { replaceOwnFile } from '../../util/files/files.ts';
import { counted } from '../../util/text/counted.ts';
import { print, printNote } from '../output.ts';
import type { CliContext, GlobalOptions } from '../program.ts';
import { displayPath } from '../results/print-run.ts';
import { judgedAgain } from '../results/records.ts';
import { withHomeLink } from '../../store/home-link.ts';

/**
 * Writes the page of each series to which one of these runs belongs, with all its drills in the results
 * folder. If that fails, it prints a note.
 */
export async function writeSeriesPages(
  context: CliContext,
  options: GlobalOptions & { out: string; reports?: string | undefined },
  records: readonly RunRecord[],
): Promise<void> {
  const measurements = records.filter(({ kind }) => kind === 'real');
  if (measurements.length === 0) return;
  const results = resolve(context.cwd, options.out);
  const folders = [
    results,
    ...(options.reports === undefined ? [] : [resolve(context.cwd, options.reports)]),
  ];
  try {
    const { members, unreadable } = await readDrills(results, measurements);
    for (const [series, own] of Map.groupBy(members, (member) => member.series)) {
      const file = `series-${series}.html`;
      for (const folder of folders) {
        const drills = own.map(({ drill }) => ({
          ...drill,
          page: relative(folder, join(results, drill.page)).split(sep).join('/'),
        }));
        const isSeriesPage = (text: string): boolean => text.includes(seriesFooter);
        const page = renderSeriesHtml(drills, unreadable);
        await replaceOwnFile(
          join(folder, file),
          folder === results ? withHomeLink(page, folder, folder) : page,
          isSeriesPage,
        );
      }
      if (options.json !== true)
        print(
          context,
          `Series:  ${displayPath(context, join(results, file))} (${counted(own.length, 'measurement')})`,
        );
    }
  } catch (error) {
    printNote(context, `note: the page of the series could not be written: ${messageOf(error)}`);
  }
}

/** Reads one record at a time, and keeps only its figures. */
async function readDrills(results: string, known: readonly RunRecord[]) {
  const wanted = new Set(known.map(seriesOf));
  const store = openStore(results);
  const contents = await store.read();
  const unreadable = contents.unreadable
    .map(({ run }) => run)
    .filter((run) => run.includes(measurementScenario));
  const members: { series: string; drill: Drill }[] = [];
  for (const { id } of contents.runs.filter(({ scenario }) => scenario === measurementScenario)) {
    const judged = known.find((each) => each.id === id);
    const record = judged ?? (await store.readRecord(id).catch(ignoring(LabError)));
    if (record === null) unreadable.push(id);
    else if (wanted.has(seriesOf(record)))
      members.push({
        series: seriesOf(record),
        drill: drillOf(judged ?? judgedAgain(record), `${id}/report.html`),
      });
  }
  return { members, unreadable };
}
