import { fenceDevice } from '../../machines/fabric/fencing.ts';
import type { FileStep, Plan, PlanSection, PlanStep, RunStep } from '../../stack/plans/plan.ts';
import type { FaultTargets } from '../../stack/fault-targets.ts';
import type { Stage } from './stages.ts';

const mountUnit = 'cluster-mount.service';
const mountScript = '/usr/local/sbin/cluster-mount';
const suspended = '/run/cluster-suspended';

/** Mounts, resource scripts and loop devices use these, and not every box has them. */
const basicPackages = ['dmsetup', 'net-tools', 'netbase', 'perl', 'psmisc'];

/**
 * Adds the steps that let a cluster boot without `lab`, and drops those that are only needed for
 * measurements.
 */
export function withLifeCycle(plan: Plan, targets: FaultTargets | undefined): Plan {
  if (targets === undefined) return plan;
  const servers = namesOf(plan, 'server');
  const tools: PlanStep = {
    kind: 'packages',
    title: 'Install tools',
    nodes: plan.nodes.map(({ name }) => name),
    packages: basicPackages,
  };
  const sections = [
    { title: 'Tools', steps: [tools, ...(targets.fences ? [awaitFencing(servers, targets)] : [])] },
    ...plan.sections.map((section) => ({
      ...section,
      steps: section.steps.filter((step) => step.forMeasuring !== true).flatMap(withClockAtBoot),
    })),
    ...mountAtBoot(namesOf(plan, 'client'), targets),
  ];
  return { ...plan, sections };
}

/**
 * Returns the shell functions that run on a provisioned cluster before a suspend, and after a resume or boot.
 */
export function hooksOf(plan: Plan, targets: FaultTargets | undefined): Stage[] {
  if (targets === undefined) return [];
  const { clusterService, clientReturns: remount } = targets;
  const servers = namesOf(plan, 'server');
  const units = clusterService.startsWith('pacemaker') ? `${clusterService} corosync` : clusterService;
  const leave = {
    ...run(servers, `touch ${suspended} && systemctl stop ${units}`),
    why: 'Machines are suspended one by one. Otherwise the other server would take over, and both would wake up active.',
  };
  const rejoin = run(servers, `if rm ${suspended} 2>/dev/null; then systemctl start ${clusterService}; fi`);
  const mounted: PlanStep = {
    kind: 'wait',
    title: 'Wait for the mount',
    nodes: namesOf(plan, 'client'),
    awaited: 'the mount',
    until: `! systemctl status ${mountUnit} | grep -A 20 'Active: activating'`,
    timeoutMs: 600_000,
  };
  return [
    { name: 'before_suspend', steps: [leave] },
    { name: 'after_resume', steps: [rejoin] },
    ...(remount === undefined ? [] : [{ name: 'after_boot', steps: [mounted] }]),
  ];
}

/**
 * Enables chrony at boot, since packed boxes do not. Otherwise a machine that joins later would find no time
 * server.
 */
function withClockAtBoot(step: PlanStep): PlanStep[] {
  const installsChrony = step.kind === 'packages' && step.packages.includes('chrony');
  return installsChrony
    ? [step, run(step.nodes, 'systemctl add-wants multi-user.target chrony.service')]
    : [step];
}

function mountAtBoot(clients: readonly string[], { clientReturns: remount }: FaultTargets): PlanSection[] {
  if (remount === undefined) return [];
  const commands = new Set(clients.map((client) => remount(client).command));
  const scripts = [...commands].map((command) => {
    const nodes = clients.filter((client) => remount(client).command === command);
    return { ...file(nodes, mountScript, ['#!/bin/sh -e', command]), mode: 0o755 };
  });
  const unit = file(clients, `/etc/systemd/system/${mountUnit}`, [
    ...['[Unit]', 'Description=Mount the storage as soon as the cluster serves it', 'After=network.target'],
    ...['[Service]', 'Type=oneshot', `ExecStart=${mountScript}`, 'Restart=on-failure', 'RestartSec=5'],
  ]);
  const enable = run(clients, `systemctl add-wants multi-user.target ${mountUnit}`);
  return [{ title: 'Mount at boot', steps: [...scripts, unit, enable] }];
}

function awaitFencing(servers: readonly string[], { clusterService }: FaultTargets): FileStep {
  const unit = clusterService.replace(/(?:\.service)?$/, '.service');
  return {
    ...file(servers, `/etc/systemd/system/${unit}.d/fencing.conf`, [
      '[Service]',
      `ExecStartPre=/bin/sh -c 'until [ -c ${fenceDevice} ]; do sleep 1; done'`,
      'TimeoutStartSec=600',
    ]),
    why: 'After a boot, fencing only works once fence.rb has connected from the host.',
  };
}

function namesOf({ nodes }: Plan, role: 'client' | 'server'): string[] {
  return nodes.filter((node) => node.role === role).map(({ name }) => name);
}

function file(nodes: readonly string[], path: string, lines: readonly string[]): FileStep {
  return { kind: 'file', title: `Write ${path}`, nodes, path, mode: 0o644, content: `${lines.join('\n')}\n` };
}

function run(nodes: readonly string[], command: string): RunStep {
  return { kind: 'run', title: command, nodes, commands: [command], timeoutMs: 300_000 };
}
