import { labClock } from '../../util/time/lab-clock.ts';
import type { EventKind } from '../../results/events/event-kinds.ts';
import { InterruptedError } from '../../util/errors.ts';
import type { Progress } from '../../util/progress.ts';
import type { Journal } from '../observe/journal.ts';
import type { EventLabel } from '../../results/events/event-labels.ts';
import type { Details } from '../../results/events/timeline.ts';

/** Records what a scenario does as events, and shows it as progress. */
export interface StageLog {
  /**
   * Runs a step. `label` lets checks find its event.
   * @throws InterruptedError if the run has been interrupted
   */
  step<T>(text: string, work: () => Promise<T>, label?: EventLabel): Promise<T>;
  /** Returns the number of steps in progress. */
  running(): number;
  note(text: string, kind?: EventKind, node?: string, subject?: string, details?: Details): void;
  /** Shows something on the terminal that does not belong in the record. */
  warn(text: string): void;
  /**
   * Records an event that happened between `sinceMs` (on `labClock`) and now, using the midpoint as its time.
   */
  noteSince(
    sinceMs: number,
    text: string,
    kind: EventKind,
    node: string,
    subject: string,
    details?: Details,
  ): void;
}

export function stageLog(journal: Journal, progress: Progress, signal: AbortSignal): StageLog {
  const note: StageLog['note'] = (text, kind = 'step', node, subject, details) => {
    journal.note({
      ...details,
      source: 'lab',
      kind,
      text,
      ...(node !== undefined && { node }),
      ...(subject !== undefined && { subject }),
    });
  };
  let running = 0;
  return {
    note,
    running: () => running,
    warn: progress.note.bind(progress),
    step: async (text, work, label) => {
      if (signal.aborted) throw new InterruptedError();
      // Checks find a step by its label, which records store in the field `shows`.
      note(text, 'step', undefined, undefined, label && { shows: label });
      running += 1;
      return await progress.step(text, work).finally(() => (running -= 1));
    },
    noteSince: (sinceMs, text, kind, node, subject, details) => {
      const halfMs = (labClock.nowMs() - sinceMs) / 2;
      journal.note({ source: 'lab', kind, text, node, subject, ...details }, sinceMs + halfMs, halfMs);
    },
  };
}
