import { expect } from 'chai';
import { audit } from '../../../../lab/own-cluster/audit/audit.ts';
import type { Settings } from '../../../../lab/stack.ts';
import { edited, filesOf, type Files } from '../../../own-clusters/files.ts';
import { storedTools } from '../../audit/stored-tools.ts';
import { plannedTwin } from './planned-twin.ts';

const pacemaker = filesOf('lost-locks');
const heartbeat = filesOf('heartbeat-mariadb');
const withAgent = (agent: string): Files =>
  edited(pacemaker, 'crm.txt', 'fence_ipmilan params', agent.includes(' ') ? agent : `${agent} params`);
const crash = { cause: 'node-lost', to: 'other', emulated: true } as const;

describe('fencing in a twin', function () {
  const tools = storedTools(this, 'twin-fencing');
  const twin = (files: Files, set?: Settings) => plannedTwin(tools, files, set);

  const behaviours = {
    fence_idrac: 'offThenOn=1',
    'fence_ipmilan params method=cycle': '',
    fence_ilo_ssh: 'offThenOn=1',
    ssh: 'logsIn=1',
    'external/ssh params livedangerously=yes': 'logsIn=1 pretends=1',
    null: 'pretends=1',
    meatware: 'fails=1',
    'fence_dummy params mode=fail': 'fails=1',
  };
  for (const [agent, behaviour] of Object.entries(behaviours))
    it(`is no better than ${agent}`, async () => {
      const [common, first] = (await twin(withAgent(agent))).file('nfs2', '/etc/lab-fence').split('\n');
      expect([common, first]).to.deep.equal(['* actSeconds=3', `power-nfs1 ${behaviour}`.trim()]);
    });

  it("is no better than the plugin in each server's line of ha.cf", async () => {
    const { file } = await twin(edited(heartbeat, 'ha.cf', 'left external/ipmi', 'left ssh'));
    expect(file('left', '/etc/lab-fence')).to.equal('* actSeconds=3\n* logsIn=1\n');
    expect(file('right', '/etc/lab-fence')).to.equal('* actSeconds=3\n*\n');
  });

  it('does not count on a login to a dead server', async () => {
    const { stack, settings } = await twin(withAgent('ssh'));
    const levelsOf = (victim: string) => stack.faultTargets(settings).fenceLevels?.(victim);
    expect([levelsOf('nfs1'), levelsOf('nfs2')]).to.deep.equal([
      [],
      [{ devices: ['power-nfs2'], waitMs: 3000 }],
    ]);
  });

  for (const [manager, files, from] of [
    ['Pacemaker', pacemaker, 'nfs1'],
    ['heartbeat', heartbeat, 'left'],
  ] as const) {
    it(`adds the time of the device to the timers of ${manager}`, async () => {
      const { stack, settings } = await twin(files);
      const { timers } = stack.timing({ ...crash, from }, settings);
      expect(timers.find((each) => each.from.startsWith('fence.actSeconds'))).to.include({ leastSeconds: 3 });
    });

    it(`boots slowly with ${manager}, and waits that much longer`, async () => {
      const [slow, fast] = [
        await twin(files, { 'fence.bootSeconds': 90 }),
        await twin(files, { 'fence.bootSeconds': 0 }),
      ];
      expect(slow.file(from, 'lab-slow-boot.service')).to.include('sleep 90\n');
      expect(fast.file(from, 'lab-slow-boot.service')).to.equal('');
      const waitMs = ({ stack, settings }: typeof slow) => stack.timeouts(settings).redundancyMs;
      expect(waitMs(slow) - waitMs(fast)).to.equal(90_000);
    });
  }

  it('boots for a minute, or until SBD and the takeover are over', async () => {
    const slowSbd = edited(filesOf('sbd'), 'sbd.txt', /(?<=msgwait\D+)10/, '120');
    const bootSecondsOf = async (files: Files) => (await twin(files)).settings['fence.bootSeconds'];
    expect([await bootSecondsOf(pacemaker), await bootSecondsOf(slowSbd)]).to.deep.equal([60, 167]);
  });

  it('boots at once if the cluster does not fence', async () => {
    const { file } = await twin(pacemaker, { 'property.stonith-enabled': 'false' });
    expect(file('nfs1', 'lab-slow-boot.service')).to.equal('');
  });

  it('is expected to race with heartbeat, unless only one server can fence', async () => {
    const races = async (files: Files) =>
      audit((await twin(files)).cluster).some(({ id }) => id === 'fence-race');
    const oneSided = edited(heartbeat, 'ha.cf', 'left external/ipmi', 'left ssh');
    expect([await races(heartbeat), await races(oneSided)]).to.deep.equal([true, false]);
  });

  const races: [string, Files, string][] = [
    [
      'a preferred server',
      edited(pacemaker, 'crm.txt', / pcmk_delay_base=\S+([^]*)/, '$1location home nfs 50: nfs2\n'),
      'power-nfs2.pcmk_delay_base=9s',
    ],
    [
      'two devices',
      edited(pacemaker, 'crm.txt', / pcmk_delay_base=\S+/, ''),
      'power-nfs1.pcmk_delay_base=9s',
    ],
    ['a short delay', edited(pacemaker, 'crm.txt', /base=\S+/, 'base=1s'), 'power-nfs1.pcmk_delay_base=9s'],
    [
      'one device',
      edited(filesOf('sbd'), 'crm.txt', /^property.*/m, ''),
      'poison-pill.pcmk_delay_base=app1:9s',
    ],
  ];
  for (const [what, files, advice] of races)
    it(`is advised a delay above the time of the device for ${what}`, async () => {
      const race = audit((await twin(files)).cluster).find(({ id }) => id === 'fence-race');
      expect(race?.set).to.deep.equal([advice]);
    });
});
