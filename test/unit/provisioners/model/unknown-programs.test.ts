import { expect } from 'chai';
import { scenarios } from '../../../../lab/cli/registry/scenarios.ts';
import type { Lab } from '../../../../lab/provider.ts';
import { problemsOf } from '../../../../lab/results/cluster/health.ts';
import { noTakeoverBudget } from '../../../../lab/run/analysis/no-takeover-budget.ts';
import { phase } from '../../../../lab/stack/phase-marker.ts';
import type { ClusterModel } from '../../../../provisioners/model/cluster-model.ts';
import { addressPart, portPart } from '../../../../provisioners/model/parts.ts';
import { stackOf } from '../../../../provisioners/model/stack-of.ts';
import { fourMachines } from '../../../../provisioners/parts/cluster/machines.ts';
import { standbyLossOutage } from '../../../../scenarios/parts/recovery.ts';
import { fakeStage } from '../../../fakes/stage.ts';
import { programNames } from '../../../fixtures/unknown-programs.ts';

const address = '192.168.0.174';
const run = (command: string) => (node: string) => ({ node, title: command, command });

/** A database that replicates itself, under a manager that lab does not know. */
const model: ClusterModel = {
  manager: {
    packages: ['patroni'],
    logs: [],
    parse: () => undefined,
    files: [],
    status: () => ({ commands: {}, read: () => [] }),
    networks: { heartbeat: ['cluster'] },
    targets: {
      clusterService: 'patroni',
      revive: run('systemctl start patroni'),
      daemons: [{ process: 'patroni', service: 'patroni' }],
      fences: false,
      bootAlone: { waitMs: 30_000, from: 'ttl=30' },
      moves: { standby: run('patronictl switchover'), takeover: run('patronictl switchover') },
    },
    detectionMs: 30_000,
    heartbeatIntervalMs: 10_000,
    failsBack: false,
    joinSeconds: 10,
    waits: {
      quietMs: 40_000,
      faultyMs: 0,
      startMs: 30_000,
      retryMs: { resource: [], fencing: [] },
      governedBy: {},
    },
    phases: () => [],
    delays: () => [{ name: 'ttl', seconds: 40, from: 'ttl=30 and loop_wait=10', phases: ['detect'] }],
  },
  volumes: [],
  services: [
    {
      title: 'PostgreSQL',
      addresses: [address],
      network: 'cluster',
      tcpPort: 5432,
      path: 'shop',
      preferred: 'nfs01',
      minors: [],
      mountPoint: '',
      parts: [addressPart(address), portPart(5432)],
      packages: [],
      daemons: [],
      starts: (on) => [phase('address', { on })],
      clients: {
        workload: {
          kind: 'connect',
          address,
          port: 5432,
          directory: '',
          http: false,
          intervalMs: 100,
          timeoutMs: 2000,
        },
        phases: () => [],
        terms: () => [],
        health: () => Promise.resolve([]),
      },
    },
  ],
};

const topology = fourMachines('everything');
const stack = stackOf({
  name: 'mine',
  title: 'Mine',
  settings: [],
  validate: () => [],
  topology: () => topology,
  plan: () => ({ title: 'My plan', introduction: [], sections: [] }),
  cluster: () => model,
});

function labWithAddressOn(...holders: string[]): Lab {
  const exec = (name: string) => () => {
    const addresses = holders.includes(name) ? `inet ${address}/24` : '';
    return Promise.resolve({
      stdout: `=== addresses\n${addresses}\n=== port5432\n0: 0A 0\n`,
      stderr: '',
      status: 0,
    });
  };
  return { topology, machine: (name: string) => ({ exec: exec(name) }) } as unknown as Lab;
}

describe('a stack with an unknown manager and replication', () => {
  const takeover = { cause: 'node-lost', from: 'nfs01', to: 'nfs02', emulated: false } as const;
  const healthWith = (...holders: string[]) =>
    stack.health(labWithAddressOn(...holders), {}, { thorough: false });

  it('knows where its service runs, and whether that is healthy', async () => {
    expect(await stack.active(labWithAddressOn('nfs02'))).to.deep.equal(['nfs02']);
    expect(problemsOf(await healthWith('nfs02'))).to.deep.equal([]);
    expect(problemsOf(await healthWith('nfs01', 'nfs02'))).to.deep.equal([
      `nfs02 is not on standby: has ${address}, port 5432 open`,
    ]);
  });

  it('has a budget, and claims nothing about replicas', async () => {
    expect(stack.budget(takeover, {}).seconds).to.equal(40);
    const { replicas } = await stack.readBack(labWithAddressOn('nfs01'), [], {}, AbortSignal.timeout(10_000));
    expect(replicas).to.equal(null);
  });

  it('names no program that it lacks', async () => {
    const { stage } = fakeStage({ faultTargets: () => stack.faultTargets({}) });
    const outage = standbyLossOutage(stage, 'nfs02');
    const said = [
      ...(await healthWith()).flatMap(({ what, found }) => [what, found]),
      (await stack.redundant(labWithAddressOn('nfs01'))).found,
      ...stack.budget(takeover, {}).terms.map(({ from }) => from),
      ...noTakeoverBudget(outage).terms.map(({ from }) => from),
      ...stack.monitors(labWithAddressOn(), {}).map(({ command }) => command),
      ...stack.logFiles,
    ];
    expect(said.filter((text) => programNames.test(text))).to.deep.equal([]);
  });

  it('runs the scenarios that need no knowledge of its programs, and skips the others', () => {
    const suited = scenarios
      .filter((scenario) => scenario.unsuited?.({ stack, settings: {} }) === undefined)
      .map(({ name }) => name);
    expect(suited).to.include.members([
      'hard-halt',
      'power-cut',
      'reboot',
      'standby-loss',
      'cluster-link-cut',
    ]);
    for (const name of ['maintenance', 'cut-while-booting', 'disk-error', 'split-brain', 'kill-heartbeat'])
      expect(suited).to.not.include(name);
  });
});
