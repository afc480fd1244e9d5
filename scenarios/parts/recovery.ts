import type { Fault } from '../../lab/fault.ts';
import { hasModel, type BasicStage, type ServiceStays, type Stage } from '../../lab/scenario.ts';
import { networksFor } from './networks.ts';
import type { Steps } from './usual-checks.ts';
import { hasReplicas, type OperatorCommand } from '../../lab/stack/fault-targets.ts';
import { lacksDisk } from '../../lab/results/state/cluster-state.ts';

export function othersThan({ servers }: BasicStage, server: string): string[] {
  return servers.filter((each) => each !== server);
}

/** Waits until every client writes again and is back on schedule. */
export async function writersRecover(stage: BasicStage): Promise<void> {
  await stage.clientsWrite();
  await stage.caughtUp?.();
}

/** Breaks the active server, and measures the stall until the clients write again. */
export async function serverFails(
  stage: BasicStage,
  faults: Fault[],
  server: string,
  title: string,
): Promise<void> {
  await stage.window({ name: 'failover', title, from: server, cause: 'node-lost' }, async () => {
    for (const fault of faults) await stage.inject(fault, server);
    await stage.clientsWrite();
  });
}

/** Injects a cut, waits for twice the detection time, and then until the clients write again. */
export async function outlastDetection(stage: Stage, cut: Fault, server: string): Promise<void> {
  await stage.inject(cut, server);
  await stage.observe(2 * stage.detectionMs);
  await stage.clientsWrite();
}

/**
 * Runs an operator's command that moves the service to a server, and waits until the clients have followed.
 */
export async function moveService(stage: Stage, command: OperatorCommand, to: string): Promise<void> {
  await stage.runCommand(command);
  await stage.serviceOn(to);
  await writersRecover(stage);
}

/**
 * Heals the server that was active, and measures the stall that its return causes, including the failback if
 * there is one.
 */
export async function serverReturns(
  stage: BasicStage,
  fault: Fault,
  server: string,
  title: string,
): Promise<void> {
  const peer = stage.peerOf(server);
  const { failsBack = false } = stage;
  const [name, cause] = failsBack ? (['failback', 'planned'] as const) : (['rejoin', 'none'] as const);
  await stage.window({ name, title, from: peer, cause }, async () => {
    await stage.heal(fault, server);
    await stage.redundant();
    await stage.serviceOn?.(failsBack ? server : peer);
    await writersRecover(stage);
  });
}

/**
 * Heals a server that may still believe it is active, and measures the stall until only one server is active.
 */
export async function serverResumes(
  stage: BasicStage,
  faults: Fault | Fault[],
  server: string,
  title: string,
): Promise<void> {
  const name = hasModel(stage) ? 'return' : 'rejoin';
  await stage.window({ name, title, from: stage.peerOf(server), cause: 'planned' }, async () => {
    for (const fault of [faults].flat()) await stage.heal(fault, server);
    if (hasModel(stage)) {
      await stage.observe(stage.detectionMs);
      await stage.settled();
    }
    await stage.redundant();
    await writersRecover(stage);
  });
}

/**
 * Heals a cut on the node `on`, and measures the stall until the cluster settles. `server` was active before
 * the cut.
 */
export async function networkReturns(stage: Stage, cut: Fault, server: string, on = server): Promise<void> {
  await stage.window(
    { name: 'return', title: 'the network works again', from: server, cause: 'none' },
    async () => {
      await stage.heal(cut, on);
      await stage.redundant();
      await stage.settled();
      await writersRecover(stage);
    },
  );
}

type WindowLabel = Pick<ServiceStays, 'name' | 'title'>;

/**
 * Returns how long writes can wait for a lost standby: until DRBD has dropped the connection and the standby
 * is fenced.
 */
function withoutStandbyMs(stage: Stage, standby: string): number {
  const { replication, fenceLevels } = stage.faultTargets();
  return Math.max(replication.silenceMs, stage.detectionMs) + (fenceLevels?.(standby)[0]?.waitMs ?? 0);
}

/** Returns true if DRBD may hold writes back until the cluster manager has dealt with a dead standby. */
function mayWaitForFencing(stage: Stage): boolean {
  const targets = stage.faultTargets();
  return (targets.replication.waitsForFencing ?? targets.fences) && hasReplicas(targets);
}

const lossEndsWith = (stage: Stage): 'replication-lost' | 'peer-dead' =>
  hasReplicas(stage.faultTargets()) ? 'replication-lost' : 'peer-dead';

/**
 * Returns the window options for losing the standby: no takeover, but writes block until the active server
 * gives up on it.
 */
export function standbyLossOutage(
  stage: Stage,
  standby: string,
): Pick<ServiceStays, 'cause' | 'outageMs' | 'outageEnds'> {
  return { cause: 'none', outageMs: withoutStandbyMs(stage, standby), outageEnds: lossEndsWith(stage) };
}

/**
 * Breaks the standby or its replication, and measures the stall until the active server gives up on the
 * standby.
 */
export async function loseReplica(
  stage: BasicStage,
  fault: Fault,
  standby: string,
  label: WindowLabel,
): Promise<void> {
  const outage = hasModel(stage) && outageWithoutReplica(stage, fault, standby);
  await stage.window({ ...label, from: stage.peerOf(standby), cause: 'none', ...outage }, async () => {
    await stage.inject(fault, standby);
    await writersRecover(stage);
  });
}

function outageWithoutReplica(
  stage: Stage,
  fault: Fault,
  standby: string,
): Pick<ServiceStays, 'outageMs' | 'outageEnds'> {
  const { replication } = stage.faultTargets();
  const waitsForFencing = fault.needs.includes('power') && mayWaitForFencing(stage);
  const outageMs = waitsForFencing ? withoutStandbyMs(stage, standby) : replication.silenceMs;
  return { outageMs, outageEnds: lossEndsWith(stage) };
}

/** Heals what `loseReplica` broke, and measures the stall until both replicas are up to date. */
export async function resyncReplica(
  stage: BasicStage,
  fault: Fault,
  standby: string,
  label: WindowLabel,
): Promise<void> {
  await stage.window({ ...label, from: stage.peerOf(standby), cause: 'none' }, async () => {
    await stage.heal(fault, standby);
    await stage.redundant();
    await writersRecover(stage);
  });
}

/**
 * Heals the disk of a server, and has DRBD use it again. A server that has booted meanwhile reattaches the
 * disk itself.
 */
export async function repairDisk(stage: Stage, fault: Fault, node: string): Promise<void> {
  const { replication, clearFailures } = stage.faultTargets();
  await stage.heal(fault, node);
  const server = stage.state().servers[node];
  // If there are no DRBD events, assume that the disk is detached.
  if (server === undefined || Object.keys(server.replicas).length === 0 || lacksDisk(server))
    await stage.runCommand(replication.reattach(node));
  if (server?.failed === true && clearFailures !== undefined) await stage.runCommand(clearFailures(node));
}

interface TemporaryFault {
  fault: Fault;
  /** How long the fault lasts, including the time needed to prove that it took effect. */
  forMs: number;
  window: Pick<ServiceStays, 'name' | 'title' | 'outageMs' | 'minOutageMs'>;
}

/**
 * Returns the `run` of a scenario that injects a fault on the active server for a while, and expects the
 * service to stay there.
 */
export function duringFault<OfStage extends BasicStage = Stage>(
  faultOf: (server: string, stage: OfStage) => TemporaryFault,
): Steps<OfStage> {
  return async (stage, server) => {
    const { fault, forMs, window } = faultOf(server, stage);
    // Without a model, the titles of the windows become that of the run.
    const title = hasModel(stage) ? window.title : `${window.title} for ${forMs / 1000} s`;
    await stage.prepare?.([{ fault, node: server }]);
    await stage.window({ ...window, title, from: server, cause: 'none' }, async () => {
      const { elapsedMs } = await stage.inject(fault, server);
      await stage.observe(Math.max(0, forMs - elapsedMs));
      await stage.heal(fault, server);
      await writersRecover(stage);
    });
    await stage.redundant();
    await stage.serviceOn?.(server);
  };
}

/**
 * Blocks writes to a standby that still answers heartbeats. Clients should wait no longer than for a dead
 * standby.
 */
export async function blockWritesToStandby(
  stage: Stage,
  server: string,
  fault: Fault,
  forMs: number,
  symptom: string,
): Promise<void> {
  const standby = stage.peerOf(server);
  const outage = standbyLossOutage(stage, standby);
  if (!mayWaitForFencing(stage)) outage.outageMs = stage.faultTargets().replication.silenceMs;
  await stage.window({ name: 'hang', title: `${standby} ${symptom}`, from: server, ...outage }, async () => {
    await stage.observe(Math.max(0, forMs - (await stage.inject(fault, standby)).elapsedMs));
    await stage.heal(fault, standby);
    await stage.redundant();
    await writersRecover(stage);
  });
  await stage.serviceOn(server);
}

/**
 * Breaks every NIC that connects the active server to its clients, and heals them once the other server has
 * taken over.
 */
export function cutOffFromClients(fault: (nic: string) => Fault, symptom: string): Steps<BasicStage> {
  return async (stage, victim) => {
    const nics = networksFor(stage, victim, 'service').flatMap((network) => stage.nicsOf(victim, network));
    const nicFaults = nics.map((nic) => fault(nic));
    await serverFails(stage, nicFaults, victim, `${victim} ${symptom}`);
    await serverResumes(stage, nicFaults.toReversed(), victim, `${victim} is back`);
  };
}
