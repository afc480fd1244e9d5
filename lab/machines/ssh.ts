import { Duplex } from 'node:stream';
import ssh2, { type Algorithms } from 'ssh2';
import { InfrastructureError, messageOf } from '../util/errors.ts';
import { RemoteMachine, type Connection, type CommandChannel } from './remote-machine.ts';
import { shellQuote } from '../util/programs/shell-quote.ts';

export interface SshEndpoint {
  host: string;
  port: number;
  user: string;
  /** OpenSSH private key. */
  privateKey: string;
  /**
   * The node's only acceptable host key, as in a .pub file (`ssh-ed25519 AAAA...`), or a callback that gets a
   * new machine's key.
   */
  hostKey: string | { learn: (hostKey: string) => void };
  algorithms?: { kex?: readonly string[]; serverHostKey?: readonly string[]; cipher?: readonly string[] };
}

/** @param offeredKey the key's blob, which begins with the name of its type (RFC 4253, 6.6) */
function acceptsHostKey(hostKey: SshEndpoint['hostKey'], offeredKey: Buffer): boolean {
  const blob = offeredKey.toString('base64');
  if (typeof hostKey === 'string') return (hostKey.split(/\s+/)[1] ?? '') === blob;
  hostKey.learn(`${offeredKey.toString('latin1', 4, 4 + offeredKey.readUInt32BE(0))} ${blob}`);
  return true;
}

/**
 * The default algorithms, which need the least CPU time under emulation. lab's own SSH servers all support
 * them.
 */
const fastAlgorithms = {
  kex: ['curve25519-sha256', 'curve25519-sha256@libssh.org', 'ecdh-sha2-nistp256'],
  cipher: ['aes128-gcm@openssh.com', 'aes128-ctr', 'chacha20-poly1305@openssh.com'],
};

/** Returns a fresh ed25519 key pair in OpenSSH format. */
export function generateKeyPair(comment: string): { privateKey: string; publicKey: string } {
  const pair = ssh2.utils.generateKeyPairSync('ed25519', { comment });
  return { privateKey: pair.private, publicKey: pair.public };
}

/**
 * A machine that is reached over SSH. `endpoint` is called each time a connection is opened, because a node
 * that was started again may have another port.
 */
export class SshMachine extends RemoteMachine {
  /** @param viaSudo the user of the endpoint becomes root for each command */
  constructor(name: string, endpoint: () => Promise<SshEndpoint>, { viaSudo = false } = {}) {
    super(name, (onClose) => connect(name, endpoint, onClose, viaSudo));
  }
}

/**
 * Runs a command on a terminal, over a connection of its own. The terminal closes if the machine is silent
 * for ten seconds.
 */
export async function openTerminal(name: string, endpoint: SshEndpoint, command: string): Promise<Duplex> {
  const client = new ssh2.Client();
  const shortTimeouts = { readyTimeout: 10_000, keepaliveInterval: 2000, keepaliveCountMax: 4 };
  const getEndpoint = (): Promise<SshEndpoint> => Promise.resolve(endpoint);
  await handshake(name, client, getEndpoint, () => true, shortTimeouts);
  const { promise: opened, resolve } = Promise.withResolvers<Duplex>();
  const attach = (channel: CommandChannel): void => {
    // An ssh2 channel closes only after the peer confirms, and the peer may be down. This wrapper closes at
    // once.
    const terminal = new Duplex({
      read: () => undefined,
      write: (chunk: Buffer, _encoding, done) => void channel.write(chunk, done),
    });
    channel.on('data', (chunk: Buffer) => terminal.push(chunk));
    for (const each of [channel, client]) each.once('close', () => terminal.destroy());
    resolve(terminal.once('close', () => client.destroy()));
  };
  await run(name, client, command, attach, { pty: true }).catch((error: unknown) => {
    client.destroy();
    throw error;
  });
  return await opened;
}

function connect(
  name: string,
  endpoint: () => Promise<SshEndpoint>,
  onClose: () => void,
  viaSudo: boolean,
): Connection {
  const client = new ssh2.Client();
  client.setMaxListeners(64);
  let wanted = true;
  client.on('close', onClose);
  return {
    ready: handshake(name, client, endpoint, () => wanted),
    run: (command, attach) =>
      run(name, client, viaSudo ? `sudo -n -H bash -c ${shellQuote(command)}` : command, attach),
    end: () => {
      wanted = false;
      client.destroy();
    },
  };
}

async function run(
  name: string,
  client: ssh2.Client,
  command: string,
  attach: (channel: CommandChannel) => void,
  options: ssh2.ExecOptions = {},
): Promise<void> {
  await new Promise<void>((resolve, reject) => {
    const fail = (error: unknown): void => {
      client.off('close', lost);
      reject(new InfrastructureError(`${name}: cannot run a command: ${messageOf(error)}`, undefined, error));
    };
    const lost = (): void => {
      reject(new InfrastructureError(`${name}: the SSH connection was lost`));
    };
    client.once('close', lost);
    try {
      client.exec(command, options, (error, channel) => {
        if (error !== undefined) {
          fail(error);
          return;
        }
        client.off('close', lost);
        channel.on('error', () => undefined);
        attach(channel);
        resolve();
      });
    } catch (error) {
      fail(error);
    }
  });
}

async function handshake(
  name: string,
  client: ssh2.Client,
  endpoint: () => Promise<SshEndpoint>,
  isWanted: () => boolean,
  timeouts = { readyTimeout: 20_000, keepaliveInterval: 10_000, keepaliveCountMax: 12 },
): Promise<void> {
  const { host, port, user, privateKey, hostKey, algorithms } = await endpoint();
  try {
    await new Promise<void>((resolve, reject) => {
      const closed = new Error('the connection was closed');
      client.once('ready', () => {
        client.setNoDelay(true);
        resolve();
      });
      client.on('error', reject);
      client.once('close', () => {
        reject(closed);
      });
      if (!isWanted()) throw closed;
      client.connect({
        host,
        port,
        username: user,
        privateKey,
        ...timeouts,
        hostVerifier: (key: Buffer) => acceptsHostKey(hostKey, key),
        algorithms: (algorithms ?? fastAlgorithms) as Algorithms,
      });
    });
  } catch (error) {
    client.destroy();
    throw new InfrastructureError(
      `${name}: SSH to ${host}:${port} failed: ${messageOf(error)}`,
      undefined,
      error,
    );
  }
}
