import { labClock } from '../util/time/lab-clock.ts';
import type { Fault, FaultContext } from '../fault.ts';
import { messageOf, InfrastructureError } from '../util/errors.ts';
import { pause, waitFor } from '../util/time/wait.ts';
import { nicSysfsPath, untilCarrier } from './parts/node-polling.ts';
import { guestNicName, providerNicName } from '../machines/topology.ts';

export interface FlapOptions {
  /** In each cycle, the link is down for `outMs` and then up for `inMs`. */
  outMs: number;
  inMs: number;
  provenWithinMs?: number;
}

/** The fault is proven after this many carrier changes. */
const changesNeeded = 4;

/**
 * The link of a NIC goes down and up until the fault is healed. `nic` is its name in the guest; the provider
 * may use another name.
 */
export function flap(nic: string, { outMs, inMs, provenWithinMs = 120_000 }: FlapOptions): Fault {
  let changesBefore = 0;
  let running: { stop: AbortController; ended: Promise<void>; failure: () => unknown } | undefined;
  const providerNic = ({ lab, node }: FaultContext): string => providerNicName(lab.topology, node, nic);
  const countChanges = async (context: FaultContext): Promise<number> => {
    const { lab, node, signal } = context;
    const command = `cat ${nicSysfsPath(guestNicName(lab.topology, node, providerNic(context)), 'carrier_changes')}`;
    return Number((await lab.machine(node).exec(command, { timeoutMs: 10_000, signal })).stdout.trim());
  };

  return {
    name: 'flap',
    title: `flapping link on ${nic}`,
    effects: { link: 'flapping', blocksClients: true, silences: true },
    needs: ['link'],

    inject: async (context) => {
      const { lab, node, tell: recordEvent } = context;
      changesBefore = await countChanges(context);
      const stop = new AbortController();
      let failure: unknown;
      const pullAndPlug = async (): Promise<void> => {
        while (!stop.signal.aborted) {
          const askedDownMs = labClock.nowMs();
          await lab.link(node, providerNic(context), 'down');
          recordEvent('fault-struck', `${nic} has no link`, askedDownMs);
          await pause(outMs, stop.signal);
          const askedUpMs = labClock.nowMs();
          await lab.link(node, providerNic(context), 'up');
          recordEvent('fault-lifted', `${nic} has its link back`, askedUpMs);
          await pause(inMs, stop.signal);
        }
      };
      const ended = pullAndPlug().catch((error: unknown) => {
        if (!stop.signal.aborted) failure = error;
      });
      running = { stop, ended, failure: () => failure };
    },

    proven: async (context) => {
      const { node, signal } = context;
      const changes = await waitFor(
        `${nic} of ${node} to flap`,
        async () => {
          if (running === undefined) return { done: false, state: 'the fault is not active' };
          const failure = running.failure();
          if (failure !== undefined)
            throw new InfrastructureError(`cannot change the link: ${messageOf(failure)}`);
          const sinceStart = (await countChanges(context)) - changesBefore;
          return sinceStart >= changesNeeded
            ? { done: true, value: sinceStart }
            : { done: false, state: `${sinceStart} changes of carrier` };
        },
        { timeoutMs: provenWithinMs, everyMs: 200, signal },
      );
      return { proof: [`carrier of ${nic} of ${node} changed ${changes} times`] };
    },

    heal: async (context) => {
      running?.stop.abort();
      await running?.ended;
      running = undefined;
      await context.lab.link(context.node, providerNic(context), 'up');
    },

    healed: (context) => untilCarrier(context, providerNic(context), true),
  };
}
