import { shortSeconds } from '../../../lab/results/figures.ts';
import { isVirtual } from '../../../lab/results/host-class.ts';
import type { NightReport } from '../../../lab/results/nights/night-report.ts';
import { counted, namedValues } from '../../../lab/util/text/counted.ts';
import { list, section } from '../../document/blocks.ts';
import { except, only } from '../../document/formats.ts';
import type { Content } from '../../document/model.ts';
import { table } from '../../document/table.ts';
import { code, soft } from '../../document/text.ts';
import { signedPercent, wallTime } from '../../shared/figures.ts';
import type { NightView } from '../view.ts';

/** What changed since the accepted history and, on a page, the time, host, rules and settings of the night. */
export function aboutSection(view: NightView): Content {
  const settings = view.cells
    .filter(({ cell }) => Object.keys(cell.settings).length > 0)
    .map(({ cell }) => [cell.key, code(namedValues(cell.settings, ' '))]);
  const onPage = [
    section('Facts', table('Facts', ['What', 'Value'], factsOf(view.report))),
    section(
      'Changed settings',
      table('Changed settings', ['Cell', 'Settings'], settings, { look: 'stacked' }),
    ),
  ];
  return section(only('page', 'About this night'), [changeSection(view), only('page', onPage)], {
    id: 'facts',
  });
}

/** Markdown has a limit on its size, so only a page names the cells. */
function changeSection({ changes, cells: all }: NightView): Content {
  const items = changes.map(({ change, cells }) => {
    const names = cells.length === all.length ? 'all' : cells.map(({ cell }) => cell.key).join(', ');
    return [code(change), ` (${counted(cells.length, 'cell')})`, only('page', soft(` ${names}`, 'below'))];
  });
  return except('terminal', section('Changed since the accepted history', list(items, { look: 'spaced' })));
}

function factsOf({ night, judgement: { rules } }: NightReport): string[][] {
  return [
    ['Night', night.id],
    ['Started', wallTime(night.startedAt)],
    ['Ended', night.endedAt === null ? 'unfinished' : wallTime(night.endedAt)],
    ['Kind of host', night.hostClass],
    ['Provider', night.provider],
    ['Seed', String(night.seed)],
    ...(night.shard === null ? [] : [['Shard', `${night.shard.index} of ${night.shard.of}`]]),
    ['Smallest regression', `${signedPercent(rules.shiftShare)} and ${shortSeconds(rules.shiftSeconds)}`],
    ...(isVirtual(night.hostClass)
      ? []
      : [
          ['False alarms', `${rules.falseAlarmsPerNight} per night`],
          ['History of a cell', `${rules.leastHistory} to ${rules.mostHistory} accepted runs`],
        ]),
    ...(rules.ignoredErrors.length === 0 ? [] : [['Ignored errors', rules.ignoredErrors.join(', ')]]),
  ];
}
