import { expect } from 'chai';
import { stacks } from '../../../lab/cli/registry/stacks.ts';
import { resolveSettings } from '../../../lab/stack/settings.ts';
import type { Stack } from '../../../lab/stack.ts';
import { heartbeatSarge } from '../../../provisioners/heartbeat-sarge.ts';
import { pacemakerCentos7 } from '../../../provisioners/pacemaker-centos7.ts';
import { groupOrder } from '../../../provisioners/pacemaker-centos7/resources.ts';
import { pacemakerNfs } from '../../../provisioners/pacemaker-nfs.ts';
import { planOf } from '../stack/plans/plan-of.ts';

const on = { recommended: 'on' };

function expectAdded(stack: Stack, texts: readonly string[]): void {
  const [article, advised] = [{}, on].map((given) =>
    JSON.stringify(planOf('current', given, stack).sections),
  );
  for (const text of texts)
    expect([article?.includes(text), advised?.includes(text)], text).to.deep.equal([false, true]);
}

describe('recommended=on', () => {
  for (const stack of stacks.filter(({ name }) => name.startsWith('heartbeat-')))
    it(`gives ${stack.name} a serial line, dopd and ipfail`, () => {
      expectAdded(stack, [
        'serial /dev/ttyS1',
        'heartbeat/ipfail',
        'heartbeat/dopd',
        'drbd-peer-outdater',
        'haclient 4750',
      ]);
      const settings = resolveSettings(stack, on);
      expect(stack.topology(settings).serialLines).to.have.length(1);
      expect(stack.faultTargets(settings).networks.serialLine).to.equal(true);
      expect(() => resolveSettings(stack, { 'heartbeat.dopd': 'on' })).to.throw('serial line');
    });

  it('does not switch a safeguard on again when its settings are resolved twice', () => {
    const settings = resolveSettings(pacemakerCentos7, { ...on, portblock: 'off' });
    expect(resolveSettings(pacemakerCentos7, settings)).to.include({ portblock: false });
  });

  it('gives pacemaker-centos7 fencing with a delay, portblock, nfsdcld and NFSv4.2', () => {
    expectAdded(pacemakerCentos7, [
      'priority-fencing-delay',
      'resource-and-stonith',
      'boot-delay.conf',
      'StopWhenUnneeded=yes',
      'tickle_dir',
      'portblock to list',
      '[nfsdcld]',
      'nfsvip:/ /mnt -o hard,vers=4.2',
    ]);
    expect(groupOrder(resolveSettings(pacemakerCentos7, on)).join(' ')).to.equal(
      'block fs vip nfsserver exportfs unblock',
    );
  });
});

describe('the safeguards of pacemaker-centos7', () => {
  for (const [given, message] of [
    [{ 'fencing.delay': '3' }, 'needs fencing=host'],
    [{ nfsdcld: 'on' }, 'needs nfs.version=4.1 or 4.2'],
    [{ 'nfs.version': '4.2', nfsserver: 'cloned' }, 'needs nfsserver=agent'],
  ] as const)
    it(`refuse ${JSON.stringify(given)}`, () => {
      expect(() => resolveSettings(pacemakerCentos7, given)).to.throw(message);
    });

  it('are not recorded while they are off, so that a history continues; other stacks keep settings of the same name', () => {
    expect(resolveSettings(pacemakerCentos7, {})).not.to.have.any.keys(
      'fencing.delay',
      'corosync.bootDelay',
      'corosync.stopsWithPacemaker',
      'portblock',
      'nfsdcld',
      'nfs.version',
    );
    expect(resolveSettings(heartbeatSarge, {})).to.include({
      'nfs.version': '3',
      'heartbeat.media': 'eth',
    });
    expect(resolveSettings(pacemakerNfs, { 'fencing.delay': '0' })).to.include({
      'fencing.delay': 0,
    });
  });
});
