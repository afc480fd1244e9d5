// The waits of a stage that has no model of the cluster. They go by the clients, and by the command `healthy`.
import { bootTimeoutMs } from '../../fault.ts';
import type { Lab } from '../../provider.ts';
import type { Client } from '../../real-cluster/clients/client.ts';
import type { Running } from '../../real-cluster/conclude.ts';
import type { StageLog } from '../../run/stage/stage-log.ts';
import type { Stage } from '../../scenario.ts';
import type { Health, Settings } from '../../stack.ts';
import { numberSetting } from '../../stack/settings.ts';
import type { VagrantProject } from '../../stack/vagrant-project.ts';
import { awaitAll } from '../../util/concurrent.ts';
import { ClientsBlockedError, NotRecoveredError, ignoring } from '../../util/errors.ts';
import { pause } from '../../util/time/wait.ts';
import { untilHealthy } from '../targets/healthy.ts';
import { untilSteady } from './client-waits.ts';

export interface WaitParts {
  project: VagrantProject;
  lab: Lab;
  settings: Settings;
  running: Running;
  /** The writer on the far side of a partition. It may rightly be blocked while that lasts. */
  cutOff: Client | undefined;
  signal: AbortSignal;
}

export interface ProjectWaits {
  waits: Pick<Stage, 'clientsWrite' | 'redundant' | 'rest'>;
  /** Call this after each fault, repair and command. What was seen before it no longer counts. */
  noteAction: () => void;
  /** Call this after time has passed in which nobody has watched the clients. */
  noteIdle: () => void;
  /** The last results of the command `healthy`. */
  health: () => Health;
  cautions: ReadonlySet<string>;
}

/** Once the command `healthy` has succeeded, only a failback may still follow. */
const afterHealthyMs = 15_000;

export const millisecondsOf = (settings: Settings, name: string): number =>
  1000 * numberSetting(settings, `${name}.seconds`);

/** @param servers.broken returns those that have a fault now */
export function projectWaits(
  { project, lab, settings, running, cutOff, signal }: WaitParts,
  servers: { all: readonly string[]; broken: () => string[] },
  log: StageLog,
): ProjectWaits {
  const { journal } = running;
  const watchMs = millisecondsOf(settings, 'watch');
  const waitMs = millisecondsOf(settings, 'wait');
  const cautions = new Set<string>();
  let health: Health = [];
  let actedMs = -Infinity;
  /** What has been waited for since the last action. */
  let awaited: 'nothing' | 'clients' | 'redundancy' = 'nothing';

  async function watchClients(atLeastMs: number, label?: 'rest'): Promise<void> {
    const isAwaited = ({ client }: { client: Client }): boolean =>
      client !== cutOff || servers.broken().length === 0;
    const clients = [...running.writers, ...running.callers].filter(isAwaited);
    const limits = { atLeastMs, blockedMs: waitMs };
    const title = `watch for ${Math.round(atLeastMs / 1000)} s, and until the clients work steadily`;
    if (!(await log.step(title, () => untilSteady(running, clients, limits, signal), label)))
      log.note('the clients or the cluster were still changing when lab stopped waiting', 'never-at-rest');
  }

  /** The cluster gets `watch.seconds` to react to the last action. */
  async function watchReaction(label?: 'rest'): Promise<void> {
    await watchClients(Math.max(0, actedMs + watchMs - journal.nowMs()), label);
    awaited = 'clients';
  }

  async function completeBoot(node: string): Promise<void> {
    if ((await lab.powerState(node)) === 'off') {
      await lab.power(node, 'on');
      log.note(`an operator switches ${node} on`, 'powered-on', undefined, node);
      awaited = 'nothing';
    }
    await lab.reachable(node, bootTimeoutMs, signal);
  }

  /** Waits until every server runs, the cluster is healthy, and the clients work steadily. */
  async function recover(): Promise<void> {
    await awaitAll(servers.all.filter((node) => !servers.broken().includes(node)).map(completeBoot));
    if (project.healthy !== undefined) {
      health = await log.step('wait until the command healthy succeeds', () =>
        untilHealthy(project, lab, { timeoutMs: waitMs, signal }),
      );
      await watchClients(Math.min(afterHealthyMs, watchMs));
    } else if (awaited === 'nothing') await watchClients(watchMs);
    awaited = 'redundancy';
  }

  async function ensureResynced(): Promise<void> {
    if (health.some(({ ok }) => !ok)) throw new NotRecoveredError('the cluster did not become healthy again');
    if (project.healthy !== undefined) return;
    const ms = millisecondsOf(settings, 'resync');
    await log.step(`wait ${ms / 1000} s for a resync`, () => pause(ms, signal));
    cautions.add(
      `lab.yaml has no command healthy, so lab waited ${ms / 1000} s more before the next failure (resync.seconds). ` +
        'A resync may not have ended by then.',
    );
  }

  return {
    waits: {
      clientsWrite: async () => {
        if (awaited === 'nothing') await watchReaction();
      },
      rest: async () => {
        await watchReaction('rest').catch(ignoring(ClientsBlockedError));
      },
      redundant: async ({ isReliedOn = false } = {}) => {
        if (awaited !== 'redundancy') await recover();
        if (isReliedOn) await ensureResynced();
      },
    },
    noteAction: () => {
      actedMs = journal.nowMs();
      awaited = 'nothing';
    },
    noteIdle: () => {
      awaited = 'nothing';
    },
    health: () => health,
    cautions,
  };
}
