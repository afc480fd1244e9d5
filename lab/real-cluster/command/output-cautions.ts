import type { FaultCommand } from '../../results/measurement.ts';

/** Says what has become of the user's own commands, and where their output is. */
export function outputCautions(command: FaultCommand | null, clientOutputFile: string | undefined): string[] {
  const ofClient =
    clientOutputFile === undefined
      ? []
      : [`The output of your client's failed calls is in ${clientOutputFile}`];
  return [...commandCautions(command), ...ofClient];
}

export function commandCautions(command: FaultCommand | null): string[] {
  if (command === null) return [];
  const { endedMs, status, runningPid, outputFile = '' } = command;
  if (endedMs === null)
    return [
      `Your command was still running when lab ended, as process ${runningPid ?? '?'}. lab has not stopped it, and does not know how it ends. Its output goes to ${outputFile}`,
    ];
  if (runningPid !== undefined)
    return [
      `Your command ${endInWords(status)}, but what it had started was still running when lab ended, in process group ${runningPid}. lab has not stopped that. Its output goes to ${outputFile}`,
    ];
  return status === 0 ? [] : [`Your command ${endInWords(status)}. Its output is in ${outputFile}`];
}

export const endInWords = (status: number | null): string =>
  status === null ? 'was ended by a signal' : `ended with status ${status}`;
