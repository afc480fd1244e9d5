import { expect } from 'chai';
import { detectionRulesOf } from '../../../../lab/cli/tune/detection-rules.ts';
import { isDealtWith } from '../../../../lab/cli/tune/flaws.ts';
import { edited, filesOf, type Files } from '../../../own-clusters/files.ts';
import { storedTools } from '../../audit/stored-tools.ts';
import { audited } from '../../own-cluster/patch/patched.ts';
import { clusterOf } from '../../provisioners/twin/planned-twin.ts';

describe("a tuning of a user's files", function () {
  const tools = storedTools(this, 'tune-files');
  const whyKeepDetection = async (files: Files) =>
    detectionRulesOf(await clusterOf(tools, files)).whyKeepDetection;

  const clouds = { fence_azure_arm: 'Azure', fence_aws: 'AWS', fence_gce: 'Google Cloud' };
  for (const [agent, cloud] of Object.entries(clouds))
    it(`recognises ${cloud} by ${agent}`, async () => {
      const files = edited(filesOf('lost-locks'), 'crm.txt', 'stonith:fence_ipmilan', `stonith:${agent}`);
      expect(await whyKeepDetection(files)).to.include(`The cluster runs on ${cloud},`);
    });

  it("keeps the token if knet's pings are not the default ones", async () => {
    const links = '$&\n    interface {\n        linknumber: 0\n        knet_pong_count: 5\n    }';
    const files = edited(filesOf('lost-locks'), 'corosync.conf', 'token: 3000', links);
    expect(await whyKeepDetection(files)).to.include('corosync.conf sets knet_pong_count,');
    const onAzure = edited(files, 'crm.txt', 'stonith:fence_ipmilan', 'stonith:fence_azure_arm');
    expect(await whyKeepDetection(onAzure)).to.match(/runs on Azure.*sets knet_pong_count/);
  });

  it('sees no cloud in a cluster with IPMI', async () => {
    expect(await whyKeepDetection(filesOf('lost-locks'))).to.equal(undefined);
  });

  it('overlooks a packaged bug only if the patch corrects that very bug', async () => {
    const { findings } = await audited(tools, filesOf('heartbeat-nfs'));
    const remainingWith = (corrections: string) =>
      findings
        .filter(({ id }) => id === 'packaged-bug')
        .filter((each) => !isDealtWith(each, [], { agents: 'packaged', corrections }))
        .map(({ message }) => message);
    expect(remainingWith('heartbeatUnit')).to.deep.equal([
      'If your servers run Debian 12 or 13, /etc/init.d/nfs-kernel-server does not stop statd and nfsdcld.',
    ]);
    expect(remainingWith('nfsScript+heartbeatUnit')).to.deep.equal([]);
  });
});
