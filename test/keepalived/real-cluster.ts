// Runs keepalived on servers that are network namespaces. One shell, the first process of its own namespaces,
// makes them, and keeps all files in its own /run. It ends when its input closes, and everything else ends
// with it.
import { spawn } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Part } from '../../lab/own-cluster/audit/vrrp/election.ts';
import { addressOf, checks, clientNetwork, forShell, healthFile, interfaces } from './random-cluster.ts';

const answerLimitMs = 120_000;
const namespaces = ['--net', '--pid', '--mount', '--fork', '--kill-child', '--mount-proc'];
/**
 * A keepalived that gets no CPU time for three adverts loses its addresses, so it goes ahead of other work.
 */
const nicenessChange = '-15';

const macOf = (address: string): string => `02:00:${address.replaceAll('.', ':').replace(/\b\d\b/g, '0$&')}`;

const port = 8080;
const listen = `perl -MIO::Socket::INET -e '$s = IO::Socket::INET->new(LocalPort => ${port}, Listen => 9) or die; 1 while $s->accept'`;
/** The kernel completes the handshake within the call, so a short wait is enough even on a busy host. */
const connect = `perl -MIO::Socket::INET -e 'exit !IO::Socket::INET->new(PeerAddr => shift, PeerPort => ${port}, Timeout => 0.5)'`;

export const holdingText = (address: string, server: string, canConnect: boolean): string =>
  `${address} on ${server}${canConnect ? '' : ' (no client can connect)'}`;

export class RealCluster {
  /** The output of all servers, and the steps of the test. */
  readonly log: string[] = [];
  readonly #files: ReadonlyMap<string, string>;
  readonly #shell = spawn('nice', ['-n', nicenessChange, 'unshare', ...namespaces, 'sh', '-e']);
  readonly #closed = once(this.#shell, 'close');
  readonly #lines = new EventEmitter();
  #lastChangeMs = 0;

  constructor(files: ReadonlyMap<string, string>) {
    this.#files = files;
    // If the shell has failed, #awaitLine reports that.
    this.#shell.stdin.on('error', () => undefined);
    this.#shell.on('close', () => this.#lines.emit('line'));
    for (const input of [this.#shell.stdout, this.#shell.stderr])
      createInterface({ input }).on('line', (line) => {
        this.log.push(line);
        if (/Entering \w+ STATE|Changing effective priority|Netlink reports/i.test(line))
          this.#lastChangeMs = performance.now();
        this.#lines.emit('line');
      });
  }

  /** Makes the networks and the servers, without starting keepalived. */
  async build(): Promise<void> {
    await this.#run([
      'mount -t tmpfs tmpfs /run',
      ...interfaces.map((name) => `ip link add name lan-${name} up type bridge mcast_snooping 0`),
      'ip link add name lan-clients up type bridge',
      `ip address add 10.0.${clientNetwork}.1/24 dev lan-clients`,
      ...[...this.#files].flatMap(([server, text]) => [
        `mkdir /run/${server}`,
        `cat >/run/${server}/keepalived.conf <<'END'\n${text}END`,
        `touch ${checks.map((check) => healthFile(server, check)).join(' ')}`,
        `ip netns add ${server}`,
        `ip -n ${server} link set lo up`,
        ...interfaces.flatMap((name, network) => this.#cable(server, name, network)),
        ...this.#cable(server, 'clients', clientNetwork),
        `ip netns exec ${server} ${listen} </dev/null &`,
      ]),
    ]);
  }

  #cable(server: string, name: string, network: number): string[] {
    const address = addressOf(server, network);
    const others = [...this.#files.keys()].filter((each) => each !== server);
    return [
      `ip link add name ${server}-${name} up master lan-${name} type veth peer name ${name} address ${macOf(address)} netns ${server}`,
      `ip -n ${server} -batch - <<END`,
      `address add ${address}/24 dev ${name}`,
      `link set ${name} up`,
      // ARP retries once a second, which is too slow for the short adverts of this test.
      ...others
        .map((each) => addressOf(each, network))
        .map((peer) => `neighbour add ${peer} lladdr ${macOf(peer)} dev ${name} nud permanent`),
      'END',
    ];
  }

  async fail(part: Part): Promise<void> {
    const { server, kind, name } = part;
    if (kind === 'interface') await this.#run([`ip link set ${server}-${name} down`]);
    else if (kind === 'check') await this.#changeCheck(part, 'rm', 'failed');
    else
      await this.#run([
        // Stopping both processes first keeps one from saying goodbye when the other dies.
        `kill -STOP -$(cat /run/${server}/main.pid)`,
        `kill -KILL -$(cat /run/${server}/main.pid)`,
        `rm /run/${server}/*.pid`,
        ...interfaces.map((each) => `ip -n ${server} address flush dev ${each} to 192.0.2.0/24`),
      ]);
  }

  async recover(part: Part): Promise<void> {
    const { server, kind, name } = part;
    if (kind === 'interface') await this.#run([`ip link set ${server}-${name} up`]);
    else if (kind === 'check') await this.#changeCheck(part, 'touch', 'succeeded');
    else await this.#start(server);
  }

  async #start(server: string): Promise<void> {
    const from = this.log.length;
    const folder = `/run/${server}`;
    const files = `-f ${folder}/keepalived.conf -p ${folder}/main.pid -r ${folder}/vrrp.pid`;
    const command = `setsid ip netns exec ${server} keepalived --vrrp --dont-fork --log-console --no-syslog ${files}`;
    await this.#run([`${command} </dev/null 2>&1 | sed -u 's/^/${server} /' &`]);
    await this.#awaitLine(from, new RegExp(`^${server} .*Startup complete`));
    for (const check of checks)
      await this.#awaitLine(from, new RegExp(`^${server} .*(?:VRRP_Script\\(${check}\\)|${unused(check)})`));
  }

  /** Waits until keepalived has noticed the change, unless it does not run this check, or it always fails. */
  async #changeCheck({ server, name }: Part, command: string, result: string): Promise<void> {
    const from = this.log.length;
    await this.#run([`${command} ${healthFile(server, name)}`]);
    if (this.#files.get(server)?.includes(`${healthFile(server, name)} ${forShell}`) === true) return;
    if (this.log.some((line) => line.startsWith(server) && line.includes(unused(name)))) return;
    await this.#awaitLine(from, new RegExp(`^${server} .*VRRP_Script\\(${name}\\) ${result}`));
  }

  /**
   * Waits until no server has changed its state for this long, because keepalived does not report that it
   * stays as it is.
   */
  async awaitSilence(silenceMs: number, deadlineMs: number): Promise<boolean> {
    this.#lastChangeMs = performance.now();
    while (performance.now() < deadlineMs) {
      const leftMs = this.#lastChangeMs + silenceMs - performance.now();
      if (leftMs <= 0) return true;
      await sleep(leftMs);
    }
    return false;
  }

  /** Returns the virtual addresses that the kernels have, and whether a client can connect there, sorted. */
  async holdings(): Promise<string[]> {
    const output = await this.#run(
      [...this.#files.keys()].map((server) => `echo holds ${server} $(ip -n ${server} -4 -brief address)`),
    );
    const holdings: string[] = [];
    for (const line of output.filter((each) => each.startsWith('holds '))) {
      const server = line.split(' ')[1] ?? '';
      for (const address of line.match(/192\.0\.2\.\d+/g) ?? [])
        holdings.push(holdingText(address, server, await this.#canConnect(address, server)));
    }
    return holdings.sort();
  }

  /** The client has a route to this server, because several servers may hold the address. */
  async #canConnect(address: string, server: string): Promise<boolean> {
    const output = await this.#run([
      `ip route replace ${address} via ${addressOf(server, clientNetwork)}`,
      `if ${connect} ${address} </dev/null; then echo connects ${address}; fi`,
    ]);
    return output.includes(`connects ${address}`);
  }

  async end(): Promise<void> {
    this.#shell.stdin.end();
    await this.#closed;
  }

  async #run(commands: readonly string[]): Promise<string[]> {
    const from = this.log.length;
    this.#shell.stdin.write(`${commands.join('\n')}\necho done\n`);
    await this.#awaitLine(from, /^done$/);
    return this.log.slice(from);
  }

  async #awaitLine(from: number, pattern: RegExp): Promise<void> {
    const signal = AbortSignal.timeout(answerLimitMs);
    while (!this.log.slice(from).some((line) => pattern.test(line))) {
      if (this.#shell.exitCode !== null)
        throw new Error(
          `the shell of the namespaces has ended: ${this.log.slice(-3).join('; ')}\nhint: run this suite as root, with keepalived and iproute2`,
        );
      if (signal.aborted)
        throw new Error(`no line matched ${pattern.source} within ${answerLimitMs / 1000} s`);
      await once(this.#lines, 'line', { signal }).catch(() => undefined);
    }
  }
}

const unused = (check: string): string => `script ${check} is not used`;
