import type { Duplex } from 'node:stream';
import { messageOf } from '../../util/errors.ts';
import { encodeMessage, messageSplitter, type Kind, type Message } from './protocol.ts';

/** Lets several clients of the host run commands on one guest, whose port takes one connection. */
export interface CommandRelay {
  /** Takes the connection of the guest's machine; a new one replaces it. */
  attachGuest: (socket: Duplex) => void;
  /** Serves a client until it goes, or closes it if the guest has not booted. */
  attachClient: (socket: Duplex) => void;
}

/** Where the messages of a command go. */
interface Route {
  client: Duplex;
  /** The client's own number for it. */
  number: number;
}

/** @param onTold is called before a client is told something */
export function createCommandRelay(
  node: string,
  log: (line: string) => void,
  onTold: () => void = () => undefined,
): CommandRelay {
  let guest: Duplex | undefined;
  /** The number with which the program in the guest introduced itself; undefined while it does not run. */
  let welcomed: number | undefined;
  let last = 0;
  const routes = new Map<number, Route>();
  const clients = new Set<Duplex>();

  const send = (kind: Kind, number: number, data?: Buffer): void => {
    guest?.write(encodeMessage(kind, number, data));
  };
  const dropClients = (): void => {
    welcomed = undefined;
    routes.clear();
    if (clients.size > 0) onTold();
    for (const client of clients) client.destroy();
  };
  const fromGuest = ({ kind, number, data }: Message): void => {
    if (kind === 'L') {
      // After a boot, whatever ran before is gone.
      if (number !== welcomed) dropClients();
      welcomed = number;
      send('W', number);
      return;
    }
    const route = routes.get(number);
    if (route === undefined) return;
    if (kind === 'C') routes.delete(number);
    onTold();
    // What came together leaves together. Otherwise the host decides whether the client answers one message before it sees the next.
    route.client.cork();
    route.client.write(encodeMessage(kind, route.number, data));
    process.nextTick(() => {
      route.client.uncork();
    });
  };
  return {
    attachGuest: (socket) => {
      guest?.destroy();
      dropClients();
      guest = socket;
      read(socket, fromGuest, (error) => {
        log(`commands of ${node}: ${error}`);
      });
      socket.on('close', () => {
        if (guest !== socket) return;
        guest = undefined;
        dropClients();
      });
      send('Q', 0);
    },
    attachClient: (client) => {
      const own = new Map<number, number>();
      if (welcomed === undefined) {
        client.destroy();
        return;
      }
      clients.add(client);
      client.write(encodeMessage('L', 0));
      const fromClient = ({ kind, number, data }: Message): void => {
        if (kind === 'S') {
          own.set(number, ++last);
          routes.set(last, { client, number });
        }
        const known = own.get(number);
        if (known === undefined || !routes.has(known)) return;
        send(kind as Kind, known, data);
        if (kind === 'H') routes.delete(known);
      };
      read(client, fromClient, (error) => {
        log(`commands for ${node}: ${error}`);
      });
      client.on('close', () => {
        clients.delete(client);
        for (const number of own.values()) if (routes.delete(number)) send('H', number);
      });
    },
  };
}

function read(socket: Duplex, onMessage: (message: Message) => void, onError: (error: string) => void): void {
  const split = messageSplitter(onMessage);
  socket.on('data', (chunk: Buffer) => {
    try {
      split(chunk);
    } catch (error) {
      socket.destroy(error instanceof Error ? error : undefined);
    }
  });
  socket.on('error', (error) => {
    onError(messageOf(error));
  });
}
