import { UnusableSnapshotError, type Lab, type LabRequest, type Provider } from '../provider.ts';
import { InfrastructureError } from '../util/errors.ts';
import type { Progress } from '../util/progress.ts';

/** A machine may die by chance, so a restore that fails is tried once more. */
const maxAttempts = 2;

/**
 * Restores a lab from its snapshot. Returns undefined if the snapshot is of no use, so that the lab has to be provisioned again.
 * @throws HostError if a problem of the host is in the way; the snapshot works again once that is fixed
 */
export async function tryRestore(
  provider: Provider,
  request: LabRequest,
  snapshot: string,
  progress: Progress,
  signal: AbortSignal,
): Promise<Lab | undefined> {
  for (let attempt = 1; attempt <= maxAttempts; attempt++) {
    try {
      const lab = await provider.restore(request, snapshot, progress, signal);
      if (lab === undefined) progress.note('its snapshot is missing or is not compatible with this host');
      return lab;
    } catch (error) {
      if (!(error instanceof InfrastructureError) || signal.aborted) throw error;
      progress.note(`cannot restore its snapshot: ${error.message}`);
      if (error instanceof UnusableSnapshotError) {
        if (error.hint !== undefined) progress.note(error.hint);
        return undefined;
      }
    }
  }
  return undefined;
}
