import { falseAlarmBefore, falseAlarmOf } from '../explain/evidence/false-alarm.ts';
import { runOf } from '../explain/evidence/run.ts';
import type { Advice } from '../results/advice.ts';
import type { RunRecord } from '../results/record.ts';

/** Returns advice if a server was running again when it was fenced or declared dead, only because it had paused. */
export function falseAlarmAdvice(record: RunRecord): Advice | undefined {
  const [alarm] = record.events.flatMap((event) => {
    if (event.kind === 'fenced') return falseAlarmBefore(runOf(record), event) ?? [];
    return event.kind === 'peer-dead' ? (falseAlarmOf(runOf(record), event) ?? []) : [];
  });
  if (alarm === undefined) return undefined;
  // The commands that begin and end the pause of a scenario add about a tenth of a second.
  const seconds = Math.ceil(alarm.pauseMs / 1000 - 0.15);
  return {
    change:
      'If the cluster should survive such a pause, it must wait longer before it declares a server dead. ' +
      `lab tune with --ride-out ${seconds} finds the value and tries it. Every takeover then begins later.`,
  };
}
