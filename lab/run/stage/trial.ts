import { measurementSound } from '../../checks/measurement-sound.ts';
import type { Scenario, Stage } from '../../scenario.ts';

/** A trial says only whether its stall was measured soundly. */
export const trialChecks = [measurementSound];

/**
 * Returns the part of a scenario up to the end of its first window, e.g. the takeover without the return of the
 * dead server.
 */
export function trialOf(scenario: Scenario): Scenario {
  return {
    ...scenario,
    checks: trialChecks,
    run: async (stage) => {
      const ended = new Error('the trial has ended');
      const window: Stage['window'] = async (request, during) => {
        await stage.window(request, during);
        throw ended;
      };
      await scenario.run({ ...stage, window }).catch((error: unknown) => {
        if (error !== ended) throw error;
      });
    },
  };
}
