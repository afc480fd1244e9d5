import { shownCommand } from '../../util/text/shown-command.ts';
import type { ClientStatus, MeasureRequest, Operator } from '../../real-cluster/request.ts';
import { inSeconds } from '../../results/figures.ts';
import { InterruptedError } from '../../util/errors.ts';
import { counted } from '../../util/text/counted.ts';
import { aligned } from '../../../reports/document/terminal/layout.ts';
import { printable } from '../../util/text/printable.ts';
import { formatDuration } from '../../util/time/duration.ts';
import { printNote } from '../output.ts';
import type { CliContext, GlobalOptions } from '../program.ts';
import { styleOf, withProgress, type CommandProgress } from '../terminal/progress.ts';
import { isInBackground, readInForeground } from './foreground.ts';

const cursorUp = '\u001b[1A';

/** Connects a measurement with the terminal: what it shows, and what Enter and Ctrl-C do. */
export async function withOperator<T>(
  context: CliContext,
  options: GlobalOptions,
  request: MeasureRequest,
  work: (operator: Operator) => Promise<T>,
): Promise<T> {
  const abandon = new AbortController();
  const skip = new AbortController();
  const end = Promise.withResolvers<'enter' | 'interrupt'>();
  const over = Promise.withResolvers<undefined>();
  const signals: Operator['signals'][number][] = [];
  let hasBegun = false;
  const onInput = (chunk: Buffer | string): void => {
    // An impatient Enter during the preparation must not cut the operator's command short.
    if (!hasBegun || !/[\r\n]/.test(chunk.toString())) return;
    // The terminal has echoed the line break, and the next redraw would begin a line too low.
    if (context.stdin.isTTY === true && styleOf(context, options) === 'live') context.stderr.write(cursorUp);
    end.resolve('enter');
  };
  const stopReading = readInForeground(context.stdin, onInput);
  const stopListening = (): void => {
    stopReading();
    over.resolve(undefined);
  };
  context.onNextInterrupt?.(() => {
    abandon.abort(new InterruptedError());
  });
  const skipOnNextInterrupt = (): void => {
    context.onNextInterrupt?.((name) => {
      signals.push({ name, ended: 'checks' });
      skip.abort(new InterruptedError());
    });
  };
  return await withProgress(context, { ...options, isUnpredictable: true }, (progress) => {
    // Even with --quiet, a person who causes the fault must know when to begin.
    const isPromptNeeded = options.quiet === true && request.command.length === 0;
    const operator: Operator = {
      progress,
      signals,
      abandon: AbortSignal.any([abandon.signal, context.signal]),
      begin: () => {
        if (isPromptNeeded) printNote(context, promptOf(request));
        progress.announce(promptOf(request));
        if (isInBackground(context.stdin))
          progress.note("lab runs in the background, so Enter reaches it only after 'fg'.");
        void progress.step('measure', () => over.promise);
        hasBegun = true;
        context.onNextInterrupt?.((name) => {
          signals.push({ name, ended: 'measurement' });
          end.resolve('interrupt');
          skipOnNextInterrupt();
        });
        return { end: end.promise };
      },
      warn: (text) => {
        if (options.quiet === true) printNote(context, text);
        else progress.note(text);
      },
      show: statusPrinter(progress),
      conclude: () => {
        stopListening();
        progress.showAbove([]);
        progress.note('Ctrl-C now skips the remaining checks.');
        skipOnNextInterrupt();
        return skip.signal;
      },
    };
    return work(operator).finally(stopListening);
  });
}

const exactDuration = (seconds: number): string =>
  seconds % 60 === 0 ? formatDuration(seconds) : `${seconds} s`;

function promptOf({ command, forMs }: MeasureRequest): string {
  const after = forMs === undefined ? '' : `, or wait for ${exactDuration(forMs / 1000)}`;
  if (command.length === 0) return `All clients work. Cause the failover now. To end, press Enter${after}.`;
  const text = printable(shownCommand(command));
  return `All clients work. lab now runs: ${text}`;
}

/** Returns a function that shows what each client does now, and leaves a line for each change. */
function statusPrinter(progress: CommandProgress): Operator['show'] {
  const known = new Map<string, ClientStatus>();
  return (statuses) => {
    progress.showAbove(aligned(statuses.map((status) => [`  ${status.name}`, stateInWords(status)])));
    for (const status of statuses) {
      const before = known.get(status.name);
      known.set(status.name, status);
      if (before !== undefined && before.state !== status.state) progress.note(changeInWords(before, status));
    }
  };
}

function stateInWords({ state, blockedMs, acknowledged, operation }: ClientStatus): string {
  if (state === 'working') return `working, ${counted(acknowledged, operation)}`;
  if (state === 'blocked') return `BLOCKED for ${inSeconds(blockedMs)}`;
  return state === 'lost' ? 'lost' : 'no connection; its writer goes on';
}

function changeInWords(before: ClientStatus, { name, state }: ClientStatus): string {
  if (state === 'lost') return `lab has lost ${name}`;
  if (state === 'unreachable') return `lab has no connection to ${name}; its writer goes on`;
  if (before.state === 'unreachable')
    return `lab reaches ${name} again${state === 'blocked' ? ', which is blocked' : ''}`;
  return state === 'blocked'
    ? `${name} is blocked`
    : `${name} works again, after about ${inSeconds(before.blockedMs)}`;
}
