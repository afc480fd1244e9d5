import { appendFileSync, existsSync, statSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import type { Server, Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { join } from 'node:path';
import { createCommandRelay } from '../commands/relay.ts';
import { HostError, UsageError, messageOf } from '../../util/errors.ts';
import { clockFile, logFile, pidFile, readFabricConfig, socketsOf } from './config.ts';
import { serveControl, type ControlState } from './control.ts';
import { createFenceQueue } from './fence-channel.ts';
import { identify, identityText, runningFabric } from './identity.ts';
import { attachPort, listen } from './listen.ts';
import { pressPower } from './power-switch.ts';
import { createSerialLine } from './serial-line.ts';
import { seededRandom } from '../../util/seeded-random.ts';
import { startVirtualTime } from './time/virtual-time.ts';
import { closeSwitch, createSwitch } from './switch.ts';
import { holdLock } from '../../util/files/file-lock.ts';
import { readOrEmpty, replaceFile } from '../../util/files/files.ts';

/** How often the fabric checks that its folder still exists. */
const folderCheckMs = 250;
/**
 * Wait at least this long for the first connection, because the parent process may be slow to connect on a
 * busy host.
 */
const firstClientMs = 30_000;

async function main(configPath: string | undefined): Promise<void> {
  if (configPath === undefined) throw new UsageError('the path of the configuration is missing');
  const config = await readFabricConfig(configPath);
  const { directory } = config;
  const log = (line: string): void => {
    try {
      appendFileSync(join(directory, logFile), `${new Date().toISOString()} ${line}\n`, { mode: 0o600 });
    } catch {
      // The folder is gone; the next check ends the process.
    }
  };
  const pidText = await claim(directory);
  // The gates are the QEMU plugins that control the guests' clocks. They exist only in virtual time.
  const time = config.gates === undefined ? undefined : startVirtualTime(config, config.gates, log);
  const fabric = createSwitch(config, log, time === undefined ? Math.random : repeatableRandom());
  const monitors = new Map(config.powerSwitch.map(({ node, monitor }) => [node, join(directory, monitor)]));
  const fencing = createFenceQueue(
    [...monitors.keys()],
    log,
    (node, action) => (time?.pressPower ?? pressPower)(monitors.get(node) ?? '', node, action),
    time?.schedule,
  );
  const shared: ControlState = { fabric, fencing, config, captures: new Map(), lastCapture: 0, time };
  const clients = new Set<Socket>();
  const servers: Server[] = [];
  let ending = false;

  const end = async (why: string): Promise<void> => {
    if (ending) return;
    ending = true;
    log(`ends: ${why}`);
    time?.end();
    closeSwitch(fabric);
    await Promise.allSettled([...shared.captures.values()].map((capture) => capture.stop()));
    // Closing a listening socket deletes its file, which may belong to another fabric by now. In that case,
    // exit without any cleanup.
    if (existsSync(join(directory, pidFile)) && !owns(directory, pidText))
      process.kill(process.pid, 'SIGKILL');
    for (const server of servers) server.close();
    for (const client of clients) client.destroy();
    if (owns(directory, pidText))
      for (const name of [...socketsOf(config), clockFile, pidFile])
        await rm(join(directory, name), { force: true });
    process.exit(0);
  };
  const endBecause = (why: string): void => void end(why);

  let idle: NodeJS.Timeout | undefined;
  let idleMs = Math.max(config.idleMs, firstClientMs);
  const stayUpFor = (socket: Socket): void => {
    idleMs = config.idleMs;
    clients.add(socket);
    clearTimeout(idle);
    socket.once('close', () => {
      clients.delete(socket);
      if (clients.size === 0) startIdleTimer();
    });
  };
  const startIdleTimer = (): void => {
    clearTimeout(idle);
    idle = setTimeout(() => {
      endBecause(`nobody was connected for ${idleMs} ms`);
    }, idleMs);
  };

  const listenForClients = async (name: string, serve: (socket: Socket) => void): Promise<void> => {
    const server = await listen(join(directory, name), (socket) => {
      stayUpFor(socket);
      serve(socket);
    });
    servers.push(server);
  };
  const listenForGuest = async (name: string, serve: (line: Duplex) => void): Promise<void> => {
    const server = await listen(join(directory, name), (socket) => {
      // Unless the fabric is short-lived, a connected guest keeps it running.
      if (!config.endsWithoutClients) stayUpFor(socket);
      serve(time?.open(name, socket) ?? socket);
    });
    servers.push(server);
  };
  process.on('SIGTERM', endBecause);
  process.on('SIGINT', endBecause);
  for (const [at, port] of fabric.ports.entries())
    await listenForGuest(config.ports[at]?.socket ?? '', (line) => {
      attachPort(fabric, port, line);
    });
  for (const { node, channel } of config.powerSwitch)
    await listenForGuest(channel, (line) => {
      fencing.serve(node, line);
    });
  for (const sockets of config.commands) {
    const relay = createCommandRelay(sockets.node, log, time?.notify);
    await listenForGuest(sockets.guest, relay.attachGuest);
    await listenForClients(sockets.clients, relay.attachClient);
  }
  for (const sockets of config.serialLines ?? []) {
    const plug = createSerialLine(log);
    for (const end of [0, 1] as const)
      await listenForGuest(sockets[end], (line) => {
        plug(end, line);
      });
  }
  for (const { node, socket: name } of config.gates ?? [])
    await listenForGuest(name, (line) => time?.attach(node, line));
  await listenForClients(config.controlSocket, (socket) => {
    serveControl(shared, socket);
  });
  setInterval(() => {
    if (!owns(directory, pidText)) endBecause('the folder is gone or belongs to another fabric');
  }, folderCheckMs);
  if (clients.size === 0) startIdleTimer();
  log(`pid ${process.pid} listens on ${fabric.ports.length} ports`);
}

function repeatableRandom(): () => number {
  let count = 0;
  return () => seededRandom(0, String(++count));
}

/**
 * Claims the folder for this process by creating the pid file.
 * @throws HostError when the folder is open to others or another fabric holds it
 */
async function claim(directory: string): Promise<string> {
  const mode = statSync(directory).mode & 0o777;
  if ((mode & 0o077) !== 0)
    throw new HostError(
      `${directory} is open to other users (mode ${mode.toString(8)})`,
      `chmod 700 ${directory}`,
    );
  const self = identify(process.pid);
  if (self === undefined) throw new HostError('the start time of this process cannot be read');
  const path = join(directory, pidFile);
  await using _lock = await holdLock(`${path}.lock`, 'starting a fabric', { waitMs: 5000 });
  const other = await runningFabric(directory);
  if (other !== undefined) throw new HostError(`fabric ${other.pid} is already running in ${directory}`);
  const text = identityText(self);
  await replaceFile(path, text, { flush: false, mode: 0o600 });
  return text;
}

function owns(directory: string, pidText: string): boolean {
  return readOrEmpty(join(directory, pidFile)) === pidText;
}

try {
  await main(process.argv[2]);
} catch (error) {
  // Standard error is fabric.log when startFabric is the parent.
  process.stderr.write(`${new Date().toISOString()} cannot start: ${messageOf(error)}\n`);
  process.exit(1);
}
