import { expect } from 'chai';
import { pacemakerNfs } from '../../../provisioners/pacemaker-nfs.ts';
import { commandsOf, fileOf, planOf } from '../stack/plans/plan-of.ts';

const current = (overrides: Record<string, string> = {}): ReturnType<typeof planOf> =>
  planOf('current', overrides, pacemakerNfs);
const cib = (overrides: Record<string, string> = {}): string =>
  fileOf(current(overrides), '/root/lab-cib.xml');
const unfenced = { fencing: 'none', 'drbd.fencing': 'dont-care' };

describe('the plan of pacemaker-nfs', () => {
  it('follows no article', () => {
    expect(pacemakerNfs.period).to.equal(undefined);
    expect(current().errata).to.deep.equal([]);
    expect(current().introduction.join(' ')).to.contain('follows no article');
  });

  it('starts the service behind a closed port, and opens that last', () => {
    const group = /<group id="group-nfs">([\s\S]*)<\/group>/.exec(cib())?.[1] ?? '';
    const members = [...group.matchAll(/<primitive id="(\w+)"/g)].map(([, id]) => id);
    expect(members).to.deep.equal(['block', 'fs', 'vip', 'nfsserver', 'exportfs', 'unblock']);
  });

  it('fences, and lets the active server win', () => {
    expect(cib({ 'fencing.delay': '7' }))
      .to.contain('name="stonith-enabled" value="true"')
      .and.to.contain('name="priority-fencing-delay" value="7s"')
      .and.to.contain('name="no-quorum-policy" value="stop"')
      .and.to.contain('name="priority" value="1"')
      .and.to.contain('id="fence-nfs01"');
    expect(cib(unfenced)).not.to.contain('id="fence-nfs01"').and.not.to.contain('value="stop"');
  });

  it('keeps a fenced server out until token and consensus have passed', () => {
    const path = '/etc/systemd/system/corosync.service.d/boot-delay.conf';
    expect(fileOf(current(), path)).to.contain('sleep $$((8 - up))');
    expect(fileOf(current({ token: '10000' }), path)).to.contain('sleep $$((23 - up))');
    for (const without of [unfenced, { 'corosync.bootDelay': 'off' }])
      expect(JSON.stringify(current(without))).not.to.contain(path);
  });

  it('stops Corosync with Pacemaker', () => {
    const path = '/etc/systemd/system/corosync.service.d/stop.conf';
    expect(fileOf(current(), path)).to.contain('StopWhenUnneeded=yes');
    expect(JSON.stringify(current({ 'corosync.stopsWithPacemaker': 'off' }))).not.to.contain(path);
  });

  it('moves the service to the server that reaches more clients', () => {
    expect(cib()).to.contain('value="192.168.33.11 192.168.33.12"');
    expect(cib()).to.contain('role="Promoted" score-attribute="pingd"');
  });

  it('replicates over the cable, and holds writes until a lost peer is fenced', () => {
    const resource = fileOf(current(), '/etc/drbd.d/nfs.res');
    expect(resource).to.contain('192.168.34.21:7788;').and.to.contain('fencing resource-and-stonith;');
    expect(fileOf(current(unfenced), '/etc/drbd.d/nfs.res')).not.to.contain('fencing');
  });

  it('lets Corosync use both networks', () => {
    expect(fileOf(current(), '/etc/corosync/corosync.conf'))
      .to.contain('    transport: knet\n')
      .and.to.contain('        ring0_addr: 192.168.33.22\n        ring1_addr: 192.168.34.22\n');
  });

  it('keeps the record of the clients on the replicated disk, and mounts NFSv4.2 alone', () => {
    expect(fileOf(current(), '/etc/nfs.conf.d/lab.conf'))
      .to.contain('vers3=n\n')
      .and.to.contain('storagedir=/data/nfs/nfsdcld\n');
    expect(commandsOf(current()).join('\n')).to.contain('nfsvip:/data/export /mnt -o hard,vers=4.2');
  });
});
