// Who does what in a run: the server that is broken, and the clients that write.
import { hostClock } from '../../util/time/lab-clock.ts';
import type { Client } from '../../real-cluster/clients/client.ts';
import { visitClient, type Visit } from '../../real-cluster/clients/visit.ts';
import type { Target } from '../../real-cluster/kinds/target.ts';
import type { MeasureRequest } from '../../real-cluster/request.ts';
import type { Measurement } from '../../results/measurement.ts';
import { awaitAll } from '../../util/concurrent.ts';
import { HostError, UsageError } from '../../util/errors.ts';
import type { Progress } from '../../util/progress.ts';
import { pause } from '../../util/time/wait.ts';
import { machineOfTarget } from '../targets/roles.ts';
import { serversOf } from '../../machines/topology.ts';
import type { Lab } from '../../provider.ts';
import type { Roles, WithoutModel } from '../../scenario.ts';
import type { VagrantProject } from '../../stack/vagrant-project.ts';
import { listed } from '../../util/text/counted.ts';
import type { KnownMachines } from '../machines/known-machines.ts';
import { activeServer } from '../targets/active-server.ts';
import { checkedTarget } from '../targets/inside-project.ts';
import { hasVictim, type Drill } from './drill.ts';

/** The machines as the snapshot has them, and what is to be measured on them. */
export interface RestoredProject {
  project: VagrantProject;
  known: KnownMachines;
  lab: Lab;
  request: MeasureRequest;
  /** How long a target may take until it works. */
  worksWithinMs: number;
}

export interface Cast {
  roles: Roles;
  /** The value of the setting `on` that repeats this run. */
  on: string;
  clients: Client[];
  cutOff: Client | undefined;
  notChecked: Measurement['notChecked'];
}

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

export async function castOf(
  { known, lab, request, worksWithinMs }: RestoredProject,
  { scenario: { withoutModel }, on: asked }: Drill,
  visits: Visits,
  signal: AbortSignal,
): Promise<Cast> {
  const all = await awaitAll(request.targets.map((target) => visits.prepare(target, worksWithinMs)));
  const servers = serversOf(lab.topology).map(({ name }) => name);
  const asksActive = asked === 'active' && withoutModel.breaks !== 'named';
  const active = asksActive ? await activeServer(lab, known.machines, all, { signal }) : undefined;
  const takesEach = asked === 'active' && active === undefined && hasVictim(withoutModel);
  const on = takesEach ? (servers[0] ?? '') : asked;
  const { roles, broken } = rolesOf(
    withoutModel.breaks,
    servers,
    on === 'active' ? { active } : { victim: on },
  );
  const clients = clientsBeside(broken, all);
  const cast = { roles, on, clients, cutOff: undefined, notChecked: [] };

  const partition = withoutModel.cutsOff?.(roles);
  if (partition === undefined) return cast;
  const writer = await cutOffWriterOf(partition, clients, visits, (target) =>
    checkedTarget(target, lab, known.machines, signal),
  );
  if ('notChecked' in writer) return { ...cast, notChecked: [writer.notChecked] };
  return { ...cast, clients: [...new Set([...clients, writer.client])], cutOff: writer.client };
}

/** Returns the roles, and the servers that go down. A `victim` gets the role that the scenario breaks. */
export function rolesOf(
  breaks: WithoutModel['breaks'],
  servers: readonly string[],
  { active = servers[0] ?? '', victim }: { active?: string | undefined; victim?: string },
): { roles: Roles; broken: readonly string[] } {
  const first = victim ?? active;
  const other = servers.find((each) => each !== first) ?? first;
  const isStandbyNamed = breaks === 'standby' && victim !== undefined;
  const roles = isStandbyNamed ? { active: other, standby: first } : { active: first, standby: other };
  if (breaks === 'named') return { roles, broken: [] };
  return { roles, broken: breaks === 'all' ? servers : [roles[breaks]] };
}

/** A writer would go down with its machine. @throws UsageError if no client is left */
function clientsBeside(broken: readonly string[], clients: readonly Client[]): Client[] {
  const others = clients.filter(({ target }) => !broken.includes(machineOfTarget(target) ?? ''));
  if (others.length > 0) return others;
  throw new UsageError(
    `every target is used on ${listed(broken)}, so no client would be left when lab breaks it`,
    'add a target on another machine to lab.yaml, or leave this one out of servers',
  );
}

/** The writer on the far side of a partition; or why there is none. */
type CutOffWriter = { client: Client } | { notChecked: Measurement['notChecked'][number] };

/**
 * A split brain shows as lost writes only if both sides have a writer. So one of two clients joins the server
 * that is cut off. A single client gets a second writer, on that server itself.
 * @param ensureInside throws if a target is outside the project; a name or a path may mean something else there
 */
async function cutOffWriterOf(
  { server, takesClient }: { server: string; takesClient: boolean },
  clients: readonly Client[],
  visits: Visits,
  ensureInside: (target: Target) => Promise<Target>,
): Promise<CutOffWriter> {
  const what = `whether ${server} accepts writes while it is cut off`;
  const [first, ...others] = clients.filter(({ target }) => target.writesData);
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
    const { ensureInside: guard } = await ensureInside(target);
    const client = await visits.prepare({ ...target, ...(guard && { ensureInside: guard }) }, 0);
    if (client.folder?.mount.type === first.folder?.mount.type) return { client };
    return { notChecked: { what, why: `it does not mount the target; name a second client` } };
  } catch (error) {
    if (!(error instanceof HostError || error instanceof UsageError)) throw error;
    return { notChecked: { what, why: error.message.split('; ')[0] ?? '' } };
  }
}
