import { clientsOf } from '../../../lab/machines/topology.ts';
import type { Health, Monitor } from '../../../lab/stack.ts';
import { hexToken } from '../../../lab/util/ids/lab-token.ts';
import type { Reachable } from '../../model/cluster-model.ts';
import { parseEncoded, printEncoded } from '../../model/replicas.ts';
import { checkThat } from '../guest/conditions.ts';
import { parseKernelLine } from '../../../lab/software/linux/log.ts';
import { followLogs } from '../guest/logging.ts';
import { common } from './machines.ts';

/** Follows the kernel log of a client, which reports a server that does not answer. */
export function clientKernelLog(client: string): Monitor[] {
  return [followLogs(client, [common.kernelLog], parseKernelLine)];
}

/** Runs `command` on each client as a health check. `findProblems` examines its output. */
export async function onEachClient(
  lab: Reachable,
  [okText, failureText]: readonly [string, string],
  command: (client: string) => string,
  signal: AbortSignal | undefined,
  findProblems: (stdout: string) => string[] = () => [],
): Promise<Health> {
  return await Promise.all(
    clientsOf(lab.topology).map(({ name }) =>
      checkThat(`${name} ${okText}`, `${name} ${failureText}`, async () =>
        findProblems((await lab.machine(name).exec(command(name), { timeoutMs: 120_000, signal })).stdout),
      ),
    ),
  );
}

/** Commands with which clients share files. `read` prints a line of base64 for each file. */
export interface SharedFiles {
  write(name: string, text: string): string;
  read(names: readonly string[]): string;
}

export function filesIn(directory: string): SharedFiles {
  return {
    write: (name, text) => `printf %s ${text} > ${directory}/.${name} && sync ${directory}/.${name}`,
    read: (names) => printEncoded(names.map((name) => `${directory}/.${name}`)),
  };
}

/** Each client writes a file of its own, then reads all of them. */
export async function clientsReadEachOther(
  lab: Reachable,
  files: SharedFiles,
  signal: AbortSignal | undefined,
): Promise<Health> {
  const token = hexToken('health', 16);
  const writers = clientsOf(lab.topology).map(({ name }) => ({ client: name }));
  const write = (client: string): string => files.write(`health-${client}`, `${token}-${client}`);
  const read = (): string => files.read(writers.map(({ client }) => `health-${client}`));
  return [
    ...(await onEachClient(lab, ['can write', 'cannot write'], write, signal)),
    ...(await onEachClient(
      lab,
      ['can read the files of all clients', 'cannot read every file'],
      read,
      signal,
      (stdout) =>
        parseEncoded(stdout, '', writers)
          .filter(({ client, text }) => text !== `${token}-${client}`)
          .map(({ client }) => `wrong content in the file of ${client}`),
    )),
  ];
}
