import { expect } from 'chai';
import { parseConfig } from '../../../../lab/cli/labs/config.ts';
import { twinFrom } from '../../../../lab/cli/load/load-twin.ts';
import type { Tools } from '../../../../lab/own-cluster/tools/sandbox.ts';
import type { Settings } from '../../../../lab/stack.ts';
import { resolveSettings } from '../../../../lab/stack/settings.ts';
import { attribute, type Element } from '../../../../lab/util/xml/element.ts';
import { parseXml } from '../../../../lab/util/xml/parse.ts';
import { below, edited, filesOf, type Files } from '../../../own-clusters/files.ts';
import { storedTools } from '../../audit/stored-tools.ts';
import { inPcsConfig, onRocky } from '../../own-cluster/patch/clusters.ts';
import { patched, setting, commandsOf } from '../../own-cluster/patch/patched.ts';
import { expectSameTwin } from './both-ways.ts';
import { plannedTwin } from './planned-twin.ts';

const without = (files: Files, name: string): Files =>
  Object.fromEntries(Object.entries(files).filter(([file]) => file !== name));

describe('the settings of a twin', function () {
  const tools = storedTools(this, 'twin-settings');
  const twin = (files: Files, set?: Settings) => plannedTwin(tools, files, set);
  const withMaster = edited(filesOf('lost-locks'), 'crm.txt', 'role=Promoted', 'role=Master');
  const heartbeat = filesOf('heartbeat-nfs');

  describe('give the same cluster as their patch', () => {
    // test/own-clusters/46-settings.test.ts has all examples.
    for (const name of ['heartbeat-nfs', 'keepalived'])
      it(`for every option of ${name}`, async () => {
        await expectSameTwin(tools, filesOf(name));
      });

    it('for the monitor of a role that the files call Master', async () => {
      const steps = await expectSameTwin(tools, withMaster, ['disk.monitor-Promoted.timeout=45s']);
      expect(JSON.stringify(steps).match(/op interval=\w+ name=monitor role=[^"]*/g)).to.deep.equal([
        'op interval=29s name=monitor role=Master timeout=45s',
        'op interval=31s name=monitor role=Unpromoted',
      ]);
    });

    it('for autoFailback if the files have nice_failback', async () => {
      const files = edited(heartbeat, 'ha.cf', 'auto_failback off', 'nice_failback on');
      const steps = await expectSameTwin(tools, files, ['autoFailback=on']);
      expect(new Set(JSON.stringify(steps).match(/(?<=\\n)(?:nice|auto)_failback o\w+/g))).to.deep.equal(
        new Set(['nice_failback off', 'auto_failback on']),
      );
    });

    it('for options that a block of keepalived.conf includes from another file', async () => {
      const check = 'vrrp_script alive {\n  script "/bin/true"\n  include check.conf\n}\n';
      const files = {
        ...edited(
          edited(filesOf('keepalived'), 'keepalived.conf', 'advert_int 1', 'include timers.conf'),
          'keepalived.conf',
          'vrrp_instance',
          `${check}$&`,
        ),
        'timers.conf': 'advert_int 3\ntrack_script {\n  alive\n}\n',
        'check.conf': 'interval 5\n',
      };
      const steps = await expectSameTwin(tools, files, ['advert_int=2', 'alive.interval=4']);
      expect(new Set(JSON.stringify(steps).match(/(?:advert_int|interval) \d+/g))).to.deep.equal(
        new Set(['advert_int 2', 'interval 4']),
      );
    });

    it('for the fencing policy of DRBD 9', async () => {
      const files = edited(filesOf('lost-locks'), 'nfs.res', /fencing [\w-]+;|handlers \{[^}]*\}/g, '');
      const ofNine = { ...files, 'proc/drbd': 'version: 9.2.8 (api:2/proto:86-122)\n' };
      const steps = await expectSameTwin(tools, ofNine, ['drbd.fencing=resource-only']);
      expect(JSON.stringify(steps))
        .to.match(/disk \{[^}]*fencing resource-only/)
        .and.not.include('.9.sh');
    });
  });

  it('have commands that change the monitor of Master, and add none', async () => {
    const patch = await patched(tools, onRocky(withMaster), setting('disk.monitor-Promoted.timeout=45s'));
    const edits = (await commandsOf(patch)).filter((command) => !command.includes('maintenance'));
    expect(edits).to.deep.equal([`cibadmin --modify --xml-text '<op id="disk-monitor-29s" timeout="45s"/>'`]);
  });

  describe('work where a patch cannot edit the files', () => {
    it("in the output of 'pcs config'", async () => {
      const { file } = await twin(inPcsConfig, { 'files.monitor.timeout': '50s' });
      expect(file('nfs1', 'lab-cib.xml'))
        .to.match(/<op [^>]*timeout="50s"/)
        .and.not.include('40s');
    });

    it("in what 'pcs cluster setup' writes", async () => {
      const setup = '#!/bin/sh\npcs cluster setup nfs nfs1 addr=192.0.2.11 nfs2 addr=192.0.2.12';
      const files = edited(without(filesOf('shared-disk'), 'corosync.conf'), 'setup.sh', /.*/, setup);
      const { file } = await twin(files, { token: 4000, two_node: '0' });
      expect(file('nfs2', 'corosync.conf')).to.include('token: 4000\n').and.include('two_node: 0\n');
    });

    it('in files that are missing', async () => {
      const ofPacemaker = await twin(without(filesOf('lost-locks'), 'corosync.conf'), {
        token: 4000,
        join: 70,
      });
      expect(ofPacemaker.file('nfs2', 'corosync.conf')).to.include('token: 4000\n').and.include('join: 70\n');
      const { file } = await twin(without(heartbeat, 'ha.cf'), {
        deadtime: 20,
        autoFailback: false,
        'nfs.leaseTime': 30,
      });
      expect(file('south', 'ha.cf').match(/^(?:deadtime|auto_failback).*/gm)).to.deep.equal([
        'deadtime 20',
        'auto_failback off',
      ]);
      expect(file('south', 'zz-lab.conf')).to.include('lease-time=30\n');
    });
  });

  it("keep the numbers of the user's lines, although they add one", async () => {
    const { standIns, file } = await twin(heartbeat, { warntime: 5 });
    expect(standIns).to.include('ha.cf:5: On south, this line is changed to point to the peer');
    expect(file('south', 'ha.cf')).to.include('initdead 30\nwarntime 5\nucast ens18 192.0.2.11\nping');
  });

  it('leave each server its own value, until the user gives one', async () => {
    const files = {
      ...below('north', heartbeat),
      ...below('south', edited(heartbeat, 'ha.cf', 'deadtime 12', 'deadtime 14')),
    };
    const deadtimes = async (set: Settings) => {
      const { file, settings } = await twin(files, set);
      return [
        settings['asWritten'],
        ...['north', 'south'].map((node) => /deadtime (\d+)/.exec(file(node, 'ha.cf'))?.[1]),
      ];
    };
    expect(await deadtimes({ keepalive: 2 })).to.deep.equal(['deadtime=12', '12', '14']);
    expect(await deadtimes({ deadtime: 12 })).to.deep.equal(['', '12', '12']);
  });

  it('move no element of the CIB into another set, because a running twin merges the CIBs', async () => {
    const pathsIn = (parent: Element | undefined): string[] =>
      (parent?.children ?? []).flatMap((child) =>
        ['', ...pathsIn(child)].map((path) => `/${attribute(child, 'id') || child.tag}${path}`),
      );
    const pathsWith = async (set: Settings) =>
      pathsIn(parseXml((await twin(filesOf('lost-locks'), set)).file('nfs1', 'lab-cib.xml')));
    const live = { 'property.stonith-timeout': '44s', 'power-nfs2.pcmk_delay_max': '3s' };
    expect(await pathsWith(live)).to.include.members(await pathsWith({}));
  });

  it('have the findings of the cluster that they make', async () => {
    const { stack } = await twin(filesOf('lost-locks'));
    const findingsWith = async (set: Settings) => {
      const settings = resolveSettings(stack, set);
      await stack.audit?.(settings);
      return stack.twin?.(settings).findings?.map(({ id }) => id);
    };
    expect(await findingsWith({}))
      .to.include('state-stays-behind')
      .and.not.include('async-replication');
    expect(await findingsWith({ 'drbd.protocol': 'A' })).to.include('async-replication');
    expect(await findingsWith({ 'nfsd.nfs_shared_infodir': '/srv/nfs/state' })).not.to.include(
      'state-stays-behind',
    );
    // This folder does not move with the service, so it remedies nothing.
    expect(await findingsWith({ 'nfsd.nfs_shared_infodir': '/var/state' })).to.include('state-stays-behind');
  });

  it('are audited in one boot where the tools need a virtual machine', async () => {
    const { cluster } = await twin(filesOf('lost-locks'));
    const log: string[] = [];
    const inOneMachine = <T>(work: (inMachine: Tools) => Promise<T>) => {
      log.push('boot');
      return work((script) => Promise.reject(new Error(`request ${log.push(script)}`)));
    };
    const opened = { cluster, own: undefined, config: parseConfig(''), tools, inOneMachine };
    const stack = await twinFrom(opened, 'lost-locks', '.');
    await stack.audit?.(resolveSettings(stack, { token: 2000 }));
    expect(log).to.deep.equal(['boot', 'ask-scheduler.py', 'ask-corosync.py']);
  });
});
