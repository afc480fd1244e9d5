// Runs DRBD's packaged fence-peer handlers with Pacemaker's tools, on a CIB in a file.
import { expect } from 'chai';
import { correctionCommands } from '../../lab/own-cluster/patch/corrections/commands.ts';
import { writeFile } from '../drills/network.ts';
import { withServers, type Servers } from './servers.ts';

const handler = '/usr/lib/drbd/crm-fence-peer.9.sh';
const correction = correctionCommands.fencePeer.command();
const { check } = correctionCommands.fencePeer;
/** The exit codes with which a handler answers DRBD. */
const [peerUnreachable, peerFenced] = [5, 7];

/** Since 2.1.7, Pacemaker writes the time since which a node is a member, or 0. */
const peerStates = {
  fenced: 'in_ccm="0" crmd="0" join="down" expected="down"',
  lost: 'in_ccm="0" crmd="0" join="down" expected="member"',
};

const cibWith = (peerState: string): string => `<cib crm_feature_set="3.20.0" validate-with="pacemaker-4.0"
 epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
<configuration><crm_config/><nodes><node id="1" uname="nfs1"/><node id="2" uname="nfs2"/></nodes>
<resources><clone id="disks"><meta_attributes id="m"><nvpair id="p" name="promotable" value="true"/></meta_attributes>
<primitive id="disk" class="ocf" provider="linbit" type="drbd">
<instance_attributes id="i"><nvpair id="r" name="drbd_resource" value="nfs"/></instance_attributes>
</primitive></clone></resources><constraints/></configuration>
<status><node_state id="1" uname="nfs1" in_ccm="1700000000" crmd="1700000000" join="member" expected="member"/>
<node_state id="2" uname="nfs2" ${peerState}/></status></cib>`;

/** The kernel has no DRBD 9, and no cluster runs. These scripts answer in their place. */
const standIns = {
  drbdsetup: `echo 'exists resource name:nfs role:Primary suspended:fencing
exists connection name:nfs peer-node-id:1 conn-name:nfs2 connection:Connecting role:Unknown
exists device name:nfs volume:0 minor:0 disk:UpToDate client:no quorum:yes
exists peer-device name:nfs peer-node-id:1 conn-name:nfs2 volume:0 replication:Off peer-disk:DUnknown peer-client:no
exists -'`,
  crm_node: 'echo 1',
  cibadmin: 'CIB_file=${CIB_file:-/tmp/cib.xml} exec /usr/sbin/cibadmin "$@"',
};

/** Returns the handler's exit code. It gives up on the peer after 3 s instead of 90 s. */
async function fencePeer({ inSystem }: Servers, peerState: string): Promise<number> {
  const variables =
    'DRBD_RESOURCE=nfs DRBD_MY_NODE_ID=0 DRBD_NODE_ID_0=nfs1 DRBD_NODE_ID_1=nfs2 DRBD_PEER_NODE_ID=1 UP_TO_DATE_NODES=0x1';
  const script = [
    'mkdir -p /tmp/bin',
    ...Object.entries(standIns).map(([name, text]) => writeFile(`/tmp/bin/${name}`, `#!/bin/sh\n${text}`)),
    'chmod +x /tmp/bin/*',
    writeFile('/tmp/cib.xml', cibWith(peerState)),
    `export PATH=/tmp/bin:$PATH ${variables}`,
    `unshare --uts sh -c 'hostname nfs1; bash -x ${handler} --timeout 3' >/tmp/log 2>&1 && echo 0 || echo $?`,
  ];
  return Number(await inSystem(1, script.join('\n')));
}

describe("the correction of DRBD's handlers", () => {
  it("lets Debian 13's handler for DRBD 9 see that the peer is fenced, and only then", async () => {
    await withServers('trixie', async (servers) => {
      expect(await fencePeer(servers, peerStates.fenced)).to.equal(peerUnreachable);
      await servers.inSystem(1, correction);
      expect(await fencePeer(servers, peerStates.fenced)).to.equal(peerFenced);
      expect(await servers.inSystem(1, 'cat /tmp/cib.xml')).to.include('drbd-fence-by-handler-nfs-disks');
      expect(await fencePeer(servers, peerStates.lost)).to.equal(peerUnreachable);
    });
  });

  it('corrects both handlers once, and names one that it cannot correct', async () => {
    await withServers('trixie', async ({ inSystem }) => {
      const count =
        "grep -c 'crmd=online;;' /usr/lib/drbd/crm-fence-peer.sh /usr/lib/drbd/crm-fence-peer.9.sh";
      expect(await inSystem(1, `${correction}\n${correction}\n${count}`)).to.match(/^\S+:1\n\S+:1$/);
      const output = await inSystem(1, `echo 'exit 1' >${handler}\n${correction}\n${check} || echo failed`);
      expect(output).to.equal(`${handler}\nfailed`);
    });
  });
});
