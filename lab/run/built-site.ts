import type { Lab } from '../provider.ts';
import type { Scenario, Stage } from '../scenario.ts';
import { saltTokens } from '../util/ids/lab-token.ts';
import type { Progress } from '../util/progress.ts';
import { collectApplicationLogs, collectLogs, hasFailure } from './cluster/collect-logs.ts';
import type { LabSpec } from './cluster/spec.ts';
import { freezeChanged } from './cluster/up.ts';
import type { HealthyInspection } from './inspection/inspect-lab.ts';
import { startJournal } from './observe/journal.ts';
import { openSession, type ClientPrograms } from './observe/session.ts';
import { observedOnBuilt } from './record/observed-on-built.ts';
import type { Site } from './site.ts';
import { takeFinalReadings, waitForClients, type FinalReadings } from './stage/after-scenario.ts';
import { delayFirstFault, drawFaultDelay, type Repeat } from './stage/fault-delay.ts';
import { openStage, type BuiltStage } from './stage/stage.ts';

export interface BuiltOptions {
  /** Delays the first fault by a random time. */
  repeat?: Repeat;
  /** Ends the run with its first window. Nothing is read back, so the run measures only that stall. */
  isTrial?: boolean;
  /** Freezes the lab under this name at the end, unless the scenario has ended early. */
  freezeAs?: string;
  clients?: ClientPrograms;
  progress: Progress;
  signal: AbortSignal;
}

/** A cluster that lab has built, as it was restored for one run. */
export interface RestoredLab {
  spec: LabSpec;
  lab: Lab;
  healthy: HealthyInspection | undefined;
  /** Folder for packet captures; without it there are none. */
  captureFolder: string | undefined;
  /** Called as soon as the clock of the run has started. */
  onStart: () => void;
}

/** Returns the site of a run on a cluster that lab has built, and has a model of. */
export async function builtSite(
  { spec, lab, healthy, captureFolder, onStart }: RestoredLab,
  scenario: Scenario,
  { repeat, isTrial = false, freezeAs, clients, progress, signal }: BuiltOptions,
): Promise<Site<Stage>> {
  saltTokens(spec.snapshot?.name);
  const journal = startJournal();
  onStart();
  const { heartbeatIntervalMs } = spec.stack.manager(spec.settings);
  const faultDelay = repeat === undefined ? null : drawFaultDelay(heartbeatIntervalMs, scenario.name, repeat);
  const session = await openSession({ spec, lab, journal, clients, captureFolder });
  const readings: FinalReadings = { readBacks: null, final: null, versions: {} };
  let played: BuiltStage | undefined;

  return {
    journal,
    broken: lab.broken,
    checksOf: () => scenario.checks,

    openStage: async (inner) => {
      const parts = { spec, lab, journal, progress, signal: inner, ...(await session.start(inner)) };
      const opened = (played = openStage({ ...parts, healthy }));
      return {
        stage: delayFirstFault(opened.stage, faultDelay, journal, inner),
        repair: async () => {
          await opened.inspector.beforeRepair();
          await opened.healAll({ waitUntilHealed: true });
          await waitForClients(opened.stage, progress);
        },
        finish: async (hasRecovered) => {
          if (hasRecovered) await opened.noteEndedFaults();
          await opened.inspector.stop();
          if (!isTrial) await takeFinalReadings({ ...parts, session, opened, hasRecovered }, readings);
        },
        abandon: async () => {
          await opened.inspector.stop().catch(() => undefined);
          await opened.healAll();
        },
      };
    },

    close: async (isWhole) => {
      const hurry = signal.aborted;
      const measured = await session.close({ hurry });
      const logs = isTrial
        ? new Map<string, string>()
        : await collectLogs(lab, spec.stack.logFiles, { hurry });
      const outages = played?.inspector.inspections ?? [];
      if (outages.length > 0 || hasFailure(journal.events))
        for (const [path, text] of await collectApplicationLogs(lab, signal, healthy?.logs))
          logs.set(path, text);
      if (freezeAs !== undefined && isWhole) await freezeChanged(lab, freezeAs, progress, signal);
      return observedOnBuilt({
        spec,
        scenario,
        isTrial,
        lab,
        journal,
        ...readings,
        ...measured,
        blow: faultDelay,
        inspections: { healthy: healthy?.inspection ?? null, outages },
        hostFacts: session.readHostFacts(),
        stage: played?.result ?? { windows: [], faults: [], expectedActive: '' },
        logs,
      });
    },
  };
}
