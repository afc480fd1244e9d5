import { availableParallelism, loadavg } from 'node:os';
import { UnusableSnapshotError, type Lab, type LabRequest, type Provider } from '../../provider.ts';
import { HostError, InfrastructureError, TimeoutError } from '../../util/errors.ts';
import type { Progress } from '../../util/progress.ts';

/** A machine may die by chance, so a restore that fails is tried once more. */
const maxAttempts = 2;

/** With more waiting processes than this for each core, a timeout says nothing about the snapshot. */
const overloadPerCore = 2;

/** Returns the load average of the last minute, divided by the number of cores. It is always 0 on Windows. */
function hostLoadPerCore(): number {
  return (loadavg()[0] ?? 0) / availableParallelism();
}

/**
 * Restores a lab from its snapshot. Returns undefined if the snapshot is of no use, so that the lab has to be
 * provisioned again.
 * @throws HostError if a problem of the host is in the way; the snapshot works again once that is fixed
 */
export async function tryRestore(
  provider: Provider,
  request: LabRequest,
  snapshot: string,
  progress: Progress,
  signal: AbortSignal,
  loadPerCore = hostLoadPerCore,
): Promise<Lab | undefined> {
  for (let attempt = 1; attempt <= maxAttempts; attempt++) {
    try {
      const lab = await provider.restore(request, snapshot, progress, signal);
      if (lab === undefined)
        progress.note('the frozen cluster is missing or is not compatible with this host');
      return lab;
    } catch (error) {
      if (!(error instanceof InfrastructureError) || signal.aborted) throw error;
      progress.note(`cannot restore the frozen cluster: ${error.message}`);
      if (error instanceof UnusableSnapshotError) {
        if (error.hint !== undefined) progress.note(error.hint);
        return undefined;
      }
      if (attempt === maxAttempts && error instanceof TimeoutError)
        ensureNotOverloaded(request, loadPerCore());
    }
  }
  return undefined;
}

function ensureNotOverloaded({ name }: LabRequest, loadPerCore: number): void {
  if (loadPerCore <= overloadPerCore) return;
  throw new HostError(
    `cluster ${name} was not restored in time, while this host had a load of ${loadPerCore.toFixed(1)} for each core`,
    "the frozen cluster is kept; try again when the host is less busy, or rebuild it with 'lab up --fresh'",
  );
}
