import { expect } from 'chai';
import { resourcesOf, startedBefore } from '../../../../lab/own-cluster/resources.ts';
import { assignmentOf } from '../../../../lab/own-cluster/patch/change.ts';
import { edited, filesOf, type Files } from '../../../own-clusters/files.ts';
import { storedTools } from '../../audit/stored-tools.ts';
import { clusterOf, plannedTwin } from '../../provisioners/twin/planned-twin.ts';
import {
  inCrm,
  inPcs,
  inPcsConfig,
  inXml,
  languages,
  pacemakerSettings,
  recipes,
  withoutGroup,
} from './clusters.ts';
import { changedLines, patched, setting, commandsOf } from './patched.ts';

describe('the languages of a patch', function () {
  const tools = storedTools(this, 'patch-languages');
  const settingsOf = (set: readonly string[]) => Object.fromEntries(set.map(assignmentOf));
  const linesFor = async (files: Files, ...set: string[]) =>
    changedLines((await patched(tools, files, setting(...set))).diff);

  /** The twin of the patched files must have the settings that the original one has with --set. */
  async function expectSameTwin(files: Files, set: string[]): Promise<void> {
    const patch = await patched(tools, files, ...set.map((each) => setting(each)));
    expect(patch.unpatched).to.deep.equal([]);
    const { settings: wanted } = await plannedTwin(tools, files, settingsOf(set));
    const { settings: actual } = await plannedTwin(tools, patch.files);
    expect(actual).to.deep.include(wanted);
  }

  /** Returns the resources that start before this one, the nearest first. */
  async function startOrder(files: Files, id: string): Promise<string[]> {
    const [configuration] = (await clusterOf(tools, files)).configurations;
    const resource =
      resourcesOf(configuration).find((each) => each.id === id) ?? expect.fail(`${id} is missing`);
    return startedBefore(configuration, resource).map((each) => each.id);
  }

  for (const [name, files] of Object.entries(languages)) {
    it(`writes every kind of setting in ${name}`, () => expectSameTwin(files, pacemakerSettings));

    it(`reorders a group, and then adds portblock, in ${name}`, async () => {
      const patch = await patched(tools, files, ...recipes.toReversed());
      expect(patch.unpatched).to.deep.equal([]);
      expect(await startOrder(patch.files, 'address-unblock')).to.deep.equal([
        'address',
        'address-block',
        'share',
        'nfsd',
        'files',
      ]);
      expect(patch.diff).not.to.include('hunter2');
    });

    it(`adds constraints where there is no group, in ${name}`, async () => {
      const plain = withoutGroup(files);
      const patch = await patched(tools, plain, ...recipes);
      expect(patch.unpatched).to.deep.equal([]);
      expect(await startOrder(patch.files, 'address')).to.have.members([
        'address-block',
        'share',
        'nfsd',
        'files',
      ]);
      expect(await startOrder(patch.files, 'address-unblock')).to.include.members(['address', 'share']);
    });
  }

  it('keeps the layout, the quotes and the comments of crmsh', async () => {
    const set = ['files.monitor.timeout=50s', 'files.monitor.interval=15s', 'nfsd.nfs_server_scope=nfs'];
    expect(
      await linesFor(inCrm, ...set, 'property.dc-deadtime=30s', 'power.pcmk_delay_base=5s'),
    ).to.deep.equal([
      '+\tpcmk_delay_base=5s \\',
      '-\top monitor interval=20s timeout="40s"',
      '+\top monitor interval=15s timeout="50s"',
      '+\tparams nfs_server_scope=nfs \\',
      '-\tpriority-fencing-delay=10s',
      '+\tpriority-fencing-delay=10s \\',
      '+\tdc-deadtime=30s',
    ]);
  });

  it('repeats the prefix of a script with commands of crm', async () => {
    const statements = (inCrm['crm.txt'] ?? '')
      .replace(/^node.*\n/gm, '')
      .replace(/^(?=[a-z])/gm, 'sudo crm configure ');
    const files = {
      'corosync.conf': inCrm['corosync.conf'] ?? '',
      'setup.sh': `#!/bin/sh\n${statements}echo done\n`,
    };
    expect(await linesFor(files, 'rsc_defaults.priority=1')).to.deep.equal([
      '+sudo crm configure rsc_defaults priority=1',
    ]);
  });

  it('changes a command of pcs in place, but not its comment', async () => {
    expect((await linesFor(inPcs, 'property.stonith-timeout=90s'))[1]).to.equal(
      '+pcs -f new.xml property set stonith-timeout=90s priority-fencing-delay=10s # not stonith-timeout=5s',
    );
  });

  it('adds a command of pcs if the line to change has a password', async () => {
    expect(await linesFor(inPcs, 'power.pcmk_delay_base=5s')).to.deep.equal([
      '+pcs stonith update power pcmk_delay_base=5s',
    ]);
  });

  it('adds no command of pcs inside a loop, or after the exit', async () => {
    const files = edited(
      inPcs,
      'setup.sh',
      'pcs status',
      'for id in files nfsd; do\npcs resource meta $id priority=1\ndone\nexit 0',
    );
    const patch = await patched(tools, files, setting('files.priority=2'));
    expect(patch.files['setup.sh']).to.match(/done\npcs resource meta files priority=2\nexit 0\n$/);
  });

  it('does not claim an edit that a later command undoes', async () => {
    const files = edited(
      inPcs,
      'setup.sh',
      'pcs status',
      'id=files\npcs resource update $id op monitor interval=20s timeout=40s',
    );
    const patch = await patched(tools, files, setting('files.monitor.timeout=50s'), setting('token=2000'));
    expect(patch.unpatched.map(({ change }) => change)).to.deep.equal(['files.monitor.timeout=50s']);
    expect(patch.set).to.include('files.monitor.timeout=50s');
    expect(patch.files['setup.sh']).to.equal(files['setup.sh']);
    expect(patch.diff).to.include('token: 2000');
  });

  it("writes the token into 'pcs cluster setup' if there is no corosync.conf", async () => {
    const setup = 'pcs cluster setup nfs nfs1 addr=192.0.2.11 nfs2 addr=192.0.2.12';
    const files = { 'setup.sh': (inPcs['setup.sh'] ?? '').replace('\n', `\n${setup} --start\n`) };
    expect((await linesFor(files, 'token=2000'))[1]).to.equal(`+${setup} totem token=2000 --start`);
  });

  it('changes a value in XML, but not the one in a comment', async () => {
    expect(await linesFor(inXml, 'property.stonith-timeout=90s')).to.deep.equal([
      `-        <nvpair value='60s' id="timeout" name="stonith-timeout"/>`,
      `+        <nvpair value='90s' id="timeout" name="stonith-timeout"/>`,
    ]);
  });

  it("gives only commands for the output of 'pcs config', and the twin gets the changes", async () => {
    const patch = await patched(
      tools,
      inPcsConfig,
      setting('nfsd.nfs_shared_infodir=/srv/nfs/nfsinfo'),
      ...recipes,
    );
    expect(patch.diff).to.equal('');
    expect(patch.unpatched).to.have.length(3);
    expect(await commandsOf(patch)).to.include('pcs resource group add service address --after share');
    const twin = await plannedTwin(tools, patch.files, settingsOf(patch.set));
    expect(twin.settings['nfsd.nfs_shared_infodir']).to.equal('/srv/nfs/nfsinfo');
    expect(await startOrder(patch.files, 'address-unblock')).to.deep.equal([
      'address',
      'address-block',
      'share',
      'nfsd',
      'files',
    ]);
  });

  it('writes the options of a quorum device', () =>
    expectSameTwin(filesOf('quorum-device'), [
      'qdevice.timeout=5000',
      'qdevice.sync_timeout=9000',
      'qdevice.algorithm=lms',
    ]));

  it('writes the options of heartbeat and DRBD', () =>
    expectSameTwin(filesOf('heartbeat-nfs'), [
      ...['deadtime=6', 'keepalive=0.5', 'warntime=3', 'initdead=20', 'autoFailback=on'],
      ...[
        'drbd.resync-rate=80M',
        'drbd.on-io-error=detach',
        'drbd.timeout=30',
        'drbd.ko-count=4',
        'drbd.wfc-timeout=5',
      ],
    ]));

  it('keeps the comments of ha.cf, and the layout of DRBD', async () => {
    expect(
      await linesFor(filesOf('heartbeat-nfs'), 'deadtime=6', 'drbd.on-io-error=detach', 'drbd.timeout=30'),
    ).to.deep.equal([
      '-  disk { c-plan-ahead 0; resync-rate 40M; }',
      '+  disk { c-plan-ahead 0; resync-rate 40M; on-io-error detach; }',
      '+  net {',
      '+    timeout 30;',
      '+  }',
      '-deadtime 12 # seconds',
      '+deadtime 6 # seconds',
    ]);
  });

  it('gives DRBD 9 its own handlers, and the policy in its section', async () => {
    const unfenced = edited(filesOf('lost-locks'), 'nfs.res', / {4}# When[^]*?\n {4}\}\n/, '');
    const files = edited(unfenced, 'nfs.res', /(on nfs(\d) \{)/g, '$1 node-id $2;');
    expect(await linesFor(files, 'drbd.fencing=resource-only')).to.deep.equal([
      '-    net { protocol C; }',
      '+    net { protocol C; fencing resource-only; }',
      '+    handlers {',
      '+        fence-peer "/usr/lib/drbd/crm-fence-peer.9.sh";',
      '+        unfence-peer "/usr/lib/drbd/crm-unfence-peer.9.sh";',
      '+    }',
    ]);
  });

  it('writes the options of keepalived', async () => {
    const files = {
      'keepalived.conf': `vrrp_script web {
  script "/usr/bin/pgrep nginx"
  interval 5 ! interval 9
}
vrrp_instance web {
  state MASTER
  interface eth0
  virtual_router_id 51
  priority 100
  virtual_ipaddress { 192.0.2.100/24 }
  track_script { web }
}
`,
    };
    expect(await linesFor(files, 'web.interval=2', 'advert_int=0.5', 'nopreempt=on')).to.deep.equal([
      '-  interval 5 ! interval 9',
      '+  interval 2 ! interval 9',
      '-  state MASTER',
      '+  state BACKUP',
      '+  nopreempt',
      '+  advert_int 0.5',
    ]);
  });

  it("writes NFS's times into nfs.conf, and into the arguments that override it", async () => {
    const withArguments = edited(inCrm, 'crm.txt', 'nfsd nfsserver', '$& params nfsd_args="-L 60 -G 60"');
    const files = {
      ...withArguments,
      'nfs.conf': '[nfsd]\n# lease-time=90\ngrace-time = 60\n\n[statd]\nport=662\n',
    };
    expect(await linesFor(files, 'nfs.leaseTime=20', 'nfs.graceTime=30')).to.deep.equal([
      '-primitive nfsd nfsserver params nfsd_args="-L 60 -G 60" \\',
      '+primitive nfsd nfsserver params nfsd_args="-L 20 -G 30" \\',
      '-grace-time = 60',
      '+grace-time = 30',
      '+lease-time=20',
    ]);
  });
});
