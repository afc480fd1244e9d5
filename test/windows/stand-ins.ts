import { once } from 'node:events';
import { copyFile, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer, type AddressInfo } from 'node:net';
import { join, win32 } from 'node:path';
import type { ServerChannel } from 'ssh2';
import { messageOf } from '../../lab/util/errors.ts';
import { waitFor, within } from '../../lab/util/time/wait.ts';
import { tellsClocks } from '../fakes/clock-agent.ts';
import { startSshServer } from '../fakes/ssh-server.ts';
import { fakeVirtualBox, type FakeMachine } from '../unit/providers/virtualbox/fake-virtualbox.ts';
import type { Wine } from './wine.ts';

const nodes = ['sv01', 'sv02', 'nfs01', 'nfs02'];
const idOf = (node: string): string => `00000000-0000-4000-8000-00000000000${nodes.indexOf(node)}`;
const macOf = (node: string): string => `08:00:27:00:00:0${nodes.indexOf(node)}`;
const virtualboxFolder = 'C:\\Program Files\\Oracle\\VirtualBox';
/** With `\r` and `\n`, which Vagrant prints like line ends. */
const keyFile = 'C:\\runs\\nodes\\private_key';

/**
 * Vagrant, VirtualBox and the four guests of heartbeat-sarge. Their programs in Wine ask this process what to
 * do.
 */
export interface StandIns {
  /** What the installer of VirtualBox sets. */
  env: Record<string, string>;
  machine(node: string): FakeMachine;
  /** The verbs that Vagrant was given. */
  verbs: string[];
  /** All commands and files that the guests got. */
  received: string[];
  /** Asks as the fence agent of a server would, over the newest login, and returns the answer. */
  fence(node: string, request: string): Promise<string>;
  close(): Promise<void>;
}

export async function installStandIns(wine: Wine): Promise<StandIns> {
  const virtualbox = fakeVirtualBox(nodes.map(idOf));
  const machine = (node: string): FakeMachine => virtualbox.machine(idOf(node));
  const verbs: string[] = [];
  const received: string[] = [];
  const terminals = new Map<string, ServerChannel>();
  const running = (): string[] => nodes.filter((node) => machine(node).state === 'running');
  const guests = await Promise.all(
    nodes.map((node) =>
      startSshServer((command, channel) => {
        received.push(command);
        if (command.startsWith('stty'))
          terminals.set(
            node,
            channel.once('close', () => terminals.delete(node)),
          );
        channel.on('data', (chunk: Buffer) => received.push(chunk.toString()));
        if (!tellsClocks(command, channel)) answerAsGuest(node, command, channel, running);
      }),
    ),
  );

  const vagrant = async (cwd: string, [verb = '']: readonly string[]): Promise<string> => {
    verbs.push(verb);
    const machines = join(wine.path(cwd), '.vagrant', 'machines');
    if (verb === '--version') return 'Vagrant 2.4.9\n';
    if (verb === 'destroy') await rm(machines, { recursive: true, force: true });
    if (verb === 'up')
      for (const [, node = ''] of (await readFile(wine.path(`${cwd}\\Vagrantfile`), 'utf8')).matchAll(
        /vm\.define "(\w+)"/g,
      )) {
        await mkdir(join(machines, node, 'virtualbox'), { recursive: true });
        await writeFile(join(machines, node, 'virtualbox', 'id'), idOf(node));
      }
    if (verb !== 'ssh-config') return '';
    const lines = guests.map(({ endpoint: { port } }, i) => {
      const options = ['HostName 127.0.0.1', 'User vagrant', `Port ${port}`, `IdentityFile ${keyFile}`];
      return `1,${nodes[i] ?? ''},ssh-config,${[`Host ${nodes[i] ?? ''}`, ...options].join('\\n  ')}\\n\n`;
    });
    return lines.join('');
  };

  /** Returns undefined for a program that runs on. */
  const outputOf = async ([cwd = '', program = '', ...args]: string[]): Promise<string | undefined> => {
    const name = win32.basename(program).replace(/\.exe$/i, '');
    if (name === 'vagrant') return await vagrant(cwd, args);
    if (name === 'VBoxManage') return await virtualbox.tools.manage(args);
    await virtualbox.tools.startPaused(args[1] ?? '');
    return undefined;
  };

  const server = createServer((socket) => {
    let request = '';
    socket.unref().setEncoding('utf8');
    socket.on('error', () => undefined);
    socket.on('data', (chunk: string) => {
      request += chunk;
      if (!request.endsWith('\0\n')) return;
      outputOf(request.split('\0').slice(0, -1)).then(
        (output) => output === undefined || socket.end(`\0${output}`),
        (error: unknown) => socket.end(`\u0001VBoxManage.exe: error: ${messageOf(error)}\n`),
      );
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');

  const program = 'C:\\Program Files\\Vagrant\\bin\\vagrant.exe';
  for (const folder of [win32.dirname(program), win32.dirname(keyFile), virtualboxFolder])
    await mkdir(wine.path(folder), { recursive: true });
  const { port } = server.address() as AddressInfo;
  await wine.compile('stand-in.c', program, ['-municode', `-DPORT=${port}`, '-lws2_32']);
  for (const name of ['VBoxManage', 'VBoxHeadless'])
    await copyFile(wine.path(program), wine.path(`${virtualboxFolder}\\${name}.exe`));
  await writeFile(wine.path(keyFile), guests[0]?.endpoint.privateKey ?? '');

  return {
    env: { VBOX_MSI_INSTALL_PATH: `${virtualboxFolder}\\` },
    machine,
    verbs,
    received,
    fence: async (node, request) => {
      const terminal = await waitFor(
        `a login to ${node}`,
        () => {
          const value = terminals.get(node);
          return Promise.resolve(
            value === undefined ? { done: false, state: 'none' } : { done: true, value },
          );
        },
        { timeoutMs: 60_000 },
      );
      terminal.write(`a1 ${request}\n`);
      return String(await within('an answer', 60_000, once(terminal, 'data'))).trim();
    },
    close: async () => {
      server.close();
      await Promise.all(guests.map((guest) => guest.close()));
    },
  };
}

/** Every command succeeds. A capture hears each machine that runs. */
function answerAsGuest(node: string, command: string, channel: ServerChannel, running: () => string[]): void {
  let frames: NodeJS.Timeout | undefined;
  if (command.startsWith('exec perl') && command.includes('tcpdump')) {
    channel.write('ready\n');
    frames = setInterval(() => {
      for (const sender of running())
        channel.write(
          `${(Date.now() / 1000).toFixed(3)}000000 ffffffffffff${macOf(sender).replaceAll(':', '')}0800\n`,
        );
    }, 200).unref();
  } else if (command.includes('/address')) channel.write(`eth1 ${macOf(node)}\n`);
  channel.on('close', () => {
    clearInterval(frames);
  });
  channel.on('end', () => {
    clearInterval(frames);
    channel.exit(0);
    channel.end();
  });
}
