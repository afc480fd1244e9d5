import { bootTimeoutMs } from '../../fault.ts';
import { serversOf } from '../../machines/topology.ts';
import type { Lab } from '../../provider.ts';
import type { Client } from '../../real-cluster/clients/client.ts';
import type { Running } from '../../real-cluster/conclude.ts';
import type { ScenarioWindow } from '../../real-cluster/record/observations.ts';
import type { FaultResult } from '../../results/record.ts';
import { watchCluster } from '../../run/observe/cluster-watch.ts';
import { round } from '../../run/observe/journal.ts';
import { runCommandOn } from '../../run/stage/stage-commands.ts';
import { stageFaults } from '../../run/stage/stage-faults.ts';
import { stageLog } from '../../run/stage/stage-log.ts';
import { stageUntil } from '../../run/stage/stage-until.ts';
import type { ProjectStage } from '../../project-scenario.ts';
import type { Health, Settings } from '../../stack.ts';
import { numberSetting } from '../../stack/settings.ts';
import type { VagrantProject } from '../../stack/vagrant-project.ts';
import { awaitAll } from '../../util/concurrent.ts';
import { NotRecoveredError } from '../../util/errors.ts';
import type { Progress } from '../../util/progress.ts';
import { pause } from '../../util/time/wait.ts';
import type { KnownMachine } from '../machines/known-machines.ts';
import { faultTargetsOf } from '../stack.ts';
import { activeServer } from '../targets/active-server.ts';
import { untilHealthy } from '../targets/healthy.ts';
import { machineOfTarget } from '../targets/roles.ts';
import { untilSteady } from './client-waits.ts';

export interface StageParts {
  project: VagrantProject;
  machines: readonly KnownMachine[];
  lab: Lab;
  settings: Settings;
  running: Running;
  /** The writer on the far side of a partition. It may rightly be blocked while that lasts. */
  cutOff: Client | undefined;
  progress: Progress;
  signal: AbortSignal;
}

/** What a scenario adds to the record, besides events. */
export interface Played {
  windows: ScenarioWindow[];
  faults: FaultResult[];
  /** The last results of the command `healthy`. */
  health: Health;
  cautions: string[];
}

export interface OpenStage {
  stage: ProjectStage;
  played: Played;
  /** Heals every fault. */
  healAll: () => Promise<void>;
}

/** Once the command `healthy` has succeeded, only a failback may still follow. */
const afterHealthyMs = 15_000;

/** A stall that lab's own work has caused shows within this time. */
const settleMs = 2000;

export function openProjectStage(parts: StageParts): OpenStage {
  const { project, machines, lab, settings, running, cutOff, progress, signal } = parts;
  const { journal, clients } = running;
  const msOf = (name: string): number => 1000 * numberSetting(settings, `${name}.seconds`);
  const servers = serversOf(lab.topology).map(({ name }) => name);
  const log = stageLog(journal, progress, signal);
  const watch = watchCluster(journal, servers, undefined);
  // The servers' journals are followed through every fault, so nothing has to leave or rejoin.
  const observers = { leave: () => undefined, rejoin: () => Promise.resolve() };
  const faults = stageFaults({ lab, journal, observers, writers: [], signal }, watch, log);
  const waiting = { watch, signal, showProgress: progress.note, isOnlyRunningStep: () => true };
  const { until, forget } = stageUntil(journal, waiting, log, msOf('wait'));
  const played: Played = { windows: [], faults: faults.results, health: [], cautions: [] };
  const broken = (): string[] =>
    faults.results.flatMap(({ node, healedMs }) => (healedMs === null ? node : []));

  // The cluster may fence a server at any time. `completeBoots` reports what goes wrong here.
  journal.listen(({ kind, node = '' }) => {
    if (kind === 'server-rebooted') lab.reachable(node, bootTimeoutMs, signal).catch(() => undefined);
  });

  async function completeBoots(): Promise<void> {
    const complete = async (node: string): Promise<void> => {
      if ((await lab.powerState(node)) === 'off') {
        await lab.power(node, 'on');
        log.note(`an operator switches ${node} on`, 'powered-on', undefined, node);
      }
      await lab.reachable(node, bootTimeoutMs, signal);
    };
    await awaitAll(servers.filter((node) => !broken().includes(node)).map(complete));
  }

  async function watchClients(atLeastMs: number, label?: 'rest'): Promise<void> {
    const isAwaited = ({ client }: { client: Client }): boolean => client !== cutOff || broken().length === 0;
    const awaited = [...running.writers, ...running.callers].filter(isAwaited);
    const limits = { atLeastMs, blockedMs: msOf('wait') };
    const title = `watch for ${Math.round(atLeastMs / 1000)} s, and until the clients work steadily`;
    if (!(await log.step(title, () => untilSteady(running, awaited, limits, signal), label)))
      log.note('the clients or the cluster were still changing when lab stopped waiting', 'never-at-rest');
  }

  async function recover(): Promise<void> {
    await completeBoots();
    if (project.healthy === undefined) return watchClients(msOf('watch'));
    played.health = await log.step('wait until the command healthy succeeds', () =>
      untilHealthy(project, lab, { timeoutMs: msOf('wait'), signal }),
    );
    await watchClients(Math.min(afterHealthyMs, msOf('watch')));
  }

  const prepare: ProjectStage['prepare'] = async (planned) => {
    for (const { fault, node } of planned)
      if (fault.prepare !== undefined)
        await log.step(`prepare ${fault.title} on ${node}`, async () => await fault.prepare?.({ lab, node }));
    // After an earlier step, the clients may rightly be blocked.
    if (played.windows.length > 0 || planned.every(({ fault }) => fault.prepare === undefined)) return;
    const clients = [...running.writers, ...running.callers];
    const limits = { atLeastMs: settleMs, blockedMs: msOf('wait') };
    await log.step('wait until the clients work steadily', () =>
      untilSteady(running, clients, limits, signal),
    );
  };

  const stage: ProjectStage = {
    topology: lab.topology,
    faultTargets: faultTargetsOf(lab.topology),
    servers,
    cutOffMachine: cutOff && machineOfTarget(cutOff.target),
    until,
    prepare,
    inject: (fault, node) => {
      forget();
      return faults.inject(fault, node);
    },
    heal: async (fault, node) => {
      forget();
      // The cluster may have fenced a server that lab has halted, and that one must not be reset again.
      if (fault.effects?.power === 'halted') await faults.noteEndedFaults(node);
      await faults.heal(fault, node);
    },
    runCommand: (command) => {
      forget();
      return runCommandOn(lab, command, log, signal);
    },
    observe: (ms) => log.step(`observe for ${ms / 1000} s`, () => pause(ms, signal)),
    active: () => activeServer(lab, machines, clients, { down: broken(), signal }),
    window: (name, title) => {
      played.windows.push({ name, title, startMs: round(journal.nowMs()), without: cutOff?.name });
      log.note(title, 'window-opened');
    },
    rest: () => watchClients(msOf('watch'), 'rest'),
    recover,
    resynced: async () => {
      if (played.health.some(({ ok }) => !ok))
        throw new NotRecoveredError('the cluster did not become healthy again');
      if (project.healthy !== undefined) return;
      const ms = msOf('resync');
      await stage.observe(ms);
      played.cautions.push(
        `lab.yaml has no command healthy, so lab waited ${ms / 1000} s more before the second failure (resync.seconds). ` +
          'A resync may not have ended by then.',
      );
    },
  };
  const healAll = async (): Promise<void> => {
    await faults.noteEndedFaults();
    await faults.healAll({ waitUntilHealed: true });
  };
  return { stage, played, healAll };
}
