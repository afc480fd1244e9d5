import type { Proviso } from '../../lab/results/cluster/twin-facts.ts';
import type { RunRecord } from '../../lab/results/record.ts';
import { counted } from '../../lab/util/text/counted.ts';

/** The head of a report names no more than this. The page lists all stand-ins. */
const maxStandIns = 4;
const maxTimers = 2;

/** Says what the verdict of a run on a twin rests on. */
export function provisoSentences({ restsOn = [], verdict, broken }: RunRecord): string[] {
  const standIns = restsOn.filter(({ of }) => of === 'stand-in').map(withPlace);
  const more = standIns.length - maxStandIns;
  const named = [...standIns.slice(0, maxStandIns), ...(more > 0 ? [counted(more, 'more stand-in')] : [])];
  const lead = verdict === 'pass' && broken === null ? 'This pass rests on' : 'This result may be due to';
  const timers = restsOn.filter(({ of }) => of === 'timer').slice(0, maxTimers);
  return [
    ...(named.length === 0 ? [] : [`${lead} ${named.join('; ')}.`]),
    ...timers.map(
      (timer) =>
        `The timer ${withPlace(timer)} had another ${timer.secondsLeft ?? 0} s to run, so this run does not show what the cluster does when it expires.`,
    ),
  ];
}

function withPlace({ text, file, line }: Proviso): string {
  return file === undefined ? text : `${text} (${file}:${line ?? 1})`;
}
