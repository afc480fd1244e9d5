// What the program of a cluster adds to a change plan, before the parts are put into stages.
import { everyServer, type OperatorStep } from '../../results/change-plan.ts';
import type { Configuration } from '../cluster.ts';
import type { Edit } from '../formats/edit.ts';

export type StageName = 'quiet' | 'restart' | 'lease' | 'grace' | 'clients';

export type Step = Pick<OperatorStep, 'title' | 'on' | 'command'> &
  Partial<Pick<OperatorStep, 'check' | 'waitSeconds' | 'restarts' | 'why'>>;

export interface Part {
  stage: StageName;
  /** The files that the steps change or create. The backup has them. */
  files?: string[];
  needs?: Step[];
  steps: Step[];
  undo: Step[];
  /** Why the twin cannot run this part as it is printed. */
  untried?: string | undefined;
}

export interface PlannedServer {
  host: string;
  hasReplica: boolean;
  configuration: Configuration;
  edits: readonly Edit[];
  /** Returns the text of a file on this server of the twin. */
  twinFile: (path: string) => string | undefined;
}

/** The cluster that is changed. */
export interface Site {
  servers: readonly PlannedServer[];
  /** The address of the first service. */
  address: string;
  /** That of the first server. */
  configuration: Configuration;
  /** Those of all servers, each once. */
  edits: readonly Edit[];
  backupOf: (stage: StageName) => string;
}

/** Returns a check that needs all of these to succeed. */
export function allOf(...checks: readonly (string | undefined)[]): string {
  return checks.filter((each) => each !== undefined).join(' &&\n');
}

/** Returns a check that needs one of these to succeed. */
export function anyOf(...checks: readonly string[]): string {
  const grouped = checks.map((each) => (/&&|\n/.test(each) ? `{ ${each}; }` : each));
  return `{ ${grouped.join(' ||\n')}; }`;
}

export function namesOf({ servers: all }: Site, some: readonly PlannedServer[]): string {
  return some.length === all.length ? everyServer : some.map(({ host }) => host).join(', ');
}

/** Returns a step for each server that needs one. Equal steps become one. */
export function stepsPerServer(
  site: Site,
  stepOf: (server: PlannedServer) => Omit<Step, 'on'> | undefined,
): Step[] {
  const all = site.servers.flatMap((server) => {
    const step = stepOf(server);
    return step === undefined ? [] : { server, step };
  });
  const groups = Map.groupBy(all, ({ step }) => JSON.stringify(step));
  return [...groups.values()].flatMap((same) => {
    const servers = same.map(({ server }) => server);
    return same.slice(0, 1).map(({ step }) => ({ ...step, on: namesOf(site, servers) }));
  });
}
