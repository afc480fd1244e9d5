import { hexToken } from '../../util/ids/lab-token.ts';
import { clientsOf } from '../../machines/topology.ts';
import type { StartWriter, HttpPut, Workload } from '../../probe.ts';
import type { Lab } from '../../provider.ts';
import { clientProgram, hostHeaderOf } from './client-program.ts';
import { startWriterProgram, type WriterProgram } from './writer.ts';

/**
 * A writer on a block device allocates this much of its file in advance. That is enough for most runs; later
 * records extend the file.
 */
export const allocatedSectors = 4096;

export const startWriter: StartWriter = async (lab, client, workload, runStartMs) => {
  const { directory, intervalMs } = workload;
  const path = `${directory}/records-${client}-${hexToken(`records of ${client}`, 4)}`;
  const program = await programFor(lab, client, workload, path);
  return await startWriterProgram(lab, client, { ...program, path, intervalMs }, runStartMs);
};

async function programFor(
  lab: Lab,
  client: string,
  workload: Workload,
  path: string,
): Promise<Pick<WriterProgram, 'program' | 'extraArguments' | 'extraStopMs'>> {
  switch (workload.kind) {
    case 'nfs-append':
    case 'smb-append':
      // No sectors are allocated in advance.
      return { program: clientProgram('file-writer'), extraArguments: [0] };
    case 'block-append':
      return { program: clientProgram('file-writer'), extraArguments: [allocatedSectors] };
    case 'sql-commit':
      return { program: clientProgram('commit-writer'), extraArguments: await workload.argumentsFor(path) };
    case 'connect': {
      const { http, address, port, timeoutMs } = workload;
      return {
        program: clientProgram('connection-probe'),
        extraArguments: [http ? 'http' : 'tcp', address, port, timeoutMs, hostHeaderOf(address, port)],
      };
    }
    case 'http-put': {
      const { port, timeoutMs, readEvery } = workload;
      return {
        program: clientProgram('http-writer'),
        extraArguments: [addressFor(lab, client, workload), port, timeoutMs, readEvery],
        extraStopMs: timeoutMs, // When the writer is stopped, let its last request run into its timeout.
      };
    }
  }
}

/** Assigns the service's addresses to the clients round-robin. */
function addressFor(lab: Lab, client: string, { addresses }: HttpPut): string {
  const clientIndex = clientsOf(lab.topology).findIndex((node) => node.name === client);
  return addresses[Math.max(0, clientIndex) % addresses.length] ?? '';
}
