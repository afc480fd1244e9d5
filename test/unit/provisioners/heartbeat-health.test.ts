import { expect } from 'chai';
import { stackNamed } from '../../../lab/cli/registry/stacks.ts';
import { resolveSettings } from '../../../lab/stack/settings.ts';
import { InfrastructureError } from '../../../lab/util/errors.ts';
import { fakeLab } from '../../fakes/lab.ts';

const target = [
  'Target 1: iqn.2001-04.com.example:storage.disk2.sys1.xyz',
  ...[0, 1, 2].flatMap((n) => [
    `        LUN: ${n + 1}`,
    '            Online: Yes',
    `            Backing store path: /data/iscsi/LUN${n}`,
  ]),
].join('\n');

/** What the commands of all stacks print on a server; each stack reads its own sections. */
function server(mountPoint: string, active: boolean): Record<string, string> {
  const address = (last: number) => `3: eth1    inet 192.168.33.${last}/24 scope global secondary`;
  return {
    peer: 'active',
    link0: 'up',
    addresses: active ? [20, 100].map(address).join('\n') : address(21),
    mounts: active ? `/dev/drbd0 ${mountPoint} ext4 rw,relatime 0 0` : '/dev/vda / ext4 rw 0 0',
    threads: active ? '8' : '0',
    apache: active ? 'running' : 'stopped',
    vm: active ? 'running' : 'stopped',
    route: active ? '192.168.33.20 dev vm0 scope link ' : '',
    resources: 'nfs01 iscsi-target',
    tgt: active ? 'active' : 'inactive',
    target: active ? target : '',
    drbd: ` 0: cs:Connected ro:${active ? 'Primary/Secondary' : 'Secondary/Primary'} ds:UpToDate/UpToDate C r-----\n    oos:0`,
  };
}

const mountPoints = {
  'heartbeat-sarge': '/data',
  'heartbeat-etch-apache': '/mnt/repl',
  'heartbeat-etch-iscsi': '/data',
  'heartbeat-lenny-vm': '/data',
};

for (const [name, mountPoint] of Object.entries(mountPoints))
  describe(`the servers of ${name}`, () => {
    const stack = stackNamed(name);
    const active = server(mountPoint, true);
    const standby = server(mountPoint, false);
    const topology = stack.topology();

    const labOf = (servers: Readonly<Record<string, Record<string, string>>>) => {
      const { lab } = fakeLab((node) => {
        const sections = servers[node];
        if (sections === undefined) throw new InfrastructureError(`${node} does not answer`);
        const text = Object.entries(sections).map(([section, content]) => `=== ${section}\n${content}`);
        return { stdout: `${text.join('\n')}\n` };
      });
      return { ...lab, topology };
    };
    /** Returns the failed checks of the three conditions of each server. */
    const failed = async (servers: Readonly<Record<string, Record<string, string>>>) => {
      const settings = resolveSettings(stack, { autoFailback: 'on' });
      const conditions = await stack.health(labOf(servers), settings, { thorough: false });
      return conditions
        .slice(0, Object.keys(servers).length === 2 ? 6 : 4)
        .flatMap(({ what, ok, found }) => (ok ? [] : [`${what.slice(0, 5)}: ${found}`]));
    };

    it('are healthy if the first one is active and the other one on standby', async () => {
      expect(await failed({ nfs01: active, nfs02: standby })).to.deep.equal([]);
    });

    const faults: [what: string, nfs01: object, nfs02: object, found: RegExp[]][] = [
      ['the peer is dead', { peer: 'dead' }, {}, [/^nfs01: nfs02 dead/]],
      ['a link is dead', {}, { link0: 'dead' }, [/^nfs02: .* dead$/]],
      ['both are active', {}, active, [/^nfs02: /]],
      ['both are on standby', standby, {}, [/^nfs01: /]],
      ['the other one is active', standby, active, [/^nfs01: /, /^nfs02: /]],
      ['the standby has the device mounted', {}, { mounts: active['mounts'] }, [/^nfs02: .*mounted/]],
      [
        'a replica is inconsistent',
        { drbd: active['drbd']?.replace('UpToDate/UpToDate', 'UpToDate/Inconsistent') },
        {},
        [/^nfs01: .*UpToDate\/Inconsistent/],
      ],
      ['I/O is suspended', { drbd: active['drbd']?.replace('C r-', 'C s-') }, {}, [/^nfs01: Connected/]],
      [
        'replication is interrupted',
        {},
        { drbd: standby['drbd']?.replace('Connected', 'WFConnection') },
        [/^nfs02: WFConnection/],
      ],
    ];
    for (const [what, first, second, found] of faults)
      it(`are not healthy if ${what}`, async () => {
        const seen = await failed({ nfs01: { ...active, ...first }, nfs02: { ...standby, ...second } });
        expect(seen).to.have.length(found.length);
        for (const [n, pattern] of found.entries()) expect(seen[n]).to.match(pattern);
      });

    it('are not healthy if the data is mounted read-only, or ext4 has counted errors', async () => {
      const problems = async (mounts: string, ext4 = '') => {
        const lab = labOf({ nfs01: { ...active, mounts, ext4 }, nfs02: standby });
        const health = await stack.health(lab, resolveSettings(stack, {}), { thorough: false });
        return health.flatMap(({ ok, what, problem }) =>
          !ok && what.includes('file systems') ? problem : [],
        );
      };
      const mount = (options: string) =>
        `/dev/sr0 /cdrom iso9660 ro 0 0\n/dev/drbd0 ${mountPoint} ext4 ${options} 0 0`;
      expect(await problems(mount('ro,relatime'))).to.deep.equal([`${mountPoint} is read-only on nfs01`]);
      expect(await problems(mount('rw'), '/sys/fs/ext4/drbd0/errors_count:1')).to.deep.equal([
        'the file system on drbd0 of nfs01 has errors',
      ]);
      expect(await problems(mount('rw,errors=remount-ro'))).to.deep.equal([]);
    });

    it('are not healthy if one does not respond', async () => {
      expect(await failed({ nfs01: active })).to.deep.equal(['nfs02: nfs02 does not answer']);
    });

    it('are active if they have the whole service', async () => {
      expect(await stack.active(labOf({ nfs01: active, nfs02: standby }))).to.deep.equal(['nfs01']);
      expect(await stack.active(labOf({ nfs01: active, nfs02: active }))).to.deep.equal(['nfs01', 'nfs02']);
      expect(await stack.active(labOf({ nfs02: active }))).to.deep.equal(['nfs02']);
      expect(await stack.active(labOf({ nfs02: { ...active, addresses: '', route: '' } }))).to.deep.equal([]);
    });
  });
