// A cluster in real time stands in for a real one. `lab measure` gets nothing but an SSH configuration for
// it.
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect } from 'chai';
import { execa } from 'execa';
import { builtStack } from '../../lab/cli/load/own-stack.ts';
import { existingLab } from '../../lab/cli/labs/existing-lab.ts';
import { specOf } from '../../lab/cli/labs/request.ts';
import { serversOf } from '../../lab/machines/topology.ts';
import type { RunRecord } from '../../lab/results/record.ts';
import { attach } from '../../lab/run/cluster/life-cycle.ts';
import { lab, startLab, workFolder } from '../e2e/rig.ts';
import { setOptions } from '../frozen-clusters.ts';
import { cableTo } from './cable.ts';
import { mainWorkload } from '../../lab/stack/lookups.ts';

export const clients = ['sv01', 'sv02'];
export const intervalMs = 250;
export const sshConfig = join(workFolder, 'ssh_config');

/**
 * Lists what a visit could leave behind or change. Processes of the kernel and of this command are left out.
 */
const fingerprint = `
  find /etc /usr/local /home /root /tmp /var/tmp /opt -xdev ! -type d ! -path '/etc/lvm/*' -printf '%p %s %m %u %T@\\n' | sort
  find /home /root /tmp /var/tmp -type d | sort
  ps -e -o user=,comm= | grep -E '^tester|perl|lab meas|journalctl|drbdsetup| ip$|bash' | sort
  sysctl vm net.ipv4.conf.all 2>/dev/null | grep -v stat_refresh`;

const nameOf = (stack: string) => `real-${basename(stack)}`;

/** Also removes a cluster that has failed to start. */
export const removeCluster = (stack: string) => lab('down', nameOf(stack), '--purge');

/** @param stackName the name of a stack, or the folder of a twin */
export async function realCluster(stackName: string, given: Record<string, string | number> = {}) {
  const name = nameOf(stackName);
  const up = await lab('up', stackName, '--name', name, '--time', 'real', ...setOptions(given));
  expect(up.status, up.stderr).to.equal(0);
  const { env, stdin, stdout, stderr } = process;
  const signal = AbortSignal.timeout(600_000);
  const context = { cwd: workFolder, env, stdin, stdout, stderr, signal, exitWith: () => undefined };
  const spec = await specOf(await existingLab(context, { name, colour: false }), context);
  const { stack, settings } = builtStack(spec);
  const machines = await attach(spec, signal);
  const servers = serversOf(machines.topology).map((node) => node.name);
  const on = async (node: string, command: string) =>
    (await machines.machine(node).exec(command, { timeoutMs: 120_000 })).stdout;

  const key = join(workFolder, 'key');
  rmSync(key, { force: true });
  await execa('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', key]);
  const authorise = (user: string) =>
    `mkdir -p ~${user}/.ssh && echo '${readFileSync(`${key}.pub`, 'utf8').trim()}' >>~${user}/.ssh/authorized_keys`;
  for (const node of clients)
    await on(node, `useradd -m -u 4711 -p '*' -s /bin/sh tester && ${authorise('tester')}`);
  for (const node of servers) await on(node, `${authorise('root')} && sync`);
  const workload = mainWorkload(stack, settings);
  const folder = `${workload.directory}/drill`;
  if (workload.kind === 'nfs-append') await on('sv01', `install -d -o tester ${folder}`);

  const accessTo = async (node: string) => {
    if (machines.shellAccess === undefined) throw new Error('the provider has no SSH');
    return await machines.shellAccess(node);
  };
  const cable = await cableTo((await accessTo('sv02')).port);
  const hosts = await Promise.all(
    [...clients, ...servers].map(async (node) => {
      const { port, hostKey } = await accessTo(node);
      const user = clients.includes(node) ? 'tester' : 'root';
      const lines = [`Port ${node === 'sv02' ? cable.port : port}`, `User ${user}`, `HostKeyAlias ${node}`];
      return { known: `${node} ${hostKey.trim()}\n`, config: `Host ${node}\n${lines.join('\n')}\n` };
    }),
  );
  const knownHosts = join(workFolder, 'known_hosts');
  writeFileSync(knownHosts, hosts.map(({ known }) => known).join(''));
  const common = `Host *\nHostName 127.0.0.1\nIdentityFile ${key}\nIdentitiesOnly yes\nUserKnownHostsFile ${knownHosts}\n`;
  writeFileSync(sshConfig, hosts.map(({ config }) => config).join('') + common);

  return {
    following: servers.flatMap((server) => ['--server', server]),
    on,
    folder,
    cable,
    targets: clients.map((node) => `${node}:${folder}`),
    fingerprintOf: async (node: string) => {
      const ofShare = clients.includes(node) ? `ls -A ${folder}` : 'true';
      return (await on(node, `${fingerprint}; ${ofShare}`)).split('\n');
    },
    /** Runs some work, and returns a capture of the clients' network during it. */
    capture: async <T>(work: () => Promise<T>) => {
      const file = join(workFolder, `${name}-${Date.now()}.pcap`);
      const id = await machines.fabric?.startCapture(stack.service().network, file);
      const result = await work();
      if (id !== undefined) await machines.fabric?.stopCapture(id);
      return { ...result, file };
    },
    close: () => {
      cable.close();
      machines.close();
    },
  };
}

export type RealCluster = Awaited<ReturnType<typeof realCluster>>;

/** Runs `lab measure`, and does something when its progress first matches a pattern. */
export async function measure(args: string[], reactions: [RegExp, () => unknown][] = []) {
  const running = startLab([
    'measure',
    '--ssh-config',
    sshConfig,
    '--set',
    `probe.intervalMs=${intervalMs}`,
    ...args,
  ]);
  const waiting = new Set(reactions);
  let progress = '';
  running.stderr.on('data', (chunk: Buffer) => {
    progress += chunk.toString();
    for (const reaction of waiting)
      if (reaction[0].test(progress) && waiting.delete(reaction)) void reaction[1]();
  });
  const { exitCode: status, stdout: report } = await running;
  if (process.env['LAB_TEST_VERBOSE'] !== undefined) process.stdout.write(`${progress}\n${report}\n`);
  expect(status, progress + report).to.be.oneOf([0, 1, 2]);
  const file = join(workFolder, 'lab-results', 'latest', 'record.json');
  return { status, report, progress, record: JSON.parse(readFileSync(file, 'utf8')) as RunRecord };
}

/** The command with which an operator halts a server. Its ssh fails after half a minute of silence. */
export function halt(node: string): string[] {
  return ['--', 'ssh', '-F', sshConfig, '-o', 'ServerAliveInterval=10', node, 'halt', '-f', '-f'];
}

/** A busy host may delay the machines, which only these two checks judge. */
const judgesHost = ['measurement-sound', 'clients-followed'];

export function checksNotPassed({ checks }: RunRecord): string[] {
  return checks
    .filter(({ name, verdict }) => verdict !== 'pass' && !judgesHost.includes(name))
    .map(({ name }) => name);
}
