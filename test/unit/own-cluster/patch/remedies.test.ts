import { expect } from 'chai';
import { audit } from '../../../../lab/own-cluster/audit/audit.ts';
import { correctionCommands } from '../../../../lab/own-cluster/patch/corrections/commands.ts';
import { wakeClients } from '../../../../lab/own-cluster/patch/portblock.ts';
import { remediesOf } from '../../../../lab/own-cluster/patch/remedies.ts';
import { assignmentOf } from '../../../../lab/own-cluster/patch/change.ts';
import { edited, filesOf, waitingForLease, type Files } from '../../../own-clusters/files.ts';
import { storedTools } from '../../audit/stored-tools.ts';
import { clusterOf, plannedTwin } from '../../provisioners/twin/planned-twin.ts';
import { inCrm } from './clusters.ts';
import { allChanges, audited, patched, commandsOf, setting } from './patched.ts';
import { portblockCopyCommands } from '../../../../lab/software/pacemaker/portblock.ts';

describe('the changes of a patch', function () {
  const tools = storedTools(this, 'patch-remedies');
  const lostLocks = filesOf('lost-locks');
  const heartbeat = filesOf('heartbeat-nfs');

  async function remediesFor(files: Files) {
    const cluster = await clusterOf(tools, files);
    const { changes, remaining } = remediesOf(cluster, audit(cluster));
    return {
      changes,
      remedied: changes.map(({ finding }) => finding),
      remaining: remaining.map(({ id }) => id),
    };
  }

  describe('remedies', () => {
    it("moves NFS's state, unless the finding is accepted", async () => {
      const { cluster, findings } = await audited(tools, lostLocks);
      expect(remediesOf(cluster, findings).changes.map(({ set }) => set)).to.deep.equal([
        ['nfsd.nfs_shared_infodir=/srv/nfs/nfsinfo', 'nfsd.nfs_server_scope=nfs'],
      ]);
      const accepted = findings.map((each) => ({ ...each, accepted: 'no locks' }));
      expect(remediesOf(cluster, accepted)).to.deep.equal({ changes: [], remaining: [] });
    });

    const decisions: Record<string, [finding: string, files: () => Files]> = {
      'switch fencing on': [
        'no-fencing',
        () => edited(inCrm, 'crm.txt', 'stonith-timeout=60s', 'stonith-enabled=false'),
      ],
      'lower the quorum': ['votes', () => edited(inCrm, 'corosync.conf', /two_node: 1/, '')],
      'drop the wait for the lease beside a cloned NFS server': ['waits-for-lease', waitingForLease],
      "put NFS's state on a disk that is mounted later": [
        'state-stays-behind',
        () => edited(inCrm, 'crm.txt', 'files nfsd', 'nfsd files'),
      ],
      'use dopd over the only link': ['stale-takeover', () => heartbeat],
      "weaken another resource's fencing policy": [
        'stale-takeover',
        () => ({
          ...edited(
            lostLocks,
            'crm.txt',
            /^/,
            'primitive more ocf:linbit:drbd params drbd_resource=more\nclone mores more meta promotable=true notify=true\n',
          ),
          'more.res':
            'resource more { device /dev/drbd1; disk /dev/sdc; meta-disk internal;\non nfs1 { address 198.51.100.11:7789; } on nfs2 { address 198.51.100.12:7789; } }\n',
        }),
      ],
    };
    for (const [what, [finding, files]] of Object.entries(decisions))
      it(`does not ${what}`, async () => {
        const { remedied, remaining } = await remediesFor(files());
        expect(remaining).to.include(finding);
        expect(remedied).not.to.include(finding);
      });

    it('drops the wait for the lease if the NFS server stops before the disk', async () => {
      const { remedied } = await remediesFor(
        edited(inCrm, 'crm.txt', 'fsid=1', '$& wait_for_leasetime_on_stop=true'),
      );
      expect(remedied).to.include('waits-for-lease');
    });

    it('also lifts the ban of a handler that is now called', async () => {
      const { changes } = await remediesFor(
        edited(lostLocks, 'nfs.res', /disk \{ fencing.*|unfence-peer .*/g, ''),
      );
      expect(changes.find(({ finding }) => finding === 'handler-never-called')?.set).to.deep.equal([
        'drbd.fencing=resource-only',
        'drbd.unfence-peer=/usr/lib/drbd/crm-unfence-peer.sh',
      ]);
    });

    it('replaces all policies that discard writes at once', async () => {
      const policies = 'after-sb-0pri discard-younger-primary; after-sb-1pri discard-secondary;';
      const { changes } = await remediesFor(edited(lostLocks, 'nfs.res', 'protocol C;', `$& ${policies}`));
      expect(changes.find(({ finding }) => finding === 'discards-writes')?.set).to.deep.equal([
        'drbd.after-sb-0pri=disconnect',
        'drbd.after-sb-1pri=disconnect',
      ]);
    });

    it('uses portblock if a resource before the export needs the address', async () => {
      const changes = await allChanges(
        tools,
        edited(
          inCrm,
          'crm.txt',
          /group .*/,
          'primitive notify nfsnotify\ngroup service files nfsd address notify share',
        ),
      );
      expect(changes.find(({ finding }) => finding === 'address-before-export')?.recipe?.kind).to.equal(
        'portblock',
      );
    });
  });

  describe('portblock', () => {
    const recipesFor = async (files: Files) =>
      wakeClients(await clusterOf(tools, files)).map(({ recipe }) => recipe);

    it("blocks a database's own port", async () => {
      expect(await recipesFor(filesOf('pacemaker-postgres'))).to.deep.equal([
        { kind: 'portblock', address: 'address', port: 5433 },
      ]);
    });

    it('is not added twice, with heartbeat, or without a file system', async () => {
      const { files } = await patched(tools, lostLocks, ...(await allChanges(tools, lostLocks)));
      const withoutDisk = edited(inCrm, 'crm.txt', 'service files', 'service');
      for (const each of [files, heartbeat, withoutDisk]) expect(await recipesFor(each)).to.deep.equal([]);
    });

    it('does not become the head of a group whose head has a constraint', async () => {
      const files = edited(
        inCrm,
        'crm.txt',
        /group .*/,
        'group service address files nfsd share\nlocation usual address 50: nfs1',
      );
      const patch = await patched(tools, files, ...wakeClients(await clusterOf(tools, files)));
      expect(patch.files['crm.txt']).to.include('group service address files nfsd share\n');
      expect(patch.diff).to.include('+order address-block-before-address Mandatory: address-block address');
    });
  });

  describe("what the user's system needs", () => {
    async function on(system: string | undefined) {
      const files =
        system === undefined ? lostLocks : { ...lostLocks, 'etc/os-release': `PRETTY_NAME="${system}"\n` };
      const patch = await patched(tools, files, ...(await allChanges(tools, files)));
      const twin = await plannedTwin(tools, patch.files, Object.fromEntries(patch.set.map(assignmentOf)));
      return { ...patch, twin, needed: (await commandsOf(patch)).join('\n') };
    }

    it('corrects in the twin what it corrects on Debian 12, and nothing else', async () => {
      const { set, needed, twin } = await on('Debian GNU/Linux 12 (bookworm)');
      expect(set[0]).to.equal('agents=packaged');
      for (const part of [
        'chmod 644 /etc/init.d/nfs-kernel-server',
        portblockCopyCommands.join('\n'),
        '/srv/nfs/.tickle',
      ]) {
        expect(needed).to.include(part);
        expect(twin.commands).to.include(part);
      }
      expect(needed).not.to.include('fsidd');
      expect(twin.commands).not.to.include(correctionCommands.portblock.command());
    });

    it('hands statd over to systemd while Pacemaker does not monitor it, which would fence the server', async () => {
      const needs = await commandsOf(await on('Debian GNU/Linux 12 (bookworm)'));
      const at = needs.findIndex((command) => command.includes('chmod 644'));
      expect(needs[at - 1]).to.include('maintenance-mode --update TruE');
      expect(needs[at]).to.match(/pkill -x rpc.statd.*systemctl start .*rpc-statd/s);
      expect(needs[at + 1]).to.include('maintenance-mode --delete');
    });

    it('also corrects the bugs of Debian 13 that the patch would meet, if the system is unknown', async () => {
      const { set, needed } = await on(undefined);
      expect(set).to.deep.equal(['agents=packaged', 'corrections=nfsAgent+fsidd']);
      expect(needed).to.include('fsidd');
    });

    it('only copies portblock on another system, whose twin runs without the bugs of Debian', async () => {
      const { set, needed, diff } = await on('Rocky Linux 9.4');
      expect(set).to.deep.equal(['agents=corrected']);
      expect(needed).not.to.match(/sed -i '|chmod 644/);
      expect(needed).to.include(portblockCopyCommands.join('\n'));
      expect(diff).to.include('address-block ocf:lab:portblock');
    });

    it('corrects nfsserver with any change, and ends the loop of its nfsdcld in a twin that has the bug', async () => {
      const patch = await patched(tools, lostLocks, setting('token=2000'));
      expect(patch.set).to.deep.equal(['agents=packaged', 'corrections=nfsAgent']);
      expect((await commandsOf(patch)).join()).to.include('chmod 644');
      expect((await plannedTwin(tools, lostLocks, { agents: 'packaged' })).commands).to.include(
        'stop nfsdcld',
      );
      expect((await plannedTwin(tools, lostLocks)).commands).not.to.include('stop nfsdcld');
    });

    it("keeps the bugs that 'corrections' does not list", async () => {
      const files = edited(
        lostLocks,
        'crm.txt',
        'nfsd nfsserver',
        '$& params nfs_shared_infodir=/srv/nfs/state',
      );
      const { commands } = await plannedTwin(tools, files, { agents: 'packaged', corrections: 'portblock' });
      expect(commands).not.to.include('chmod 644 /etc/init.d/nfs-kernel-server');
    });
  });
});
