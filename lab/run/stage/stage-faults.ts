import { bootTimeoutMs, type Fault, type FaultContext } from '../../fault.ts';
import { labClock } from '../../util/time/lab-clock.ts';
import type { RunningWriter } from '../../probe.ts';
import type { Lab } from '../../provider.ts';
import { FaultEffects } from '../../results/events/fault-effects.ts';
import { reasonOf } from '../../util/input/strict-schema.ts';
import type { FaultResult } from '../../results/record.ts';
import type { Stage } from '../../scenario.ts';
import { LabError, UsageError, messageOf } from '../../util/errors.ts';
import type { ClusterWatch } from '../observe/cluster-watch.ts';
import type { Applications } from '../writers/applications.ts';
import { round, type Journal } from '../observe/journal.ts';
import type { StageLog } from './stage-log.ts';
import type { Observers } from '../observe/observers.ts';

/** A fault that was injected and is not healed yet. */
interface ActiveFault {
  fault: Fault;
  context: FaultContext;
  /** On `labClock`. */
  injectedMs: number;
  result: FaultResult;
}

export interface StageFaults extends Pick<Stage, 'inject' | 'heal'> {
  /** Every fault that was injected, with its times and its proof. */
  readonly results: FaultResult[];
  /**
   * Heals what is still broken, the last fault first. Errors are only logged, so that every fault is tried.
   * With `waitUntilHealed`, it also starts the servers that fencing has left off. Safe to call twice.
   */
  readonly healAll: (options?: { waitUntilHealed?: boolean }) => Promise<void>;
  /**
   * Marks the faults of `node` (default: all nodes) as healed if a reboot or the cluster has ended them.
   * Repairs nothing.
   */
  readonly noteEndedFaults: (node?: string) => Promise<void>;
}

export interface FaultParts {
  lab: Lab;
  journal: Journal;
  observers: Pick<Observers, 'leave' | 'rejoin'>;
  writers: readonly RunningWriter[];
  applications?: Pick<Applications, 'writers' | 'untilMidWrite'>;
  /**
   * Checks the consoles for servers that have halted themselves or crashed, because no monitor reports that.
   */
  noteCrashes?: () => Promise<void>;
  signal: AbortSignal;
}

export function stageFaults(
  { lab, journal, observers, writers, applications, noteCrashes, signal }: FaultParts,
  watch: ClusterWatch,
  log: StageLog,
): StageFaults {
  const results: FaultResult[] = [];
  const active: ActiveFault[] = [];
  const ended: ActiveFault[] = [];

  /** Starts a server that has halted itself or was fenced, unless an injected fault keeps it down. */
  const ensureRunning = async (node: string): Promise<void> => {
    await noteCrashes?.();
    const server = watch.state.servers[node];
    if (server?.downBy !== null || server.power === 'up' || server.power === 'frozen') return;
    if (server.power === 'down') {
      await lab.power(node, 'on');
      log.note(`an operator switches ${node} on`, 'powered-on', undefined, node);
    }
    await lab.reachable(node, bootTimeoutMs, signal);
  };

  const isFencedOff = (node: string): boolean =>
    watch.state.servers[node]?.power === 'down' &&
    journal.events.findLast(({ kind, subject }) => kind === 'fenced' && subject === node)?.action === 'off';

  const heal = async (entry: ActiveFault): Promise<void> => {
    const { fault, context } = entry;
    if (fault.healsInside) await ensureRunning(context.node);
    const askedMs = labClock.nowMs();
    const byCluster = await healUnlessEnded(entry, signal);
    const text = byCluster ?? `${fault.title} on ${context.node} ends`;
    const details = {
      ...statedEffects(fault),
      ...(byCluster !== undefined && { shows: 'ended-by-cluster' as const }),
    };
    log.noteSince(askedMs, text, 'fault-lifted', context.node, fault.name, details);
    await fault.healed(context);
    noteHealed(entry, `${fault.title} on ${context.node} is healed`);
    await observers.rejoin(context.node);
  };

  const noteHealed = (entry: ActiveFault, text: string): void => {
    [entry.result.healedMs, entry.result.healedAt] = timesNow(journal);
    log.note(text, 'fault-healed', entry.context.node, entry.fault.name, statedEffects(entry.fault));
    active.splice(active.indexOf(entry), 1);
  };

  const noteIfEnded = async (entry: ActiveFault): Promise<void> => {
    const { fault, context, injectedMs } = entry;
    const how = (await fault.liftedByCluster?.(context, injectedMs)) ?? (await fault.ended?.(context));
    if (how === undefined) return;
    const isOn = (await lab.powerState(context.node)) === 'running';
    if (isOn) await fault.healed(context);
    noteHealed(entry, how);
    ended.push(entry);
    if (isOn) await observers.rejoin(context.node);
  };

  /** Adds the fault to the record, and to the list of active faults, before anything is broken. */
  /** @param uncertaintyMs returns how much later the fault may have taken effect */
  const begin = async (fault: Fault, node: string, uncertaintyMs: () => number): Promise<ActiveFault> => {
    const consoleFromByte = await lab.consoleBytes(node);
    const injectedMs = labClock.nowMs();
    const injectedOnRunMs = round(injectedMs - journal.runStartMs);
    const result: FaultResult = {
      name: fault.name,
      ...statedEffects(fault),
      node,
      injectedMs: injectedOnRunMs,
      injectedAt: journal.iso(injectedOnRunMs),
      provenMs: null,
      provenAt: null,
      healedMs: null,
      healedAt: null,
      proof: [],
    };
    const tell: FaultContext['tell'] = (kind, text, askedMs) => {
      log.noteSince(askedMs, text, kind, node, fault.name, statedEffects(fault));
    };
    const entry = { fault, context: { lab, node, consoleFromByte, signal, tell }, injectedMs, result };
    results.push(result);
    active.push(entry);
    observers.leave(node);
    for (const each of [...writers, ...(applications?.writers ?? [])]) if (each.client === node) each.leave();
    const text = `${fault.title} on ${node}`;
    const hostMs = labClock.nowMs();
    journal.noteDatedBy(
      { ...statedEffects(fault), source: 'lab', kind: 'fault-injected', text, node, subject: fault.name },
      () => ({ hostMs, uncertaintyMs: uncertaintyMs() }),
    );
    return entry;
  };

  return {
    results,
    inject: (fault, node) =>
      log.step(`inject ${fault.title} on ${node}`, async () => {
        ensureValidEffects(fault);
        const isPrepared = (await fault.prepare?.({ lab, node })) === true;
        let switchingMs = 0;
        const { context, result, injectedMs } = await begin(fault, node, () => switchingMs);
        await fault.inject(context);
        // Measure `elapsedMs` from here. The fault is already in effect, so it has lasted at least that long.
        const reportedMs = labClock.nowMs();
        if (isPrepared) {
          switchingMs = reportedMs - injectedMs;
          result.proof.push(`it took effect within ${Math.ceil(switchingMs)} ms`);
        }
        const { proof, lostMs } = await fault.proven(context);
        [result.provenMs, result.provenAt] = timesNow(journal);
        result.proof.push(...proof);
        if (lostMs !== undefined) {
          const source = lab.network.observer === 'fabric' ? 'fabric' : 'capture';
          const text = `the last frame of ${node}`;
          journal.note({ source, node, kind: 'node-lost', subject: node, text }, lostMs);
        }
        log.note(`${fault.title} on ${node} is proven: ${proof.join('; ')}`, 'fault-proven', node);
        return { elapsedMs: labClock.nowMs() - reportedMs };
      }),

    heal: async (fault, node) => {
      const isThis = (each: ActiveFault): boolean => each.fault === fault && each.context.node === node;
      const entry = active.find(isThis);
      if (entry === undefined && ended.some(isThis)) return;
      if (entry === undefined)
        throw new UsageError(
          `${fault.name} is not active on ${node}, so it cannot be healed`,
          'pass the same fault and node to inject and heal',
        );
      await log.step(`heal ${fault.title} on ${node}`, () => heal(entry));
    },

    noteEndedFaults: async (node) => {
      for (const entry of active.filter(({ context }) => context.node === (node ?? context.node)).reverse())
        await noteIfEnded(entry).catch((error: unknown) => {
          // If the node does not answer, ignore the error and leave the fault active.
          if (signal.aborted || !(error instanceof LabError)) throw error;
        });
    },

    healAll: async ({ waitUntilHealed = false } = {}) => {
      for (const entry of [...active].reverse()) {
        const what = `${entry.fault.title} on ${entry.context.node}`;
        try {
          if (waitUntilHealed) await log.step(`heal ${what}`, () => heal(entry));
          else {
            await healUnlessEnded(entry, new AbortController().signal);
            [entry.result.healedMs, entry.result.healedAt] = timesNow(journal);
          }
        } catch (error) {
          log.warn(`cannot heal ${what}: ${messageOf(error)}`);
        }
      }
      if (!waitUntilHealed) active.length = 0;
      else
        for (const node of Object.keys(watch.state.servers).filter(isFencedOff))
          await log
            .step(`switch ${node} on`, () => ensureRunning(node))
            .catch((error: unknown) => {
              log.warn(`cannot switch ${node} on: ${messageOf(error)}`);
            });
    },
  };
}

/**
 * Heals a fault. If the cluster has already ended it (e.g. by fencing the node), only returns a text that
 * says how.
 */
async function healUnlessEnded(
  { fault, context, injectedMs }: ActiveFault,
  signal: AbortSignal,
): Promise<string | undefined> {
  const now = { ...context, signal };
  const byCluster = await fault.liftedByCluster?.(now, injectedMs);
  if (byCluster === undefined) await fault.heal(now);
  return byCluster;
}

/** A user's scenario was not type-checked, and a record with unknown effects could not be read again. */
function ensureValidEffects({ name, effects = {} }: Fault): void {
  const { error } = FaultEffects.safeParse(effects);
  if (error === undefined) return;
  throw new UsageError(
    `the effects of the fault ${name} are not valid: ${reasonOf(error)}`,
    `choose from: ${Object.keys(FaultEffects.shape).join(', ')}`,
  );
}

/** Returns the field in which the record keeps the effects of a fault, unless it has none. */
function statedEffects({ effects = {} }: Fault): Pick<FaultResult, 'effects'> {
  return Object.keys(effects).length === 0 ? {} : { effects };
}

function timesNow(journal: Journal): [ms: number, at: string] {
  const ms = round(journal.nowMs());
  return [ms, journal.iso(ms)];
}
