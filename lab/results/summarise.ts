import { summedByName } from './phases.ts';
import { shortHash } from '../util/ids/short-hash.ts';
import { hostClassOf } from './host-class.ts';
import { overlapsOf, overlapToleranceMs } from './cluster/overlaps.ts';
import type { ClientResult, RunRecord } from './record.ts';
import type { PhaseSummary, RunSummary } from './run-summary.ts';
import { sumByName } from '../util/statistics.ts';
import { sum } from './figures.ts';
import { isOwnClient } from './clients/own-client.ts';
import { windowsOfAllServices } from './clients/service-windows.ts';

/** Messages are truncated to this length, because guest output can be arbitrarily long. */
const maxTextLength = 600;

/** @param night id of the night that the run belongs to; null for a manual run */
export function summaryOf(record: RunRecord, night: string | null): RunSummary {
  const windows = windowsOfAllServices(record);
  const faultDelay = record.blow;
  const writers = record.clients.filter(({ name }) => !isOwnClient(name));
  const band = record.windows[0]?.prediction?.band ?? null;
  return {
    id: record.id,
    night,
    stack: record.stack,
    edition: record.edition,
    scenario: record.scenario,
    settings: record.settings,
    provider: record.provider,
    hostClass: hostClassOf(record),
    verdict: record.verdict,
    broken: record.broken === null ? null : shortened(record.broken.split('\n')[0] ?? ''),
    failed: record.checks
      .filter(({ verdict }) => verdict !== 'pass')
      .map(({ name, verdict, message }) => ({ name, verdict, message: shortened(message) })),
    startedAt: record.startedAt,
    durationMs: record.durationMs,
    stallSeconds: record.stallSeconds,
    phases: phasesOf(record),
    windows: windows.slice(1).map((window) => ({
      name: window.name,
      stallSeconds: window.stallSeconds,
      phases: phasesOf(window),
    })),
    budgets: windows.map(({ budget }) => budget.seconds),
    errors: errorsOf(record.clients),
    lost: sumOfKnown(writers.map(({ lost }) => lost)),
    damaged: sumOfKnown(writers.map(({ damaged }) => damaged)),
    unseenLoss: (record.unseenLoss ?? 0) * record.clients.length,
    // `tenures` are the periods in which each node held the service.
    overlapMs: Math.max(0, ...overlapsOf(record.tenures).map(({ fromMs, toMs }) => toMs - fromMs)),
    unseenOverlapMs: record.tenures.some(({ uncertaintyMs }) => uncertaintyMs) ? 0 : overlapToleranceMs,
    lossExpected: record.checks.some(({ name }) => name === 'expected-loss-stated'),
    lock: record.locks?.outcome ?? null,
    predicted: band === null ? null : { fromSeconds: band.fromSeconds, toSeconds: band.toSeconds },
    seed: faultDelay?.seed ?? null,
    repeat: faultDelay?.run ?? null,
    versionsDigest: versionsDigest(versionsOfRun(record)),
  };
}

export function phasesOf({ phases }: Pick<RunRecord, 'phases'>): PhaseSummary[] {
  return summedByName(phases).map(({ name, seconds, governedBy }) => ({
    name,
    seconds,
    governedBy: governedBy ?? null,
  }));
}

/**
 * Keys in the result of `versionsOfRun`: the host's entry, which sits next to the nodes' entries, and two
 * keys within that entry.
 */
export const hostKey = 'the host';
export const observerKey = "lab's way of observing";
export const provisioningKey = 'cluster provisioned';

/**
 * Returns the software versions of all nodes. In virtual time, adds everything else that affects the figures:
 * QEMU, the build of the system image, and the provisioning time, because a reprovisioned cluster behaves
 * slightly differently.
 */
export function versionsOfRun(
  record: Pick<RunRecord, 'accelerator' | 'host' | 'lab' | 'versions'>,
): RunRecord['versions'] {
  const { accelerator, host, lab, versions } = record;
  if (accelerator !== 'virtual') return versions;
  return {
    ...versions,
    [hostKey]: {
      QEMU: host['qemu'] ?? 'unknown',
      'system image': `${host['image'] ?? 'unknown'}-${host['imageBuild'] ?? 'unknown'}`,
      ...(host['observer'] !== undefined && { [observerKey]: host['observer'] }),
      [provisioningKey]: lab?.createdAt ?? 'unknown',
    },
  };
}

/** Returns the first 16 hex digits of a SHA-256 hash over the sorted nodes, program names and versions. */
export function versionsDigest(versions: RunRecord['versions']): string {
  const lines = Object.entries(versions).flatMap(([node, programs]) =>
    Object.entries(programs).map(([program, version]) => JSON.stringify([node, program, version])),
  );
  return shortHash(lines.sort().join('\n'), 16);
}

function errorsOf(clients: readonly ClientResult[]): Record<string, number> {
  const sums = sumByName(clients.map(({ errors }) => errors));
  return Object.fromEntries(Object.entries(sums).sort(([a], [b]) => (a < b ? -1 : 1)));
}

/**
 * Adds up the known counts, so that one unknown count does not hide another client's loss. Returns null
 * instead of an uncertain 0.
 */
function sumOfKnown(counts: readonly (number | null)[]): number | null {
  const total = sum(counts.map((count) => count ?? 0));
  return total === 0 && (counts.length === 0 || counts.includes(null)) ? null : total;
}

function shortened(text: string): string {
  return text.length <= maxTextLength ? text : `${text.slice(0, maxTextLength - 1)}…`;
}
