import { expect } from 'chai';
import { execaSync } from 'execa';
import { Topology } from '../../../../lab/machines/topology.ts';
import { problemsOf } from '../../../../lab/results/cluster/health.ts';
import { resolveSettings } from '../../../../lab/stack/settings.ts';
import { heartbeatSarge } from '../../../../provisioners/heartbeat-sarge.ts';
import { layout } from '../../../../provisioners/heartbeat-sarge/layout.ts';
import type { ClusterModel, Reachable } from '../../../../provisioners/model/cluster-model.ts';
import { targetsOf } from '../../../../provisioners/model/fault-targets.ts';
import { printEncoded } from '../../../../provisioners/model/replicas.ts';
import { readBack } from '../../../../provisioners/model/read-back.ts';
import { healthOf, activeServers, redundant } from '../../../../provisioners/model/server-state.ts';
import { addressPart } from '../../../../provisioners/model/parts.ts';
import { nic, node, volumeOf } from '../../../../provisioners/parts/cluster/machines.ts';
import { heartbeat } from '../../../../provisioners/parts/heartbeat/manager.ts';
import { nfsService } from '../../../../provisioners/parts/nfs/service.ts';

const settings = resolveSettings(heartbeatSarge, {});
const roles = { a: 'server', b: 'server', c: 'server', arbiter: 'helper', sv01: 'client' } as const;
const topology = Topology.parse({
  domain: 'example.org',
  networks: [{ name: 'cluster', purpose: 'everything', cidr: '10.0.0.0/24' }],
  nodes: Object.entries(roles).map(([name, role], n) =>
    node(name, role, [nic('eth1', 'cluster', `10.0.0.${n + 1}/24`)]),
  ),
  serviceAddresses: [],
});
const service = (title: string, minor: number, servers: string[]) => ({
  ...nfsService(layout, { version: '3', options: 'hard', intervalMs: 100, attach: () => '' }),
  title,
  servers,
  preferred: 'b',
  minors: [minor],
  parts: [addressPart(`10.0.0.10${minor}`)],
  starts: () => [],
});
const volume = (minor: number, servers: string[]) => ({
  ...volumeOf(layout, 'cluster', settings),
  minor,
  servers,
});
const model: ClusterModel = {
  manager: heartbeat(settings, { networks: ['cluster'], links: [], log: '/log' }),
  volumes: [volume(0, ['a', 'b']), volume(1, ['b', 'c'])],
  services: [service('home', 0, ['a', 'b']), service('mail', 1, ['b', 'c'])],
};

/** @param servers the role of each volume on each server; a primary also has the address of its service */
function labOf(servers: Record<string, Record<number, string>>): Reachable {
  const exec = (name: string) => () => {
    const volumes = Object.entries(servers[name] ?? expect.fail(`${name} was asked`));
    const addresses = volumes.map(([minor, role]) => (role === 'Primary' ? `inet 10.0.0.10${minor}/24` : ''));
    const drbd = volumes.map(
      ([minor, role]) => ` ${minor}: cs:Connected ro:${role}/Secondary ds:UpToDate/UpToDate C\n`,
    );
    return Promise.resolve({
      stdout: `=== peer\nactive\n=== addresses\n${addresses.join('\n')}\n=== drbd\n${drbd.join('')}`,
      stderr: '',
      status: 0,
    });
  };
  return { topology, machine: (name) => ({ exec: exec(name) }) };
}

describe('a cluster with three servers, two services and a helper', () => {
  const well = { a: { 0: 'Primary' }, b: { 0: 'Secondary', 1: 'Secondary' }, c: { 1: 'Primary' } };
  const problems = async (servers: Parameters<typeof labOf>[0]) =>
    problemsOf(await healthOf(model, labOf(servers), { thorough: false }));

  it('is healthy with each service on a server of its own', async () => {
    expect(await problems(well)).to.deep.equal([]);
    expect(await Promise.all(model.services.map((each) => activeServers(labOf(well), each)))).to.deep.equal([
      ['a'],
      ['c'],
    ]);
  });

  it('names the service that is missing, or runs twice', async () => {
    expect(await problems({ ...well, c: { 1: 'Secondary' } })).to.deep.equal([
      'b is not active for mail: lacks 10.0.0.101, DRBD Secondary',
    ]);
    expect(await problems({ ...well, b: { 0: 'Primary', 1: 'Secondary' } })).to.deep.equal([
      'b is not on standby for home: has 10.0.0.100, DRBD Primary',
    ]);
  });

  it('says that only the place is wrong if a service must run on its preferred server', async () => {
    const services = [
      { ...model.services[0], mustRunOnPreferred: true },
      ...model.services.slice(1),
    ] as const;
    expect(problemsOf(await healthOf({ ...model, services }, labOf(well), { thorough: false }))).to.include(
      'a is active, although b is preferred',
    );
  });

  it('finds replicas that differ, although an earlier volume could not be compared', async () => {
    const {
      readRecordsOnServers: _stored,
      clients: { read: _read, ...clients },
      ...home
    } = model.services[0];
    const stdout = ' 1: cs:Connected ro:Primary/Secondary ds:UpToDate/UpToDate C\n    ns:0 oos:4\n';
    const lab: Reachable = {
      topology,
      machine: (name) => ({
        exec: async (command) =>
          command.includes('drbdadm verify')
            ? { stdout, stderr: '', status: 0 }
            : await labOf(well).machine(name).exec(command),
      }),
    };
    const { replicas } = await readBack(
      { ...model, services: [{ ...home, clients }] },
      lab,
      [],
      AbortSignal.timeout(10_000),
    );
    expect(replicas).to.include({ identical: false, found: '4 KiB out of sync' });
  });

  it('compares the replicas although one service has no disk', async () => {
    const {
      readRecordsOnServers: _stored,
      clients: { read: _read, ...clients },
      ...home
    } = model.services[0];
    const services = [
      { ...home, clients },
      { ...home, clients, minors: [] },
    ] as const;
    const checksum =
      'size 512\n7 512\n 0: cs:Connected ro:Primary/Secondary ds:UpToDate/UpToDate C\n    ns:0 oos:0\n';
    const lab: Reachable = {
      topology,
      machine: (name) => ({
        exec: async (command) =>
          command.includes('cksum')
            ? { stdout: checksum, stderr: '', status: 0 }
            : await labOf(well).machine(name).exec(command),
      }),
    };
    const { replicas } = await readBack(
      { ...model, volumes: model.volumes.slice(0, 1), services },
      lab,
      [],
      AbortSignal.timeout(10_000),
    );
    expect(replicas).to.include({ identical: true });
  });

  for (const [what, path, texts, error, firstPath = path] of [
    [
      'a file that appears on the second attempt as unread',
      '/dev/null',
      [],
      '/dev/null could be opened only at the second attempt',
      '/no/such/file',
    ],
    ['a missing file as empty', '/no/such/file', [''], undefined],
    ['a file that cannot be opened as unread', '/dev/null/file', [], 'Not a directory'],
    ['a file that fails while it is read as unread', '/', [], 'Is a directory'],
  ] as const)
    it(`counts ${what}`, async () => {
      const { readRecordsOnServers: _stored, ...home } = model.services[0];
      const services = [
        { ...home, clients: { ...home.clients, read: () => printEncoded([firstPath]) } },
      ] as const;
      const exec = (command: string) => {
        const { stdout, stderr } = execaSync('sh', ['-c', command], { env: { LC_ALL: 'C' } });
        return Promise.resolve({ stdout, stderr, status: 0 });
      };
      const lab: Reachable = {
        topology,
        machine: (name) => (name === 'sv01' ? { exec } : labOf(well).machine(name)),
      };
      const writer = { client: 'sv01', intervalMs: 100, samples: [], ledger: [], path };
      const found = await readBack(
        { ...model, volumes: [], services },
        lab,
        [writer],
        AbortSignal.timeout(10_000),
      );
      expect(found.texts.map(({ text }) => text)).to.deep.equal(texts);
      expect(found.unread?.[0]?.split(': ').at(-1)).to.equal(error);
    });

  it('ends the split brain of a second DRBD resource on the server where it is secondary', () => {
    const volumes = model.volumes.map((each) => ({ ...each, resource: `r${each.minor}` }));
    const calls = targetsOf({ ...model, volumes })
      .replication.discard('a', 'b')
      .filter(({ title }) => title.includes('r1'))
      .flatMap(({ node, command }) => {
        const drbdadm = `drbdadm() { case $1 in role) echo ${node === 'a' ? 'Primary' : 'Secondary'}/Unknown;; cstate) echo StandAlone;; connect) echo ${node} "$@";; esac; }`;
        return execaSync('sh', ['-c', `${drbdadm}; ${command}`], { lines: true }).stdout;
      });
    expect(calls).to.deep.equal(['b connect --discard-my-data r1', 'a connect r1', 'b connect r1']);
  });

  it('attaches the disk that has failed, not the first one', () => {
    const command = targetsOf(model).replication.reattach('b').command.replace('/proc/drbd', '-');
    const input = ' 0: cs:Connected ds:UpToDate/Diskless\n 1: cs:Connected ds:Diskless/UpToDate\n';
    expect(execaSync('sh', ['-c', `drbdadm() { echo "$@"; }; ${command}`], { input }).stdout).to.equal(
      'attach minor-1',
    );
  });

  it('expects a replica only where there is one', async () => {
    expect((await redundant(labOf(well), model)).ok).to.equal(true);
    expect((await redundant(labOf({ ...well, b: { 0: 'Secondary' } }), model)).ok).to.equal(false);
  });
});
