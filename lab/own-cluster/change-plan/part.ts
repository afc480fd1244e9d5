// What the program of a cluster adds to a change plan, before the parts are put into stages.
import { everyServer, type OperatorStep } from '../../results/change-plan.ts';
import type { StandIn } from '../../results/cluster/twin-facts.ts';
import type { Configuration } from '../cluster.ts';
import type { Edit } from '../formats/edit.ts';

export type StageName = 'quiet' | 'quorum' | 'restart' | 'lease' | 'grace' | 'clients';

export type Step = Pick<OperatorStep, 'title' | 'on' | 'command'> &
  Partial<Pick<OperatorStep, 'check' | 'waitSeconds' | 'restarts' | 'why' | 'ifNot'>> & {
    /** The ids or types of the resources on which its outcome depends. By default all, if it restarts anything. */
    dependsOn?: readonly string[];
    /** Why it proves nothing that the twin has run it. */
    unproven?: string | undefined;
  };

export interface Part {
  stage: StageName;
  /** The files that the steps change or create. The backup has them. */
  files?: string[];
  /** Set if the undo edits these files again, instead of restoring them. */
  isUndoneInPlace?: boolean;
  /** They must also hold when the stage continues after any of its steps. */
  needs?: Step[];
  steps: Step[];
  /** That what the undo takes back is still the plan's, apart from files. A stage that continues needs them too. */
  undoNeeds?: Step[];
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

/** How the twin differs from the cluster. */
export interface TwinDifferences {
  /** Its release of Debian. */
  release: number | undefined;
  standIns: readonly StandIn[];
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
  /** The start of the names of all backups. */
  backups: string;
  backupOf: (stage: StageName) => string;
  twin: TwinDifferences;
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

export function hasPrograms(...programs: readonly string[]): Step {
  return {
    title: `These programs are installed: ${programs.join(', ')}`,
    on: everyServer,
    command: `has_programs ${programs.join(' ')}`,
    why: 'Install it, because steps of the plan need it.',
  };
}

/** Turns a condition into a step that checks it. */
export function asCheck({ title, why: _, ...need }: Step): Step {
  return { ...need, title: `Check: ${title.replace(/^./, (letter) => letter.toLowerCase())}` };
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
