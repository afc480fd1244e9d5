import { expect } from 'chai';
import type { Rule } from '../../../../lab/explain/rules.ts';
import {
  changedExport,
  changedRoute,
  firewallRule,
  staticArpEntry,
  stoppedProcess,
  unwritableFileSystem,
} from '../../../../lab/explain/rules/inspected.ts';
import { event } from '../../../fakes/cluster-events.ts';
import {
  afterMove,
  clientAddress,
  command,
  dataMount,
  frame,
  inspectedStall,
  macOf,
  rootMount,
  serviceAddress,
  shareExport,
  type Changes,
  type InspectedRun,
} from '../../../fixtures/inspected-run.ts';

type Case = [title: string, changes: Changes, run?: Partial<InspectedRun>];

function claimsOf(rule: Rule, changes: Changes, run: Partial<InspectedRun> = {}) {
  return rule(inspectedStall({ outages: [afterMove(changes)], ...run }));
}

/** @param caught the cases by the cause that the rule must name */
function cases(rule: Rule, caught: Record<string, Case>, nearMisses: readonly Case[]): void {
  for (const [because, [title, changes, run]] of Object.entries(caught))
    it(`names ${title}`, () => {
      expect(claimsOf(rule, changes, run)).to.deep.equal([
        { fromMs: 12_000, toMs: 60_000, strength: 'differs', because, server: 'nfs02' },
      ]);
    });
  for (const [title, changes, run] of nearMisses)
    it(`is silent about ${title}`, () => {
      expect(claimsOf(rule, changes, run)).to.deep.equal([]);
    });
}

const answered = { events: [frame(20, 'nfs02', 'first-reply')] };
const drop = 'input: tcp dport 2049 drop';
const firewall = (...rules: string[]): Changes => ({ nfs02: { firewall: rules } });

describe('the rule firewall-rule', () => {
  const blamed = (machine: string, rule: string): string =>
    `a new firewall rule on ${machine} blocks the traffic of sv01 (${rule})`;
  const [reject, fromService] = [
    'input: tcp dport 2049 reject with tcp reset',
    `input: ip saddr ${serviceAddress} drop`,
  ];
  const established = 'input: ct state established,related accept';
  cases(
    firewallRule,
    {
      [blamed('nfs02', drop)]: ['a rule that drops the port', firewall('input: tcp dport 22 accept', drop)],
      [blamed('nfs02', reject)]: [
        'a rule that rejects the port',
        firewall(reject),
        { error: 'ECONNREFUSED' },
      ],
      [blamed('sv01', fromService)]: [
        'a rule on the client that drops the replies',
        { sv01: { firewall: [fromService] } },
        { events: [frame(20, 'nfs02', 'connection-accepted')] },
      ],
      [blamed('nfs02', 'input: policy drop')]: [
        'a policy that keeps new connections out',
        firewall('input: policy drop', 'input: iif "lo" accept', established),
        { events: [frame(20, 'sv01', 'connection-attempt')] },
      ],
    },
    [
      ['a rule for another port', firewall('input: tcp dport 2048 drop')],
      ['a rule for another protocol', firewall('input: udp dport 2049 drop')],
      ['a rule for another client', firewall('input: ip saddr 192.168.33.12 drop')],
      ["a rule for the server's own address", firewall('input: ip daddr 192.168.33.22 drop')],
      ['a rule for IPv6', firewall(`ip6 ${drop}`)],
      ['a rule on the other server', { nfs01: { firewall: [drop] } }],
      ['a rule after one that accepts the client', firewall(`input: ip saddr ${clientAddress} accept`, drop)],
      ['a rule that an existing connection does not reach', firewall(established, drop)],
      ['a rule that the healthy cluster had too', firewall(drop), { healthy: firewall(drop) }],
      ['a rule that is gone', {}, { healthy: firewall(drop) }],
      [
        'a rule if the healthy server gave no answer',
        firewall(drop),
        { healthy: { nfs02: { firewall: undefined } } },
      ],
      ['a rule although the server replies', firewall(drop), answered],
      ['a rule that drops, if connections are refused', firewall(drop), { error: 'ECONNREFUSED' }],
      ['a rule if writes fail with an error of the server', firewall(drop), { error: 'ESTALE' }],
      ['a rule while no server has the service', firewall(drop), { moves: false }],
      [
        'a rule while a resource is starting',
        firewall(drop),
        { events: [event(13, 'nfs02', 'resource-starting', 'nfs')] },
      ],
      ['a rule that was seen after the stall', {}, { outages: [afterMove(firewall(drop), 61)] }],
    ],
  );

  it('claims only the time between the commands before and after the inspection', () => {
    const run = {
      events: [command(20), command(40)],
      outages: [afterMove(firewall(drop)), afterMove({}, 55)],
    };
    expect(claimsOf(firewallRule, {}, run).map(({ fromMs, toMs }) => [fromMs, toMs])).to.deep.equal([
      [20_000, 40_000],
    ]);
  });
});

describe('the rule changed-route', () => {
  const noRoute = {
    nfs02: {
      path: [`${clientAddress} has no route`],
      route: ['blackhole 192.168.33.8/29', '10.9.0.0/16 dev eth1'],
    },
  };
  const detour = { sv01: { path: [`${serviceAddress} via 192.168.33.1 dev eth0`] } };
  const earlyReply = frame(13, 'nfs02', 'first-reply');
  cases(
    changedRoute,
    {
      'nfs02 has no route to sv01 (blackhole 192.168.33.8/29)': [
        'the route that swallows the replies',
        noRoute,
      ],
      'sv01 has a new route to the service': [
        'a detour on which the client has to repeat itself',
        detour,
        { events: [earlyReply, frame(15, 'sv01', 'retransmission')] },
      ],
    },
    [
      ['a route that changes no path', { nfs02: { route: ['blackhole 10.9.0.0/16'] } }],
      ['the path to another client', { nfs02: { path: ['192.168.33.12 has no route'] } }],
      [
        'a path that only leads through the client',
        { nfs02: { path: [`192.168.33.12 via ${clientAddress} dev eth0`] } },
      ],
      ['a path on the other server', { nfs01: noRoute.nfs02 }],
      ['a path that got no answer', { nfs02: { ...noRoute.nfs02, path: undefined } }],
      ['a detour on which the server replies', detour, answered],
      ['a detour while the client waits on a working connection', detour, { events: [earlyReply] }],
      ['a detour on which errors arrive', detour, { error: 'ESTALE' }],
    ],
  );
});

describe('the rule static-arp-entry', () => {
  const entry = (address: string, host: number, device = 'eth0') => ({
    neighbour: [`${address} dev ${device} lladdr ${macOf(host)} PERMANENT`],
  });
  const toOldServer = entry(serviceAddress, 21);
  const blamed = (machine: string, address: string, peer: string): string =>
    `${machine} has a permanent ARP entry for ${address}, whose MAC address is not that of ${peer}`;
  cases(
    staticArpEntry,
    {
      [blamed('sv01', serviceAddress, 'nfs02')]: [
        'an entry that was right until the service moved',
        { sv01: toOldServer },
        { healthy: { sv01: toOldServer } },
      ],
      [blamed('nfs02', clientAddress, 'sv01')]: [
        'a wrong entry for the client',
        { nfs02: entry(clientAddress, 99) },
      ],
    },
    [
      ['an entry that is right', { sv01: entry(serviceAddress, 22) }],
      ['an entry for another address', { sv01: entry(`${serviceAddress}0`, 21) }],
      ['an entry on another interface', { sv01: entry(serviceAddress, 21, 'eth01') }],
      [
        'an entry for an address behind a router',
        { sv01: { ...toOldServer, path: [`${serviceAddress} via 10.0.0.1 dev eth0`] } },
      ],
      ['an entry on the other server', { nfs01: entry(clientAddress, 99) }],
      [
        'an entry for the address of a virtual machine',
        { sv01: toOldServer, nfs02: { address: ['192.168.33.22/24 on eth0'] } },
      ],
      ["an entry if the server's links got no answer", { sv01: toOldServer, nfs02: { link: undefined } }],
      ['an entry although the server replies', { sv01: toOldServer }, answered],
    ],
  );
});

describe('the rule changed-export', () => {
  const exported = (...lines: string[]): Changes => ({ nfs02: { export: lines } });
  const edited = (from: string, to: string): Changes => exported(shareExport.replace(from, to));
  const besides = (line: string, error: string) => ({
    error,
    healthy: { nfs01: { export: [line, shareExport] } },
  });
  const [root, backup] = ['/srv 192.168.33.0/24(ro,fsid=0)', '/srv/backup 192.168.33.0/24(rw)'];
  const stale = { error: 'ESTALE' };
  const gone = 'nfs02 no longer has the export /srv/share 192.168.33.0/24, and answers with';
  cases(
    changedExport,
    {
      [`${gone} ESTALE`]: [
        'a missing export below the root of NFSv4',
        exported(root),
        besides(root, 'ESTALE'),
      ],
      [`${gone} EACCES`]: [
        'an export that now is for another network',
        edited('.33.0', '.34.0'),
        { error: 'EACCES' },
      ],
      'nfs02 exports /srv/share with fsid=2 instead of fsid=1, and answers with ESTALE': [
        'another fsid',
        edited('fsid=1', 'fsid=2'),
        stale,
      ],
      'nfs02 exports /srv/share with ro instead of rw, and answers with EROFS': [
        'a read-only export',
        edited('rw', 'ro'),
        { error: 'EROFS' },
      ],
      'nfs02 exports /srv/share with root_squash instead of no_root_squash, and answers with EACCES': [
        'an export that squashes root',
        edited('no_root', 'root'),
        { error: 'EACCES' },
      ],
    },
    [
      ['an export that has only moved', {}, stale],
      ['a missing export without errors', exported()],
      ['an option that cannot cause the error', edited('sync', 'async'), stale],
      ['a read-only export if handles are stale', edited('rw', 'ro'), stale],
      ['a missing export for another network', {}, besides('/srv/other 10.0.0.0/8(rw)', 'EACCES')],
      ['one of two exports, which the client may not use', {}, besides(backup, 'EACCES')],
      ['an export that now is for a netgroup', edited('192.168.33.0/24', '@clients'), stale],
      ['an export whose file system is missing', { nfs02: { export: [], mount: [rootMount] } }, stale],
      ['exports that got no answer', { nfs02: { export: undefined } }, stale],
      ['a missing export if the mounts got no answer', { nfs02: { export: [], mount: undefined } }, stale],
      [
        'a missing export if the healthy mounts got no answer',
        { nfs02: { export: [], mount: [rootMount] } },
        { ...stale, healthy: { nfs01: { mount: undefined } } },
      ],
    ],
  );
});

describe('the rule unwritable-file-system', () => {
  const readOnly = { nfs02: { mount: [rootMount, dataMount.replace('rw', 'ro')] } };
  const logs = '/dev/vdc /var/log ext4 rw';
  const withLogs = { nfs01: { mount: [rootMount, dataMount, logs] }, nfs02: { mount: [rootMount, logs] } };
  cases(
    unwritableFileSystem,
    {
      '/srv on nfs02 is full, and writes fail with ENOSPC': [
        'a full file system',
        { nfs02: { full: ['/srv'] } },
        { error: 'ENOSPC' },
      ],
      'nfs02 has mounted /srv read-only, and writes fail with EROFS': [
        'a read-only file system',
        readOnly,
        { error: 'EROFS' },
      ],
    },
    [
      ['a full root file system', { nfs02: { full: ['/'] } }, { error: 'ENOSPC' }],
      [
        'a full file system that every server has',
        { nfs02: { mount: [rootMount, dataMount, logs], full: ['/var/log'] } },
        { error: 'ENOSPC', healthy: withLogs },
      ],
      ['a full file system on the other server', { nfs01: { full: ['/srv'] } }, { error: 'ENOSPC' }],
      ['a full file system if handles are stale', { nfs02: { full: ['/srv'] } }, { error: 'ESTALE' }],
      ['a full file system if writes hang', { nfs02: { full: ['/srv'] } }],
      [
        'a read-only disk that someone has mounted',
        { nfs02: { mount: [rootMount, dataMount, '/dev/sr0 /mnt iso9660 ro,relatime'] } },
        { error: 'EROFS' },
      ],
      ['a read-only file system if writes time out', readOnly, { error: 'ETIMEDOUT' }],
      [
        'file systems that got no answer',
        { nfs02: { full: undefined, mount: undefined } },
        { error: 'ENOSPC' },
      ],
    ],
  );
});

describe('the rule stopped-process', () => {
  const process = ['ganesha.nfsd is stopped'];
  cases(
    stoppedProcess,
    {
      'ganesha.nfsd on nfs02 has been stopped by a signal, but keeps its port open': [
        'the program of the service',
        { nfs02: { process } },
        { events: [frame(20, 'nfs02', 'connection-accepted')] },
      ],
    },
    [
      ['another program', { nfs02: { process: ['sshd is stopped'] } }],
      ['a program that is blocked', { nfs02: { process: ['ganesha.nfsd is blocked in io_schedule'] } }],
      ['a program on the other server', { nfs01: { process } }],
      [
        'a program that listens on another address',
        { nfs02: { process, listening: ['127.0.0.1:2049 ganesha.nfsd'] } },
      ],
      ['one of several workers, while the others reply', { nfs02: { process } }, answered],
      ['a program if the ports got no answer', { nfs02: { process, listening: undefined } }],
    ],
  );
});
