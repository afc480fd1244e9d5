import type { Duplex } from 'node:stream';
import { encodeMessage, readMessages, type Kind, type Message } from './protocol.ts';

/**
 * Lets several host processes (clients) run commands on one guest, although the guest's port accepts only one
 * connection.
 */
export interface CommandRelay {
  /** Attaches the connection from the guest's machine. A new connection replaces the old one. */
  attachGuest: (socket: Duplex) => void;
  /** Serves a client until it disconnects. Closes the connection at once if the guest has not booted. */
  attachClient: (socket: Duplex) => void;
}

/**
 * Maps a command back to the client that started it. The relay renumbers commands, because clients' numbers
 * can collide.
 */
interface Route {
  client: Duplex;
  /** The number that the client gave the command. */
  number: number;
}

/** @param beforeNotify runs before a client gets a message or is disconnected */
export function createCommandRelay(
  node: string,
  log: (line: string) => void,
  beforeNotify: () => void = () => undefined,
): CommandRelay {
  let guest: Duplex | undefined;
  /** The number in the greeting of the guest's command server; undefined while that server is not running. */
  let bootNumber: number | undefined;
  let lastNumber = 0;
  const routes = new Map<number, Route>();
  const clients = new Set<Duplex>();

  const send = (kind: Kind, number: number, data?: Buffer): void => {
    guest?.write(encodeMessage(kind, number, data));
  };
  const dropClients = (): void => {
    bootNumber = undefined;
    routes.clear();
    if (clients.size > 0) beforeNotify();
    for (const client of clients) client.destroy();
  };
  // Message kinds: Q request a greeting, L greeting, W accept the greeting, S start a command, H hang up, C
  // command closed.
  const fromGuest = ({ kind, number, data }: Message): void => {
    if (kind === 'L') {
      // A new number means that the guest has rebooted, so all earlier commands are gone.
      if (number !== bootNumber) dropClients();
      bootNumber = number;
      send('W', number);
      return;
    }
    const route = routes.get(number);
    if (route === undefined) return;
    if (kind === 'C') routes.delete(number);
    beforeNotify();
    // Messages that arrive together are forwarded in one write. Otherwise the host's timing would decide
    // whether the client answers one message before it sees the next.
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
      readMessages(socket, fromGuest);
      socket.on('error', (error) => {
        log(`commands of ${node}: ${error.message}`);
      });
      socket.on('close', () => {
        if (guest !== socket) return;
        guest = undefined;
        dropClients();
      });
      send('Q', 0);
    },
    attachClient: (client) => {
      const guestNumbers = new Map<number, number>();
      if (bootNumber === undefined) {
        client.destroy();
        return;
      }
      clients.add(client);
      client.write(encodeMessage('L', 0));
      const fromClient = ({ kind, number, data }: Message): void => {
        if (kind === 'S') {
          guestNumbers.set(number, ++lastNumber);
          routes.set(lastNumber, { client, number });
        }
        const guestNumber = guestNumbers.get(number);
        if (guestNumber === undefined || !routes.has(guestNumber)) return;
        send(kind as Kind, guestNumber, data);
        if (kind === 'H') routes.delete(guestNumber);
      };
      readMessages(client, fromClient);
      client.on('error', (error) => {
        log(`commands for ${node}: ${error.message}`);
      });
      client.on('close', () => {
        clients.delete(client);
        for (const number of guestNumbers.values()) if (routes.delete(number)) send('H', number);
      });
    },
  };
}
