import { measurementChecks } from '../checks/parts/measurement-checks.ts';
import type { EndReason, FaultCommand } from '../results/measurement.ts';
import type { Steps } from '../run/make-run.ts';
import type { Site } from '../run/site.ts';
import type { ClientOutput } from './command/client-output.ts';
import { conclude, type Running } from './conclude.ts';
import { startFaultCommand, type RunningFaultCommand } from './fault-command.ts';
import { observedInMeasurement } from './record/measurement-record.ts';
import type { MeasureRequest, Operator } from './request.ts';
import { watchUntilEnd } from './watch-clients.ts';
import { signalThatCutShort } from './when-to-end.ts';

/** All that a scenario can do on a real cluster. It cannot break anything. */
export interface OperatorStage {
  /** Tells the operator to begin, runs their command if they gave one, and waits for the end. */
  untilOperatorEnds(): Promise<void>;
}

export const waitForOperator: Steps<OperatorStage> = { run: (stage) => stage.untilOperatorEnds() };

export interface RealSite extends Site<OperatorStage> {
  /** Returns what has become of the operator's command; null if none has been started. */
  faultCommand(): FaultCommand | null;
}

interface RealParts {
  request: MeasureRequest;
  operator: Operator;
  running: Running;
  /** Where the output of the operator's command goes; undefined if there is no command. */
  commandFolder: string | undefined;
  clientOutput: ClientOutput | undefined;
  /** Removes all that lab has put on the clients, and returns a sentence for each thing that may be left. */
  leave: () => Promise<string[]>;
}

export function realSite(parts: RealParts): RealSite {
  const { request, operator, running, commandFolder, clientOutput, leave } = parts;
  const { journal, writers, callers, servers } = running;
  const { progress } = operator;
  const inspecting = new AbortController();
  let command: RunningFaultCommand | undefined;
  let beganMs = journal.nowMs();
  let endedBy: EndReason = 'interrupt';
  const faultCommand = (): FaultCommand | null => command?.state() ?? null;

  async function untilOperatorEnds(): Promise<void> {
    const { end } = operator.begin();
    beganMs = journal.nowMs();
    if (commandFolder !== undefined) command = startFaultCommand(request, commandFolder, journal, progress);
    const watched = (writers.length > 0 ? writers : callers).map(({ writer }) => writer);
    servers.inspectOutages(watched, inspecting.signal);
    const clients = [...writers, ...callers];
    endedBy = await watchUntilEnd({ request, journal, clients, servers, command, operator, end });
  }

  return {
    journal,
    faultCommand,
    checksOf: (record) => measurementChecks(record),
    openStage: () => Promise.resolve({ stage: { untilOperatorEnds } }),
    close: async () => {
      const isCommandRunning = command !== undefined && command.endedMs === undefined;
      const hasMoreToCome = request.forMs !== undefined || isCommandRunning;
      const skip = operator.conclude();
      skip.addEventListener('abort', () => {
        inspecting.abort();
      });
      const conclusion = await conclude(request, running, progress, skip);
      const cutShortBy = signalThatCutShort(operator.signals, hasMoreToCome);
      const leftovers = await progress.step('clean up', leave);
      return observedInMeasurement({
        ...running,
        ...conclusion,
        request,
        beganMs,
        endedBy,
        cutShortBy,
        leftovers,
        command: faultCommand(),
        clientOutputFile: clientOutput?.file,
      });
    },
  };
}
