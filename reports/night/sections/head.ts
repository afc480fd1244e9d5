import { sum } from '../../../lab/results/figures.ts';
import type { CellJudgement } from '../../../lab/results/nights/judgement.ts';
import type { Night } from '../../../lab/results/nights/night.ts';
import { count, counted } from '../../../lab/util/text/counted.ts';
import { formatDuration } from '../../../lab/util/time/duration.ts';
import { circumstances, facts, head, section } from '../../document/blocks.ts';
import { only } from '../../document/formats.ts';
import type { Content, Text, Tone } from '../../document/model.ts';
import { soft, strong, unwrapped } from '../../document/text.ts';
import { wallTime } from '../../shared/figures.ts';
import { verdictWords, type NightView } from '../view.ts';

export function nightHead({ report: { night, judgement } }: NightView): Content {
  return head({
    verdict: verdictWords[judgement.verdict],
    subject: unwrapped(strong(night.id)),
    headline: judgement.sentence,
    content: circumstances([
      night.hostClass,
      night.provider,
      wallTime(night.startedAt),
      lengthOf(night),
      night.shard !== null && `shard ${night.shard.index} of ${night.shard.of}`,
      `seed ${night.seed}`,
    ]),
  });
}

/** Returns e.g. `took 7 h 12 min`. The length is unknown if the clock was set back during the night. */
function lengthOf({ startedAt, endedAt }: Night): string {
  if (endedAt === null) return 'unfinished';
  const seconds = (Date.parse(endedAt) - Date.parse(startedAt)) / 1000;
  return seconds >= 0 ? `took ${formatDuration(seconds)}` : 'length unknown';
}

export function keyFigures({ cells, regressed, knownFailures }: NightView): Content {
  const measured = sum(cells.map((cell) => cell.measured.length));
  const broken = sum(cells.map((cell) => cell.infrastructure.length));
  const countOf = (verdict: CellJudgement['verdict']): number =>
    cells.filter(({ judged }) => judged.verdict === verdict).length;
  const ofAll = `of ${counted(cells.length, 'cell')}`;
  const figures = [
    figure('Regressed', regressed.length, ofAll, 'fail'),
    ...(knownFailures.length > 0 ? [figure('Known failures', knownFailures.length, ofAll, 'unknown')] : []),
    figure('Improved', countOf('improved'), ofAll),
    figure('Unchanged', countOf('unchanged'), ofAll),
    ...(countOf('first-night') > 0 ? [figure('First night', countOf('first-night'), 'without history')] : []),
    figure('No result', countOf('unknown') + countOf('not-run'), 'unknown or not run', 'unknown'),
    figure(
      'Measured',
      measured,
      `${measured === 1 ? 'run' : 'runs'}; ${counted(broken, 'infrastructure failure')}`,
    ),
  ];
  return only('page', section('Key figures', facts(figures, 'figures'), { id: 'figures', look: 'untitled' }));
}

/** @param tone colours the value unless it is 0 */
function figure(name: string, value: number, note: string, tone?: Tone): [Text, Text] {
  return [name, [strong(count(value), value > 0 ? tone : undefined), soft(note)]];
}
