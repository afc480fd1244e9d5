import { hintForHostProblem } from '../machines/host/problems.ts';
import { CommandError, HostError, InfrastructureError } from '../util/errors.ts';

/**
 * Returns a handler for `catch` that rethrows the error of a restore. If the host is at fault, it becomes a
 * HostError, so that the frozen cluster `name` is not replaced.
 */
export function blamingTheHost(name: string): (error: unknown) => never {
  return (error) => {
    // The output of a command describes a guest, not the host.
    if (!(error instanceof InfrastructureError) || error instanceof CommandError) throw error;
    const hint = hintForHostProblem(error.message);
    if (hint === undefined) throw error;
    throw new HostError(
      `cannot restore the frozen cluster ${name}: ${error.message}`,
      `${hint}\nhint: the frozen cluster is kept; 'lab down ${name} --purge' deletes it`,
      error,
    );
  };
}
