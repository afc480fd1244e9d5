import { bootTimeoutMs } from '../../fault.ts';
import type { ScenarioWindow } from '../../real-cluster/record/observations.ts';
import { repairWindow } from '../../results/clients/final-repair.ts';
import { inSeconds } from '../../results/figures.ts';
import type { FaultResult } from '../../results/record.ts';
import { round } from '../../run/observe/journal.ts';
import type { OpenStage } from '../../run/site.ts';
import { stageActions } from '../../run/stage/stage-actions.ts';
import type { StageLog } from '../../run/stage/stage-log.ts';
import type { BasicStage, Roles } from '../../scenario.ts';
import { ClientsBlockedError, ignoring } from '../../util/errors.ts';
import type { Progress } from '../../util/progress.ts';
import { pause } from '../../util/time/wait.ts';
import type { KnownMachine } from '../machines/known-machines.ts';
import { activeServer } from '../targets/active-server.ts';
import { machineOfTarget } from '../targets/roles.ts';
import { untilSteady } from './client-waits.ts';
import { millisecondsOf, projectWaits, type ProjectWaits, type WaitParts } from './project-waits.ts';

export interface StageParts extends WaitParts {
  machines: readonly KnownMachine[];
  roles: Roles;
  progress: Progress;
}

/** What a scenario adds to the record, besides events. */
export interface Played extends Pick<ProjectWaits, 'health' | 'cautions'> {
  windows: ScenarioWindow[];
  faults: FaultResult[];
}

/** A stall that lab's own work has caused shows within this time. */
const settleMs = 2000;

export function openProjectStage(parts: StageParts): OpenStage<BasicStage> & { played: Played } {
  const { machines, lab, settings, running, roles, cutOff, progress, signal } = parts;
  const { journal, clients } = running;
  const waitMs = millisecondsOf(settings, 'wait');
  // The servers' journals are followed through every fault, so nothing has to leave or rejoin.
  const observers = { leave: () => undefined, rejoin: () => Promise.resolve() };
  const { actions, faults, log } = stageActions(
    { lab, journal, observers, writers: [], progress, signal },
    { seeMs: waitMs, untilMs: waitMs },
  );
  const { servers } = actions;
  const broken = (): string[] =>
    faults.results.flatMap(({ node, healedMs }) => (healedMs === null ? node : []));
  const { waits, noteAction, noteIdle, health, cautions } = projectWaits(
    parts,
    { all: servers, broken },
    log,
  );
  const windows: ScenarioWindow[] = [];
  /** A window lasts until the next one begins. */
  const beginWindow = (name: string, title: string): void => {
    windows.push({ name, title, startMs: round(journal.nowMs()), without: cutOff?.name });
    log.note(title, 'window-opened');
  };

  // The cluster may fence a server at any time. `redundant` reports what goes wrong here.
  journal.listen(({ kind, node = '' }) => {
    if (kind === 'server-rebooted') lab.reachable(node, bootTimeoutMs, signal).catch(() => undefined);
  });

  const stage: BasicStage = {
    ...actions,
    ...waits,
    settings,
    detectionMs: millisecondsOf(settings, 'detection'),
    clients: [...new Set(clients.flatMap(({ target }) => machineOfTarget(target) ?? []))],
    cutOffMachine: cutOff && machineOfTarget(cutOff.target),
    peerOf: (node) => (node === roles.active ? roles.standby : roles.active),
    active: async () => {
      if (faults.results.length === 0) return roles.active;
      const found = await activeServer(lab, machines, clients, { down: broken(), signal });
      return found ?? nextIntact(servers, roles.active, broken());
    },
    baseline: (ms) => log.step(`observe the healthy cluster for ${inSeconds(ms)}`, () => pause(ms, signal)),
    prepare: (planned) => prepare(planned, parts, log),
    inject: (fault, node) => actions.inject(fault, node).finally(noteAction),
    heal: async (fault, node) => {
      // The cluster may have fenced a server that lab has halted, and that one must not be reset again.
      if (fault.effects?.power === 'halted') await faults.noteEndedFaults(node);
      await actions.heal(fault, node).finally(noteAction);
    },
    runCommand: (command) => actions.runCommand(command).finally(noteAction),
    observe: (ms) => actions.observe(ms).finally(noteIdle),
    window: async ({ name, title }, during) => {
      beginWindow(name, title);
      await during();
    },
  };

  /** The writes can only be read back from a cluster that works. */
  async function repair(): Promise<void> {
    if (broken().length === 0) return;
    beginWindow(repairWindow, 'everything is repaired');
    await faults.noteEndedFaults();
    await faults.healAll({ waitUntilHealed: true });
    noteAction();
    await waits.redundant().catch(ignoring(ClientsBlockedError));
  }

  return { stage, repair, played: { windows, faults: faults.results, health, cautions } };
}

/** If lab cannot tell which server is active, it takes the first one, from `first` on, that has no fault. */
export function nextIntact(servers: readonly string[], first: string, broken: readonly string[]): string {
  const inTurn = [...servers.slice(servers.indexOf(first)), ...servers];
  return inTurn.find((server) => !broken.includes(server)) ?? first;
}

async function prepare(
  planned: Parameters<NonNullable<BasicStage['prepare']>>[0],
  { lab, settings, running, signal }: StageParts,
  log: StageLog,
): Promise<void> {
  const slow = planned.filter(({ fault }) => fault.prepare !== undefined);
  if (slow.length === 0) return;
  for (const { fault, node } of slow)
    await log.step(`prepare ${fault.title} on ${node}`, async () => await fault.prepare?.({ lab, node }));
  const clients = [...running.writers, ...running.callers];
  const limits = { atLeastMs: settleMs, blockedMs: millisecondsOf(settings, 'wait') };
  await log.step('wait until the clients work steadily', () => untilSteady(running, clients, limits, signal));
}
