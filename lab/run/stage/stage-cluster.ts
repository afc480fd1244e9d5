import {
  isActive,
  isRedundant,
  runningServers,
  type ClusterState,
} from '../../results/state/cluster-state.ts';
import { waitForCluster, timeoutAsNotRecovered, type WaitContext } from './cluster-waits.ts';
import { InterruptedError, NotRecoveredError, InfrastructureError, UsageError } from '../../util/errors.ts';
import type { Lab } from '../../provider.ts';
import type { Stage } from '../../scenario.ts';
import { faultTargetsOf } from '../../stack/lookups.ts';
import { linkOf, nodeNamed } from '../../machines/topology.ts';
import { waitFor, type PollResult } from '../../util/time/wait.ts';
import type { LabSpec } from '../cluster/spec.ts';
import type { StageLog } from './stage-log.ts';
import { withResolvers } from '../../util/concurrent.ts';

/** The part of the scenario's API (`Stage`) that queries and controls the cluster. */
export type StageCluster = Pick<
  Stage,
  | 'faultTargets'
  | 'nicsOf'
  | 'active'
  | 'serviceOn'
  | 'settled'
  | 'bothActive'
  | 'redundant'
  | 'runCommand'
  | 'see'
>;

interface StageClusterParts {
  spec: LabSpec;
  lab: Lab;
  waiting: WaitContext;
  log: Pick<StageLog, 'step' | 'note'>;
  /** Sets the server that should be active at the end of the run. */
  expectActive: (node: string) => void;
  /**
   * Stop waiting for replicas that have refused to connect for this long, because they need manual repair.
   */
  stuckAfterMs?: number;
}

/**
 * `settled` waits until one server has been the only active one for this long, because the service may be
 * about to move again.
 */
const settledForMs = 10_000;
const commandTimeoutMs = 120_000;
const pollTimeoutMs = 20_000;

export function stageCluster(parts: StageClusterParts): StageCluster {
  const { spec, lab, waiting, log, expectActive, stuckAfterMs = 5000 } = parts;
  const { watch, signal, everyMs = 1000 } = waiting;
  const { stack, edition, settings } = spec;
  // The stack's default timeouts for the waits below.
  const { takeoverMs, redundancyMs, failbackMs } = stack.timeouts(settings);
  /**
   * Polls the servers for the list of active ones, until `accept` returns a result. A poll happens at least
   * every 30 s.
   * @param options.isWorthPolling gets the servers that are active according to the events so far; true
   *   triggers a poll at once
   * @param options.dueMs returns the time of an additional poll
   */
  const untilActive = <T>(
    what: string,
    timeoutMs: number,
    accept: (holders: string[]) => T | undefined,
    {
      isWorthPolling = (holders: string[]) => accept(holders) !== undefined,
      dueMs = (): number | undefined => undefined,
    } = {},
  ): Promise<T> => {
    const poll = async (): Promise<PollResult<T>> => {
      const holders = await stack.active(lab);
      const value = accept(holders);
      return value === undefined ? { done: false, state: describe(holders) } : { done: true, value };
    };
    const eventsSuggestDone = (state: ClusterState): boolean =>
      isWorthPolling(runningServers(state, isActive));
    return waitForCluster({ what, timeoutMs, poll, dueMs, eventsSuggestDone }, waiting);
  };

  /**
   * Waits until one server has been the only active one for `forMs`. If the preferred server will take the
   * service back after a delay (e.g. `preempt_delay`), the time counts from the end of that delay.
   */
  const untilHeld = (forMs: number, timeoutMs: number): Promise<string> => {
    let held: { by: string; sinceMs: number } | undefined;
    const fromMs = Math.max(watch.nowMs(), watch.failbackDueMs());
    const dueMs = (): number | undefined => held && Math.max(held.sinceMs, fromMs) + forMs;
    const accept = ([by, ...others]: string[]): string | undefined => {
      if (by === undefined || others.length > 0) held = undefined;
      else if (held?.by !== by) held = { by, sinceMs: watch.nowMs() };
      return watch.nowMs() >= (dueMs() ?? Infinity) ? held?.by : undefined;
    };
    const what = `a single server to be active for ${forMs / 1000} s`;
    return untilActive(what, Math.max(0, fromMs - watch.nowMs()) + timeoutMs, accept, {
      isWorthPolling: (holders) => (held === undefined ? holders.length === 1 : holders.join() !== held.by),
      dueMs,
    });
  };

  const runCommand: Stage['runCommand'] = async (given) => {
    const { node, title, command, timeoutMs = commandTimeoutMs, before, mayFail = false } = given;
    if (before !== undefined) await runCommand(before);
    await log.step(`${title}: ${command}`, async () => {
      await lab.machine(node).exec(command, { timeoutMs, signal, allowFailure: mayFail });
      // Records store an operator's command as `order`.
      log.note(`${title}: ${command}`, 'order', node, undefined, { title, command });
    });
  };

  return {
    faultTargets: () => faultTargetsOf(stack, edition, settings),
    nicsOf: (node, network) => {
      const found = nodeNamed(lab.topology.nodes, node);
      const names = found.nics
        // One NIC for each bond.
        .filter((nic) => nic.network === network && linkOf(found, nic.name)[0] === nic.name)
        .map(({ name, guestName = name }) => guestName);
      if (names.length === 0) {
        const networks = [...new Set(found.nics.map((nic) => nic.network))];
        throw new UsageError(`${node} has no NIC on ${network}`, `choose one of ${networks.join(', ')}`);
      }
      return names;
    },
    active: async () => {
      if (signal.aborted) throw new InterruptedError();
      const holders = await orInterrupted(stack.active(lab), signal);
      const [holder] = holders;
      if (holder === undefined || holders.length > 1)
        throw new InfrastructureError(
          `expected one active server, found ${holders.length === 0 ? 'none' : holders.join(' and ')}`,
          'lab status --health shows the state of the cluster',
        );
      return holder;
    },
    serviceOn: async (node, { timeoutMs = failbackMs } = {}) => {
      expectActive(node);
      await log.step(`wait until ${node} is active`, () =>
        untilActive(`only ${node} to be active`, timeoutMs, (holders) =>
          holders.length === 1 && holders[0] === node ? true : undefined,
        ),
      );
    },
    settled: async ({ timeoutMs = failbackMs, forMs = settledForMs } = {}) => {
      const node = await log.step('wait until a single server is active', async () => {
        const first = await untilHeld(forMs, timeoutMs);
        // If the preferred server returned meanwhile and will take the service back later, wait again.
        return watch.failbackDueMs() > watch.nowMs() ? await untilHeld(forMs, timeoutMs) : first;
      });
      expectActive(node);
      log.note(`${node} is active`, 'step', node);
      return node;
    },
    bothActive: async ({ timeoutMs = takeoverMs } = {}) => {
      const holders = await log.step('wait until both servers are active', () =>
        untilActive('both servers to be active', timeoutMs, (found) =>
          found.length > 1 ? found : undefined,
        ),
      );
      log.note(`${holders.join(' and ')} are both active`, 'both-active');
    },
    redundant: async ({ timeoutMs = redundancyMs } = {}) => {
      let giveUpMs: number | undefined;
      const poll = async (): Promise<PollResult<{ ok: boolean; found: string }>> => {
        const { ok, found, stuck = false } = await stack.redundant(lab);
        giveUpMs = stuck ? (giveUpMs ?? watch.nowMs() + stuckAfterMs) : undefined;
        return ok || watch.nowMs() >= (giveUpMs ?? Infinity)
          ? { done: true, value: { ok, found } }
          : { done: false, state: found };
      };
      const what = 'both replicas to be connected and up to date';
      const end = await log.step('wait until both replicas are up to date', () =>
        waitForCluster(
          { what, timeoutMs, poll, eventsSuggestDone: isRedundant, dueMs: () => giveUpMs },
          waiting,
        ),
      );
      if (!end.ok) throw new NotRecoveredError(`the replicas refuse to reconnect: ${end.found}`);
    },
    runCommand,
    /** Polls one or more nodes until a command's output matches `prints`, and returns that output. */
    see: async ({ node, what, command, prints }, { timeoutMs = takeoverMs } = {}) => {
      const nodes = typeof node === 'string' ? [node] : node;
      const poll = async (each: string): Promise<{ each: string; text: string }> => {
        const options = { timeoutMs: pollTimeoutMs, signal, allowFailure: true };
        return { each, text: (await lab.machine(each).exec(command, options)).stdout.trim() };
      };
      const pollAll = async (): Promise<PollResult<{ each: string; text: string }>> => {
        const seen = await Promise.all(nodes.map(poll));
        const found = seen.find((one) => prints.test(one.text));
        return found === undefined
          ? { done: false, state: seen.map((one) => `${one.each}: ${one.text.slice(-400)}`).join('; ') }
          : { done: true, value: found };
      };
      const awaited = `${what} on ${nodes.join(' or ')}`;
      const { each, text } = await log.step(`wait for ${awaited}`, () =>
        timeoutAsNotRecovered(waitFor(awaited, pollAll, { timeoutMs, everyMs, signal })),
      );
      log.note(`${what}: ${text.slice(0, 1000)}`, 'seen', each);
      return text;
    },
  };
}

function describe(holders: readonly string[]): string {
  return holders.length === 0 ? 'no server is active' : `active: ${holders.join(' and ')}`;
}

/**
 * Returns the result of `work`, or throws as soon as `signal` aborts. `work` is not cancelled, so it must be
 * read-only.
 */
async function orInterrupted<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
  const { promise: interrupted, reject } = withResolvers<never>();
  const interrupt = (): void => {
    reject(new InterruptedError());
  };
  signal.addEventListener('abort', interrupt, { once: true });
  try {
    return await Promise.race([work, interrupted]);
  } finally {
    signal.removeEventListener('abort', interrupt);
  }
}
