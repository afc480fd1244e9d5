import {
  stallsUntilRepair,
  withStallsUntilRepair,
  repairWindow,
} from '../../lab/results/clients/final-repair.ts';
import { confirmedTakeovers } from '../../lab/results/clients/who-answered.ts';
import { shortSeconds, sum } from '../../lab/results/figures.ts';
import { lossOf, writesData, type RunRecord } from '../../lab/results/record.ts';
import { count, listed } from '../../lab/util/text/counted.ts';
import { paragraph, section } from '../document/blocks.ts';
import type { Content, Text } from '../document/model.ts';
import { numeric, tableOf, type ColumnOf } from '../document/table.ts';
import { dash, term, titleCase, verdictBadge } from '../document/text.ts';
import { shownVerdict } from '../run/verdict.ts';

const serverOf = ({ settings }: RunRecord): string => String(settings['on']);

/** One table for the runs in which a scenario broke each server of a Vagrant project in turn. */
export function eachServerSection(whole: readonly RunRecord[]): Content {
  const records = whole.map(withStallsUntilRepair);
  const windowNames = new Set(whole.flatMap(ownWindowsOf));
  const stallColumns = [...windowNames].map((name): ColumnOf<RunRecord> => [
    numeric(name),
    (record) => stallIn(record, name),
  ]);
  const runs = tableOf('Each server in turn', records, [
    [{ head: titleCase('broken') }, serverOf],
    [{ head: titleCase('verdict') }, (record) => verdictBadge(shownVerdict(record))],
    ...stallColumns,
    [numeric(titleCase('lost')), lossIn],
    [{ head: titleCase('took over') }, (record) => confirmedTakeovers(record)[0]?.to ?? dash],
  ]);
  const single = whole.filter(isLostWithServer).map(serverOf);
  const finding = `${listed(single, Infinity)} ${single.length === 1 ? 'is a single point' : 'are single points'} of failure: the clients were blocked until lab repaired ${single.length === 1 ? 'it' : 'each'}.`;
  return section('Each server in turn', [runs, single.length > 0 && paragraph(finding)]);
}

/** If the clients were still blocked, the window of the repair only has the rest of that stall. */
function ownWindowsOf(record: RunRecord): string[] {
  const names = record.windows.map(({ name }) => name);
  return stallsUntilRepair(record).length === 0 ? names : names.filter((name) => name !== repairWindow);
}

/** With more than one server broken, an outage says nothing about a single one. */
function isLostWithServer(record: RunRecord): boolean {
  const isAlone = record.faults.every(({ node }) => node === serverOf(record));
  return record.broken === null && isAlone && stallsUntilRepair(record).length > 0;
}

function stallIn({ windows }: RunRecord, name: string): Text {
  const { stallSeconds = null, stalls = [] } = windows.find((each) => each.name === name) ?? {};
  if (stallSeconds === null) return dash;
  return `${stalls.some(({ open }) => open) ? '> ' : ''}${shortSeconds(stallSeconds)}`;
}

function lossIn(record: RunRecord): Text {
  const writers = record.clients.filter((client) => writesData(client, record));
  const lost = sum(writers.map(lossOf));
  if (lost > 0) return term(count(lost), 'bad');
  if (writers.length === 0) return dash;
  return writers.some((client) => client.lost === null) ? 'unknown' : '0';
}
