import type { Lab } from '../../provider.ts';
import type { TimelineEvent } from '../../results/events/timeline.ts';
import { isActive, runningServers } from '../../results/state/cluster-state.ts';
import type { Stage, WindowRequest } from '../../scenario.ts';
import type { Takeover } from '../../stack.ts';
import { ClientsBlockedError, EventMissedError, NotRecoveredError } from '../../util/errors.ts';
import type { ClusterWatch } from '../observe/cluster-watch.ts';
import { round, type Journal } from '../observe/journal.ts';
import type { StageLog } from './stage-log.ts';

/** A period of the run whose stalls are measured. */
export type OpenedWindow = WindowRequest & {
  startMs: number;
  /** 0 while the window is still open. */
  endMs: number;
  /** The expected takeover. The actual takeover is derived from the events. */
  takeover: Takeover;
};

interface WindowParts extends Pick<Stage, 'peerOf' | 'clientsWrite'> {
  lab: Pick<Lab, 'accelerator'>;
  journal: Journal;
  watch: ClusterWatch;
  log: StageLog;
}

/** Creates `stage.window`, and the list of the windows that it has opened. */
export function stageWindows(parts: WindowParts): { window: Stage['window']; windows: OpenedWindow[] } {
  const { lab, journal, watch, log, peerOf, clientsWrite } = parts;
  const windows: OpenedWindow[] = [];
  const window: Stage['window'] = async (request, during) => {
    const { from, cause, title } = request;
    const opened: OpenedWindow = {
      ...request,
      startMs: round(journal.nowMs()),
      endMs: 0,
      // Even a window in which the service should stay has a takeover, in case it moves: a planned one.
      takeover: {
        cause: cause === 'none' ? 'planned' : cause,
        from,
        to: peerOf(from),
        emulated: lab.accelerator === 'tcg',
      },
    };
    windows.push(opened);
    const bootsBefore = watch.bootsOf(from);
    log.note(title, 'window-opened');
    try {
      await during();
    } catch (error) {
      // The service may still come back, so wait for the clients before rethrowing, to measure the whole
      // stall.
      if (error instanceof NotRecoveredError && !(error instanceof ClientsBlockedError)) {
        const details = error instanceof EventMissedError ? ({ shows: 'event-missed' } as const) : {};
        log.note(`the cluster has not recovered: ${error.message}`, 'step', undefined, undefined, details);
        await clientsWrite().catch((blocked: unknown) => {
          if (!(blocked instanceof ClientsBlockedError)) throw blocked;
        });
      }
      throw error;
    } finally {
      // If the service was allowed to move, and did, the window is judged like a planned takeover.
      if (request.cause === 'none' && request.mayMove && wasPlannedMove(opened, bootsBefore, parts))
        Object.assign(opened, { cause: 'planned' });
      opened.endMs = round(journal.nowMs());
      log.note(`end of: ${title}`, 'window-closed');
    }
  };
  return { window, windows };
}

/** Returns true if the service has left a server that stayed up, i.e. was not fenced, halted or rebooted. */
function wasPlannedMove(
  { from, startMs }: OpenedWindow,
  bootsBefore: number,
  { watch, journal }: WindowParts,
): boolean {
  const hasKeptRunning = runningServers(watch.state).includes(from) && watch.bootsOf(from) === bootsBefore;
  if (!hasKeptRunning) return false;
  const activeServers = runningServers(watch.state, isActive);
  const isServedByPeer = ({ kind, node, atMs }: TimelineEvent): boolean =>
    kind === 'service-holder' && node !== from && atMs >= startMs;
  return (activeServers.length > 0 && !activeServers.includes(from)) || journal.events.some(isServedByPeer);
}
