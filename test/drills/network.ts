// A client and its servers, each a network namespace. One shell, the first process of namespaces of its own,
// holds them. It ends when its input closes, and everything else ends with it, including all files in /run.
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { missingRequirements, thisHost } from '../../lab/machines/host/programs.ts';
import type { Requirement } from '../../lab/machines/host/requirements.ts';
import { shellQuote } from '../../lab/util/programs/shell-quote.ts';
import { waitFor } from '../../lab/util/time/wait.ts';

export interface Network {
  /** The client's home and working folder. */
  folder: string;
  /** The environment of the client's programs. */
  env: NodeJS.ProcessEnv;
  /** Returns the words that run a program on the client, and its environment. */
  onClient: (
    ...words: string[]
  ) => [program: string, args: string[], { env: NodeJS.ProcessEnv; extendEnv: false }];
  /** Runs a shell script on the client, and returns its output. */
  sh: (script: string) => Promise<string>;
  /** Runs a shell script on server `n`. */
  on: (n: number, script: string) => Promise<string>;
  /** Repeats a script on the client until it succeeds. */
  until: (script: string) => Promise<void>;
  /** Sends a signal to every process of a server. */
  signal: (n: number, name: 'KILL' | 'STOP' | 'CONT') => Promise<string>;
  /** The server stops answering, and closes no connection. */
  powerOff: (n: number) => Promise<void>;
}

export const ipv4Of = (n: number): string => `192.0.2.${n}`;
export const ipv6Of = (n: number): string => `2001:db8::${n}`;

const path = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/** Returns a command that writes a file. */
export const writeFile = (file: string, text: string): string =>
  `printf '%s\\n' ${shellQuote(text)} >${file}`;

/** Creates /run/key.pem and /run/ca.pem for www.example.test. Only the key's owner may read it. */
export const makeCertificate = `openssl req -x509 -newkey rsa:2048 -nodes -keyout /run/key.pem -out /run/ca.pem \\
  -subj /CN=www.example.test -addext subjectAltName=DNS:www.example.test`;

/** Lets the client's name server give `www.example.test` an address. Returns when it did. */
export async function pointNameAt({ sh }: Network, address: string): Promise<number> {
  const start =
    'dnsmasq -C /dev/null --no-resolv --no-hosts --local=/test/ -H /run/names -x /run/dns.pid -u root';
  const reload = `if [ -e /run/dns.pid ]; then kill -HUP $(cat /run/dns.pid); else ${start}; fi`;
  return Number(
    await sh(`${writeFile('/run/names', `${address} www.example.test`)}; ${reload}; date +%s%3N`),
  );
}

export const floatingAddress = ipv4Of(50);

/** Gives the floating address to one server. The connections to its former holder just hang. */
export async function moveAddressTo({ sh }: Network, n: number): Promise<void> {
  const address = `${floatingAddress}/24 dev eth0`;
  await sh(`for server in $(ls /run/netns); do ip -n $server address del ${address} 2>/dev/null || true; done
    ip -n server${n} address add ${address}; ip neighbour flush to ${floatingAddress}`);
}

/** Runs a test with servers 1 to `servers`. The client's only name server is on its own loopback. */
export async function inNetwork(
  servers: number,
  needs: readonly Requirement[],
  test: (network: Network) => Promise<void>,
): Promise<void> {
  const missing = missingRequirements(thisHost({ PATH: path }), needs).map(({ packages }) => packages.debian);
  if (missing.length > 0) throw new Error(`this test needs the packages ${missing.join(', ')}`);
  const folder = mkdtempSync(join(tmpdir(), 'drill-'));
  const namespaces = ['--net', '--pid', '--mount', '--ipc', '--fork', '--kill-child', '--mount-proc'];
  const holder = execa('unshare', [...namespaces, 'sh', '-c', 'echo ready; cat; exit'], { reject: false });
  try {
    await once(holder.stdout, 'data', { signal: AbortSignal.timeout(30_000) });
    const network = networkOf(holder.pid ?? 0, folder);
    await network.sh(setUp(servers));
    await test(network);
  } finally {
    holder.stdin.end();
    await holder;
    rmSync(folder, { recursive: true, force: true });
  }
}

function setUp(servers: number): string {
  const addresses = (n: number, device: string, inside = ''): string[] => [
    `ip ${inside} link set lo up`,
    `ip ${inside} address add ${ipv4Of(n)}/24 dev ${device}`,
    `ip ${inside} address add ${ipv6Of(n)}/64 dev ${device} nodad`,
  ];
  return [
    'mount -t tmpfs -o mode=1777 tmpfs /run',
    'mount -t tmpfs tmpfs /dev/shm',
    writeFile('/run/resolv.conf', 'nameserver 127.0.0.1'),
    // If it is a link into /run, it now leads nowhere, and the C library asks the loopback, too.
    '[ ! -e /etc/resolv.conf ] || mount --bind /run/resolv.conf /etc/resolv.conf',
    // Without an address of its own, a bridge takes that of one of its ports.
    'ip link add name lan address 02:00:00:00:00:64 up type bridge mcast_snooping 0',
    ...addresses(100, 'lan'),
    ...Array.from({ length: servers }, (_, index) => index + 1).flatMap((n) => [
      `ip netns add server${n}`,
      `ip link add name port${n} up master lan type veth peer name eth0 netns server${n}`,
      `ip -n server${n} link set eth0 up`,
      ...addresses(n, 'eth0', `-n server${n}`),
    ]),
  ].join('\n');
}

function networkOf(pid: number, folder: string): Network {
  const enter = [
    '--target',
    String(pid),
    '--net',
    '--mount',
    '--ipc',
    `--pid=/proc/${pid}/ns/pid_for_children`,
  ];
  const env = { PATH: path, HOME: folder, LANG: 'C.UTF-8', TZ: 'UTC' };
  const onClient: Network['onClient'] = (...words) => [
    'nsenter',
    [...enter, 'env', '--chdir', folder, ...words],
    { env, extendEnv: false },
  ];
  const run = (script: string, reject: boolean) => {
    const [program, args, options] = onClient('sh', '-ec', script);
    return execa(program, args, { ...options, stdin: 'ignore', timeout: 180_000, reject });
  };
  const sh = async (script: string): Promise<string> => (await run(script, true)).stdout;
  const signal: Network['signal'] = (n, name) => sh(`kill -${name} $(ip netns pids server${n}) || true`);
  return {
    folder,
    env,
    onClient,
    sh,
    signal,
    on: (n, script) => sh(`cd /run; ip netns exec server${n} sh -ec ${shellQuote(script)}`),
    until: async (script) => {
      const poll = async () => {
        const { failed, stderr } = await run(script, false);
        return failed ? ({ done: false, state: stderr } as const) : ({ done: true, value: true } as const);
      };
      await waitFor(script, poll, { timeoutMs: 180_000, everyMs: 500 });
    },
    powerOff: async (n) => {
      await sh(`ip link set port${n} down`);
      await signal(n, 'KILL');
    },
  };
}
