import { UnusableSnapshotError, type Provider } from '../../provider.ts';
import { HostError, InfrastructureError, TimeoutError } from '../../util/errors.ts';
import { TooSlowError } from './pause-limit.ts';

const hint =
  'some releases of VirtualBox cannot restore saved states; users report it of 7.1.12 on Windows and 7.2.14 on Apple silicon. If this recurs, try another release';

/**
 * Returns the same provider, but one that does not keep waiting for a VirtualBox that cannot restore saved
 * states.
 */
export function limitingFailedRestores(provider: Provider): Provider {
  /**
   * The labs that this command has created. Their snapshots cannot be damaged by age or by an update of
   * VirtualBox.
   */
  const created = new Set<string>();
  /** The labs whose last restore has failed. */
  const failedOnce = new Set<string>();
  let whyGivenUp: string | undefined;
  return {
    ...provider,
    up: async (request, progress, signal) => {
      const lab = await provider.up(request, progress, signal);
      created.add(request.name);
      failedOnce.delete(request.name);
      return lab;
    },
    restore: async (request, snapshot, progress, signal) => {
      const { name } = request;
      if (whyGivenUp !== undefined)
        throw new UnusableSnapshotError(
          `not tried, because VirtualBox has already failed to restore a new snapshot: ${whyGivenUp}`,
        );
      try {
        const lab = await provider.restore(request, snapshot, progress, signal);
        failedOnce.delete(name);
        return lab;
      } catch (error) {
        if (!(error instanceof InfrastructureError) || signal.aborted) throw error;
        // Provisioning would be no faster, and would delete a snapshot that works.
        if (error instanceof TooSlowError) throw new HostError(error.message, error.hint, error);
        // A refusal comes at once, so it is worth a second attempt. Waiting for a machine that hangs takes
        // minutes.
        const isWorthRetrying = !(error instanceof TimeoutError) && !failedOnce.has(name);
        failedOnce.add(name);
        if (isWorthRetrying) throw error;
        if (created.has(name)) whyGivenUp = error.message;
        throw new UnusableSnapshotError(
          `the machines did not come back from their saved state: ${error.message}`,
          hint,
          error,
        );
      }
    },
  };
}
