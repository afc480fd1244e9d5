import { expect } from 'chai';
import { stackNamed } from '../../../lab/cli/registry/stacks.ts';
import { resolveSettings } from '../../../lab/stack/settings.ts';
import { UsageError } from '../../../lab/util/errors.ts';

/** Settings that are refused, and the nearest ones that are accepted. */
const cases: Record<string, [refused: Record<string, string>, accepted: Record<string, string>][]> = {
  'heartbeat-sarge': [
    [{ deadtime: '4', keepalive: '2' }, { deadtime: '5' }],
    [{ warntime: '10', deadtime: '10' }, { warntime: '9' }],
    [{ warntime: '2', keepalive: '2' }, { warntime: '3' }],
    [{ initdead: '10', deadtime: '20' }, { initdead: '20' }],
    [{ 'heartbeat.media': 'eth+serial', keepalive: '100ms' }, { keepalive: '110ms' }],
    [{ 'nfs.graceTime': '20', 'nfs.leaseTime': '30' }, { 'nfs.graceTime': '30' }],
    [{ 'nfs.version': '5' }, { 'nfs.version': '4.2' }],
    [{ 'nfs.mountOptions': 'hard; reboot' }, { 'nfs.mountOptions': 'hard' }],
    [{ 'nfs.mountOptions': 'hard,vers=3' }, { 'nfs.mountOptions': 'hard' }],
    [{ 'nfs.mountOptions': 'hard,soft' }, { 'nfs.mountOptions': 'soft' }],
    [{ 'nfs.mountOptions': 'udp', 'nfs.version': '4.2' }, { 'nfs.mountOptions': 'tcp' }],
    [{ 'nfs.mountOptions': 'nolock', 'nfs.version': '4.1' }, { 'nfs.version': '3' }],
    [{ 'nfs.mountOptions': 'timeo=0' }, { 'nfs.mountOptions': 'timeo=1' }],
  ],
  'heartbeat-etch-apache': [
    [{ 'heartbeat.media': 'eth+serial', keepalive: '200ms' }, { keepalive: '220ms' }],
    [{ 'heartbeat.media': 'serial' }, { 'heartbeat.media': 'eth' }],
    [{ 'filesystem.options': 'sync rw' }, { 'filesystem.options': 'sync,rw' }],
    [{ 'filesystem.options': 'a=b::c' }, { 'filesystem.options': 'a=b:c' }],
    [{ 'filesystem.options': 'sync;reboot' }, { 'filesystem.options': 'sync' }],
    [{ 'http.timeoutSeconds': '60', 'probe.intervalMs': '100' }, { 'http.timeoutSeconds': '50' }],
    [{ 'http.timeoutSeconds': '0' }, { 'http.timeoutSeconds': '0.5' }],
  ],
  'heartbeat-etch-iscsi': [
    [{ 'bond.updelay': '150', 'bond.miimon': '100' }, { 'bond.updelay': '200' }],
    [{ 'bond.mode': '802.3ad' }, { 'bond.mode': 'active-backup' }],
    [{ 'iscsi.lunSize': '32', 'drbd.size': '96' }, { 'iscsi.ha': 'off' }],
    [{ 'iscsi.replacementTimeout': '10', deadtime: '10' }, { 'iscsi.ha': 'off' }],
    [{ 'iscsi.noopInterval': '0', 'iscsi.noopTimeout': '5' }, { 'iscsi.noopTimeout': '0' }],
    [{ 'mysql.isolation': 'READ COMMITTED' }, { 'mysql.isolation': 'READ-COMMITTED' }],
  ],
  'heartbeat-lenny-vm': [
    [{ 'drbd.size': '40' }, { 'drbd.size': '48' }],
    [{ 'vm.memory': '16' }, { 'vm.memory': '40' }],
    [{ 'vm.stopSeconds': '0' }, { 'vm.stopSeconds': '1' }],
    [{ 'vm.autostart': 'maybe' }, { 'vm.autostart': 'on' }],
    [{ 'http.timeoutSeconds': '60', 'probe.intervalMs': '100' }, { 'http.timeoutSeconds': '50' }],
  ],
  'pacemaker-centos7': [
    [{ token: '499' }, { token: '500' }],
    [{ token: '5m' }, { token: '5s' }],
    [{ migrationThreshold: 'INFINITY' }, { migrationThreshold: '1000000' }],
    [{ stickiness: '0' }, { stickiness: '1' }],
    [{ stickiness: '5;reboot' }, { stickiness: 'INFINITY' }],
    [{ failureTimeout: '1.5' }, { failureTimeout: '2' }],
    [{ 'drbd.size': '300' }, { 'drbd.size': '304' }],
    [{ 'drbd.monitorDelay': '300' }, { 'drbd.monitorDelay': '299' }],
    [{ 'nfs.mountOptions': 'soft,vers=4' }, { 'nfs.mountOptions': 'soft' }],
    [{ nfsserver: 'cloned', order: 'export-before-address' }, { nfsserver: 'cloned-subdir' }],
    [{ 'drbd.fencing': 'resource-and-stonith' }, { fencing: 'host' }],
  ],
  'pacemaker-nfs': [
    [{ fencing: 'none' }, { 'drbd.fencing': 'resource-only' }],
    [{ 'fencing.delay': '61' }, { 'fencing.delay': '60' }],
    [{ 'nfs.mountOptions': 'hard,nolock' }, { 'nfs.mountOptions': 'hard' }],
    [{ 'nfs.graceTime': '60' }, { 'nfs.leaseTime': '60' }],
  ],
};

describe('settings', () => {
  for (const [name, pairs] of Object.entries(cases))
    for (const [refused, accepted] of pairs)
      it(`of ${name}: ${JSON.stringify(refused)} is refused, with ${JSON.stringify(accepted)} accepted`, () => {
        const stack = stackNamed(name);
        const resolve = (overrides: Record<string, string>) => resolveSettings(stack, overrides);
        const named = Object.keys(refused).join('|');
        expect(() => resolve(refused)).to.throw(UsageError, new RegExp(`(?:${named})=`));
        expect(() => resolve({ ...refused, ...accepted })).not.to.throw();
      });
});
