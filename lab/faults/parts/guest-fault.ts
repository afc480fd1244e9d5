import { defaultTtlMs, type Fault, type FaultContext, type FaultTimeLimits } from '../../fault.ts';
import { InfrastructureError } from '../../util/errors.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { untilOutput, type OutputCheck } from './node-polling.ts';
import { healScript, injectScript } from './reversible-command.ts';

/** A fault that shell commands inject and heal inside the node. */
export interface GuestFault extends Pick<Fault, 'name' | 'title' | 'effects' | 'programs'> {
  /**
   * Used in the names of the fault's files on the node, so that two faults of the same kind can be active at
   * once.
   */
  id: string;
  /**
   * For a fault that stops a daemon: checks that the daemon runs on this node, so that healing does not start
   * it on a standby.
   */
  mustRun?: { what: string; command: string };
  /** Returns commands that run just before `inject`, and before the time to live begins. `heal` undoes them too. */
  prepare?: (context: FaultContext) => string;
  /** Commands for a POSIX sh, run with `set -e`. */
  inject: string;
  /** Must do no harm if nothing is broken, or if it runs twice. */
  heal: string;
  /** Passes once the fault has taken effect. */
  proven: OutputCheck;
  /**
   * Turns the output of that check into a sentence for the report, e.g. "only 82 MiB of memory are
   * available".
   */
  proof: (output: string) => string;
  healed: OutputCheck;
  /**
   * The fault survives a reboot, which deletes its undo script. A scenario can still heal it; `lab heal` can
   * only for disk-full.
   */
  outlastsBoot?: true;
}

const readBootId = 'read -r boot </proc/sys/kernel/random/boot_id';
const rebooted = 'rebooted';

/**
 * Makes a fault from its commands. A timer on the node heals it after `ttlMs`, even if `lab` was killed. A
 * reboot cancels the timer.
 */
export function guestFault(
  {
    name,
    title,
    effects = {},
    programs = [],
    id,
    mustRun,
    prepare,
    inject,
    heal,
    proven,
    proof,
    healed,
    outlastsBoot,
  }: GuestFault,
  { ttlMs = defaultTtlMs, provenWithinMs = proven.withinMs }: FaultTimeLimits = {},
): Fault {
  /**
   * The boot id of each node when the fault was injected. A different id later means that the node has
   * rebooted.
   */
  const bootIds = new Map<string, string>();
  const healedOrRebooted = (node: string): OutputCheck => {
    const boot = bootIds.get(node) ?? '';
    if (outlastsBoot === true || boot === '') return healed;
    return {
      ...healed,
      command: `${readBootId}; [ "$boot" = ${shellQuote(boot)} ] || { echo ${rebooted}; exit; }\n${healed.command}`,
      accepts: (output) => output === rebooted || healed.accepts(output),
    };
  };
  return {
    name,
    title,
    effects,
    needs: [],
    programs,
    ttlMs,
    healsInside: true, // Healing runs commands on the node, so a node that is off must be booted first.

    inject: async (context) => {
      const { lab, node, signal } = context;
      if (mustRun !== undefined) {
        const { status } = await lab.machine(node).exec(mustRun.command, { signal, allowFailure: true });
        const hint = 'lab status --health shows what runs where';
        if (status !== 0) throw new InfrastructureError(`${mustRun.what} is not running on ${node}`, hint);
      }
      const commands = injectScript({ id, prepare: prepare?.(context), inject, heal, ttlMs });
      const script = `${readBootId}; echo "$boot"\n${commands}`;
      const { stdout } = await lab.machine(node).exec(script, { timeoutMs: 60_000, signal });
      bootIds.set(node, stdout.split('\n')[0] ?? '');
    },

    proven: async (context) => {
      const output = await untilOutput(context, { ...proven, withinMs: provenWithinMs });
      return { proof: [`${proof(output)} on ${context.node}`] };
    },

    // The abort signal is not passed on, because an interrupted run still has to heal its faults.
    heal: async ({ lab, node }) => {
      // A reboot deletes the undo script, so a fault that survives reboots also runs its heal command
      // directly.
      const directHeal = outlastsBoot === true ? ` && {\n${heal}\n}` : '';
      await lab.machine(node).exec(healScript(id) + directHeal, { timeoutMs: 120_000 });
    },

    ended: async ({ lab, node, signal }) => {
      if (outlastsBoot === true) return undefined;
      if ((await lab.powerState(node)) === 'off') return `${title} ended when ${node} lost power`;
      const { command, accepts } = healedOrRebooted(node);
      const { stdout } = await lab
        .machine(node)
        .exec(command, { timeoutMs: 20_000, signal, allowFailure: true });
      if (stdout.trim() === rebooted) return `${title} ended when ${node} rebooted`;
      return accepts(stdout.trim()) ? `${title} on ${node} was already gone before lab healed it` : undefined;
    },

    healed: async (context) => {
      await untilOutput(context, healedOrRebooted(context.node));
    },
  };
}
