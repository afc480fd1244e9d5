import { expect } from 'chai';
import { resolveSettings } from '../../../lab/stack/settings.ts';
import type { Settings } from '../../../lab/stack.ts';
import { InfrastructureError } from '../../../lab/util/errors.ts';
import type { Reachable } from '../../../provisioners/model/cluster-model.ts';
import { pacemakerNfs } from '../../../provisioners/pacemaker-nfs.ts';
import { machines } from '../../../provisioners/pacemaker-nfs/layout.ts';
import { crmMonXml } from '../../fixtures/crm-mon.ts';
import { membersOf } from './members.ts';

const { health, active, budget } = membersOf(pacemakerNfs);

function settings(overrides: Record<string, string> = {}): Settings {
  return resolveSettings(pacemakerNfs, overrides);
}

const standby = `=== addresses
3: eth1    inet 192.168.33.22/24 brd 192.168.33.255 scope global eth1
=== mounts
/dev/vda / ext4 rw,noatime 0 0
=== threads
=== drbd
 0: cs:Connected ro:Secondary/Primary ds:UpToDate/UpToDate C r-----
    ns:0 nr:0 dw:0 dr:0 al:0 bm:0 lo:0 pe:0 ua:0 ap:0 ep:1 wo:f oos:0
=== etab
=== cluster
${crmMonXml}
=== links
Local node ID 2, transport knet
LINK ID 0 udp
\tstatus:
\t\tnodeid:          1:\tconnected
\t\tnodeid:          2:\tlocalhost
LINK ID 1 udp
\tstatus:
\t\tnodeid:          1:\tconnected
\t\tnodeid:          2:\tlocalhost
=== lease
=== grace
=== clients
`;
const holding = standby
  .replace('=== mounts', '3: eth1    inet 192.168.33.20/24 scope global secondary eth1\n=== mounts')
  .replace('=== threads', '/dev/drbd0 /data ext4 rw,relatime 0 0\n=== threads\n8')
  .replace('Secondary/Primary', 'Primary/Secondary')
  .replace('=== etab', '=== etab\n/data/export\t192.168.33.0/24(rw,sync,fsid=1)')
  .replace('=== lease', '=== lease\n90')
  .replace('=== grace', '=== grace\n90')
  .replace('=== clients', '=== clients\n/data/nfs/nfsdcld/main.sqlite');

function answering(answers: Readonly<Record<string, string>>): Reachable {
  return {
    topology: machines,
    machine: (node) => ({
      exec: () => {
        const stdout = answers[node];
        return stdout === undefined
          ? Promise.reject(new InfrastructureError(`${node} does not answer`))
          : Promise.resolve({ stdout, stderr: '', status: 0 });
      },
    }),
  };
}

const failed = async (answers: Readonly<Record<string, string>>): Promise<string[]> =>
  (await health(answering(answers), settings(), { thorough: false })).flatMap(({ ok, what }) =>
    ok ? [] : [what],
  );

describe('the state of pacemaker-nfs', () => {
  it('is healthy whichever server serves', async () => {
    expect(await failed({ nfs01: holding, nfs02: standby })).to.deep.equal([]);
    expect(await failed({ nfs01: standby, nfs02: holding })).to.deep.equal([]);
  });

  it('is not healthy where the next server could not give clients their locks again', async () => {
    const forgetful = holding.replace('/data/nfs/nfsdcld/main.sqlite', '');
    expect((await failed({ nfs01: forgetful, nfs02: standby })).join()).to.match(
      /^nfs01 lets NFSv4 clients reclaim/,
    );
  });

  it('is not healthy where nobody or everybody serves, or a server is silent', async () => {
    expect(await failed({ nfs01: standby, nfs02: standby })).to.have.length(1);
    expect(await failed({ nfs01: holding, nfs02: holding })).to.have.length(1);
    expect(await failed({ nfs01: holding })).to.deep.equal(['nfs02 responds']);
  });

  for (const [nfs02, problem] of [
    [
      standby.replace(/(LINK ID 1.*?)connected/s, '$1disconnected'),
      'Corosync on nfs02 has lost a connection: link 1',
    ],
    [
      standby.replace(/Local node[^=]*/, 'Could not initialize corosync configuration API\n'),
      'nfs02 could not check the links of Corosync',
    ],
  ] as const)
    it(`is not healthy if ${problem}`, async () => {
      const conditions = await health(answering({ nfs01: holding, nfs02 }), settings(), { thorough: false });
      expect(conditions.flatMap((each) => (each.ok ? [] : each.problem))).to.deep.equal([problem]);
    });

  const history = (threshold: string, count: string) =>
    `<node_history><node name="nfs02"><resource_history id="fs" orphan="false" migration-threshold="${threshold}" fail-count="${count}"/></node></node_history>`;
  const ban = (id: string) =>
    `<bans><ban id="${id}" resource="drbd-master" node="nfs02" weight="-1000000" promoted-only="true"/></bans>`;
  for (const [what, xml, isBanned, agent = '$&'] of [
    ['a failed start', history('1000000', '1000000'), true],
    ['an infinite fail count', history('3', 'INFINITY'), true],
    ['too many failures', history('3', '3'), true],
    ['fewer failures', history('3', '2'), false],
    ['failures without a threshold', history('0', '9'), false],
    ['failures of a fence device', history('3', '3'), false, 'stonith:fence_lab'],
    ["a ban by DRBD's handler", ban('drbd-fence-by-handler-r0-rule-drbd-master'), true],
    ['a ban by a manual move', ban('cli-ban-drbd-master-on-nfs02'), true],
    ['a ban in the configuration', ban('only-votes'), false],
  ] as const)
    it(`reports ${isBanned ? 'a ban, except at the start,' : 'no ban'} if the standby has ${what}`, async () => {
      const changed = (text: string) =>
        text.replace('<failures>', `${xml}$&`).replace('ocf:heartbeat:Filesystem', agent);
      const answers = { nfs01: changed(holding), nfs02: changed(standby) };
      const conditions = await health(answering(answers), settings(), { thorough: false });
      // Bans for failures expire on this stack, and an operator's ban may be intended.
      expect(conditions.flatMap(({ what, ok, problem }) => (problem ? [what, ok] : []))).to.deep.equal(
        isBanned ? ['nfs02 has no lasting ban', !xml.includes('drbd-fence')] : [],
      );
      const atStart = await health(answering(answers), settings(), { thorough: false, isStarting: true });
      expect(atStart.filter(({ ok }) => !ok)).to.deep.equal([]);
    });

  it('names the servers that serve', async () => {
    expect(await active(answering({ nfs01: standby, nfs02: holding }))).to.deep.equal(['nfs02']);
    const refusing = holding.replace('/data/export\t', '/other\t');
    expect(await active(answering({ nfs01: refusing, nfs02: standby }))).to.deep.equal([]);
  });
});

describe('the budget of pacemaker-nfs', () => {
  const lost = { cause: 'node-lost', from: 'nfs01', to: 'nfs02', emulated: true } as const;
  const seconds = (overrides: Record<string, string>): number => budget(lost, settings(overrides)).seconds;

  it('has the delay of fencing, where there is any', () => {
    const named = (overrides: Record<string, string>): string[] =>
      budget(lost, settings(overrides)).terms.map(({ name }) => name);
    expect(named({})).to.include.members(['fencing delay', 'fence']);
    expect(named({ 'fencing.delay': '0' })).not.to.include('fencing delay');
    expect(named({ fencing: 'none', 'drbd.fencing': 'dont-care' })).not.to.include.members([
      'fencing delay',
      'fence',
    ]);
    expect(seconds({ 'fencing.delay': '13' })).to.be.at.least(seconds({ 'fencing.delay': '3' }));
  });
});
