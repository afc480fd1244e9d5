import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { crcOf, formatRecord, payloadOf } from '../../lab/run/writers/written-records.ts';
import { debian12 } from '../../lab/machines/platforms/debian-12.ts';
import type { WriterData, RunningWriter, StartWriter } from '../../lab/probe.ts';
import type { Progress } from '../../lab/util/progress.ts';
import type { Lab, Provider } from '../../lab/provider.ts';
import type { LabSpec } from '../../lab/run/cluster/spec.ts';
import type { ManagerFacts, MeasuredService, Stack, Waits } from '../../lab/stack.ts';
import { fakeTopology } from './lab.ts';
import { fakeTargets } from './stage.ts';

export const fakeService: MeasuredService = {
  title: 'NFS',
  address: '192.168.33.20',
  clients: [],
  workload: { kind: 'nfs-append', directory: '/mnt', intervalMs: 10 },
  budget: () => ({ seconds: 45, terms: [] }),
};

export const fakeManager: ManagerFacts = { detectionMs: 10_000, heartbeatIntervalMs: 2000, failsBack: true };

/** Timers that never expire, so that no wait gives up early. */
const fakeWaits: Waits = {
  quietMs: Infinity,
  faultyMs: Infinity,
  startMs: 0,
  retryMs: { resource: [], fencing: [] },
  governedBy: {},
};

/** A stack in memory whose cluster is always well; a test replaces the parts that it is about. */
export function fakeStack(changes: Partial<Stack> = {}): Stack {
  return {
    name: 'fake-stack',
    title: 'A stack in memory',
    settings: [],
    validate: () => [],
    topology: () => fakeTopology,
    platform: () => debian12,
    plan: (settings) => ({
      stack: 'fake-stack',
      edition: 'current',
      title: '',
      introduction: [],
      nodes: [],
      settings,
      sections: [],
      errata: [],
    }),
    secretNames: ['authkeys'],
    faultTargets: () => fakeTargets,
    service: () => ({ address: '192.168.33.20', network: 'lan', tcpPort: 2049, path: '/export' }),
    preferredActive: () => 'nfs01',
    health: () => Promise.resolve([{ what: 'all is well', ok: true, found: 'yes' }]),
    active: () => Promise.resolve(['nfs01']),
    redundant: () => Promise.resolve({ ok: true, found: 'UpToDate' }),
    monitors: () => [],
    services: () => [fakeService],
    manager: () => fakeManager,
    waits: () => fakeWaits,
    phases: () => [],
    budget: () => ({ seconds: 45, terms: [] }),
    timing: () => ({
      timers: [],
      clients: { mostSeconds: () => 10, grows: false, from: 'as before' },
      settings: ['deadtime'],
    }),
    timeouts: () => ({ takeoverMs: 500, redundancyMs: 500, failbackMs: 500 }),
    readBack: (_lab, writers) =>
      Promise.resolve({
        texts: writers.map(({ client, ledger }) => ({
          client,
          reader: 'replica nfs01',
          text: ledger.map(({ sequence }) => formatRecord(client, sequence)).join(''),
        })),
        replicas: { method: 'compared', identical: true, found: '0 KiB' },
      }),
    versionsCommand: 'versions',
    logFiles: ['/var/log/ha-log'],
    ...changes,
  };
}

/** Writers in memory: each acknowledges ten operations whenever it is looked at. */
export function fakeWriters(changes: Partial<RunningWriter> = {}): {
  startWriter: StartWriter;
  stopped: string[];
} {
  const stopped: string[] = [];
  return {
    stopped,
    startWriter: (_lab, client) => {
      let acknowledged = 0;
      const data: WriterData = {
        client,
        intervalMs: 10,
        samples: [],
        ledger: [{ sequence: 0, crc: crcOf(payloadOf(client, 0)) }],
        path: `/mnt/records-${client}`,
      };
      const writer: RunningWriter = {
        client,
        get acknowledged() {
          return (acknowledged += 10);
        },
        lastAcknowledgedMs: undefined,
        behindMs: 10,
        usualLatencyMs: undefined,
        firstDueMs: undefined,
        ended: false,
        away: false,
        leave: () => undefined,
        restart: () => Promise.resolve(),
        stop: () => {
          stopped.push(client);
          return Promise.resolve(data);
        },
      };
      return Promise.resolve(Object.defineProperties(writer, Object.getOwnPropertyDescriptors(changes)));
    },
  };
}

/** Progress that remembers what was told. */
export function heardProgress(): Progress & { steps: string[]; notes: string[] } {
  const steps: string[] = [];
  const notes: string[] = [];
  const progress: Progress & { steps: string[]; notes: string[] } = {
    steps,
    notes,
    step: (title, work) => {
      steps.push(title);
      return work(progress);
    },
    note: (text) => {
      notes.push(text);
    },
  };
  return progress;
}

export interface FakeSpec {
  spec: LabSpec;
  /** What the provider was asked, in order. */
  asked: string[];
  remove: () => void;
}

/** A spec whose provider hands out this lab, in a home folder of its own. */
export function fakeSpec(lab: Lab, stack: Stack = fakeStack(), changes: Partial<Provider> = {}): FakeSpec {
  const home = mkdtempSync(join(tmpdir(), 'lab-run-test-'));
  const asked: string[] = [];
  const provider: Provider = {
    name: 'qemu',
    capabilities: new Set(['power', 'pause', 'link', 'snapshot', 'network-rules', 'fabric']),
    resumesUp: false,
    up: () => Promise.resolve(lab),
    attach: () => Promise.resolve(undefined),
    restore: () => Promise.resolve(undefined),
    destroy: () => Promise.resolve(),
    ...changes,
  };
  const heard: Provider = {
    ...provider,
    up: (...args) => {
      asked.push('up');
      return provider.up(...args);
    },
    attach: (...args) => {
      asked.push('attach');
      return provider.attach(...args);
    },
    restore: (...args) => {
      asked.push('restore');
      return provider.restore(...args);
    },
    destroy: (name, options) => {
      asked.push(options.purge ? 'purge' : 'destroy');
      return provider.destroy(name, options);
    },
  };
  return {
    asked,
    spec: { home, name: 'one', stack, settings: { deadtime: 10 }, provider: heard },
    remove: () => {
      rmSync(home, { recursive: true });
    },
  };
}
