import type { Fault } from '../fault.ts';
import { waitFor } from '../util/time/wait.ts';
import { runsAgain, untilPowerState, type ProofTimeLimit } from './parts/power-fault.ts';
import { untilSilent } from './parts/node-polling.ts';

/**
 * The node freezes between two CPU instructions, and later resumes as if no time had passed. SSH connections
 * to it stay open, so that its first log lines after the freeze are recorded too.
 */
export function freeze({ provenWithinMs = 30_000 }: ProofTimeLimit = {}): Fault {
  return {
    name: 'freeze',
    title: 'freeze',
    effects: { power: 'frozen', blocksClients: true, silences: true },
    needs: ['pause'],

    inject: ({ lab, node }) => lab.pause(node),

    proven: async (context) => {
      const { lab, node } = context;
      await untilPowerState(context, 'paused', provenWithinMs);
      const paused = `${lab.provider} reports that ${node} is paused`;
      if (lab.network.observer === 'none') return { proof: [paused] };
      const { sentence } = await untilSilent(context, provenWithinMs);
      // `lostMs` is not set, because the node still holds its address and its DRBD role when it resumes.
      return { proof: [paused, sentence] };
    },

    heal: async ({ lab, node }) => {
      if ((await lab.powerState(node)) !== 'paused') return;
      // Discard the measured clock offsets: the node's clocks stopped, so the offsets are wrong by the length
      // of the freeze.
      lab.machine(node).wallClock.reset();
      lab.machine(node).monotonicClock.reset();
      await lab.resume(node);
    },

    ended: runsAgain,

    healed: async (context) => {
      const { lab, node, signal } = context;
      await untilPowerState(context, 'running', 10_000);
      await waitFor(
        `${node} to answer`,
        async () => ({ done: true, value: await lab.machine(node).exec('true', { timeoutMs: 10_000 }) }),
        { timeoutMs: 60_000, signal },
      );
    },
  };
}
