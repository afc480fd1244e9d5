// Who does what in a run: the server that is broken, and the clients that write.
import { hostClock } from '../../util/time/lab-clock.ts';
import type { Client } from '../../real-cluster/clients/client.ts';
import { visitClient, type Visit } from '../../real-cluster/clients/visit.ts';
import { isDataTarget, type Target } from '../../real-cluster/kinds/target.ts';
import type { MeasureRequest } from '../../real-cluster/request.ts';
import type { Measurement } from '../../results/measurement.ts';
import { awaitAll } from '../../util/concurrent.ts';
import { HostError, UsageError } from '../../util/errors.ts';
import type { Progress } from '../../util/progress.ts';
import { pause } from '../../util/time/wait.ts';
import { machineOfTarget } from '../targets/roles.ts';
import type { ProjectPartition } from '../../project-scenario.ts';

/** lab's stays on the clients. Disposing of it ends them. */
export interface Visits extends AsyncDisposable {
  /** Tries until the target works. @throws HostError with the last reason */
  prepare(target: Target, withinMs: number): Promise<Client>;
}

const tryAgainAfterMs = 2000;

export function openVisits(
  { access, offlineSeconds }: MeasureRequest,
  progress: Progress,
  signal: AbortSignal,
): Visits {
  const visits = new Map<Visit, Target>();
  const leave = async (visit: Visit): Promise<void> => {
    // The snapshot undoes what lab has created in a machine, but not what it has created on this host.
    if (visits.get(visit)?.destination === undefined) await visit.leave();
    else {
      visit.keeper.giveUp('the run is over');
      await visit.keeper.end(0);
    }
    visits.delete(visit);
  };
  return {
    prepare: async (target, withinMs) => {
      const deadlineMs = hostClock.nowMs() + withinMs;
      for (let tries = 1; ; tries++) {
        const visit = await visitClient(access, target, offlineSeconds, signal);
        visits.set(visit, target);
        try {
          return await visit.prepare(signal);
        } catch (error) {
          if (!(error instanceof HostError) || hostClock.nowMs() > deadlineMs) throw error;
          if (tries === 1) progress.note(`not yet: ${error.message}`);
          await leave(visit);
          await pause(tryAgainAfterMs, signal);
        }
      }
    },
    [Symbol.asyncDispose]: async () => {
      await awaitAll([...visits.keys()].map(leave));
    },
  };
}

/** A writer would go down with its machine. @throws UsageError if no client is left */
export function clientsBeside(victim: string | undefined, clients: readonly Client[]): Client[] {
  const others = clients.filter(({ target }) => victim === undefined || machineOfTarget(target) !== victim);
  if (others.length > 0) return others;
  throw new UsageError(
    `every target is used on ${victim ?? ''}, so no client would be left when lab breaks it`,
    'add a target on another machine to lab.yaml, or leave this one out of servers',
  );
}

/** The writer on the far side of a partition; or why there is none. */
export type CutOffWriter = { client: Client } | { notChecked: Measurement['notChecked'][number] };

/**
 * A split brain shows as lost writes only if both sides have a writer. So one of two clients joins the server
 * that is cut off. A single client gets a second writer, on that server itself.
 * @param ensureInside throws if a target is outside the project; a name or a path may mean something else there
 */
export async function cutOffWriterOf(
  { server, takesClient }: ProjectPartition,
  clients: readonly Client[],
  visits: Visits,
  ensureInside: (target: Target) => Promise<unknown>,
): Promise<CutOffWriter> {
  const what = `whether ${server} accepts writes while it is cut off`;
  const [first, ...others] = clients.filter(({ target }) => isDataTarget(target));
  if (first === undefined) return { notChecked: { what, why: 'no target is a folder or a database' } };
  const second = others.findLast(({ target }) => {
    const machine = machineOfTarget(target);
    return machine !== undefined && machine !== machineOfTarget(first.target);
  });
  if (takesClient && second !== undefined) return { client: second };

  const { destination = '' } = first.target;
  const user = destination.slice(0, destination.lastIndexOf('@') + 1);
  const name = `on-${server.toLowerCase().replaceAll(/[^a-z0-9]/g, '-')}`.slice(0, 28);
  const text = `${server}:${first.target.text.replace(/^[^/]*?:(?!\/\/)/, '')}`;
  const target = { ...first.target, text, client: name, destination: user + server };
  try {
    await ensureInside(target);
    const client = await visits.prepare(target, 0);
    if (client.folder?.mount.type === first.folder?.mount.type) return { client };
    return { notChecked: { what, why: `it does not mount the target; name a second client` } };
  } catch (error) {
    if (!(error instanceof HostError || error instanceof UsageError)) throw error;
    return { notChecked: { what, why: error.message.split('; ')[0] ?? '' } };
  }
}
