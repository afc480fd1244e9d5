import { labToken } from '../../../lab/util/lab-token.ts';
import type { WriterData } from '../../../lab/probe.ts';
import { guestProgram, perlCommand } from '../../../lab/util/guest-program.ts';
import type { ReadBackResult } from '../../../lab/stack.ts';
import { clientsOf } from '../../../lab/machines/topology.ts';
import { tried } from '../guest/conditions.ts';
import type { Condition } from '../guest/conditions.ts';
import { parseEncoded } from '../cluster/replicas.ts';
import type { Reachable } from '../cluster/servers.ts';

/** A web server that takes uploads, as the clients reach it. */
export interface WebService {
  /** All lead to the same pages. */
  addresses: readonly string[];
  port: number;
  /** Path that takes uploads. */
  uploads: string;
}

/** Returns the shell command that sends one request from a node; it prints the answer as http-request.pl describes. */
export function httpRequest(
  { address, port }: { address: string; port: number },
  method: 'GET' | 'PUT',
  path: string,
  body = '',
): string {
  const program = guestProgram(new URL('http-request.pl', import.meta.url));
  return perlCommand(program, method, address, port, path, body);
}

/** Each client uploads a file of its own over the first address, then reads all of them over the last one. */
export async function clientsReadEachOther(
  lab: Reachable,
  { addresses, port, uploads }: WebService,
  signal: AbortSignal | undefined,
): Promise<Condition[]> {
  const clients = clientsOf(lab.topology).map((node) => node.name);
  const token = labToken('health', 16);
  const bounded = { timeoutMs: 90_000, signal };
  const pathOf = (client: string): string => `${uploads}/health-${client}`;
  const [first = ''] = addresses;
  const last = addresses.at(-1) ?? '';
  const written = await Promise.all(
    clients.map((client) =>
      tried(`${client} uploads to ${first}`, `${client} cannot upload to ${first}`, async () => {
        const to = { address: first, port };
        const command = httpRequest(to, 'PUT', pathOf(client), `${token}-${client}`);
        await lab.machine(client).exec(command, bounded);
        return [];
      }),
    ),
  );
  const read = await Promise.all(
    clients.map((reader) =>
      tried(
        `${reader} reads from ${last} what every client uploaded`,
        `${reader} cannot read every upload from ${last}`,
        async () => {
          const commands = clients.map((client) =>
            httpRequest({ address: last, port }, 'GET', pathOf(client)),
          );
          const { stdout } = await lab.machine(reader).exec(commands.join(' && '), bounded);
          const texts = stdout.split('\n').map((line) => Buffer.from(line, 'base64').toString('utf8'));
          return clients
            .filter((client, n) => texts[n] !== `${token}-${client}`)
            .map((client) => `not the file of ${client}`);
        },
      ),
    ),
  );
  return [...written, ...read];
}

/** Every client reads the files of the others, or its own where there is no other one. */
export async function readByClients(
  lab: Reachable,
  { addresses, port }: Pick<WebService, 'addresses' | 'port'>,
  writers: readonly WriterData[],
  signal: AbortSignal,
): Promise<ReadBackResult['texts']> {
  const texts = await Promise.all(
    clientsOf(lab.topology).map(async (reader, turn) => {
      const others = writers.filter((writer) => writer.client !== reader.name || writers.length === 1);
      const address = addresses[turn % addresses.length] ?? '';
      const commands = others.map((writer) => httpRequest({ address, port }, 'GET', writer.path));
      const { stdout } = await lab
        .machine(reader.name)
        .exec(commands.join(' && '), { timeoutMs: 180_000, signal });
      return parseEncoded(stdout, `client ${reader.name}`, others);
    }),
  );
  return texts.flat();
}
