import { expect } from 'chai';
import { askPacemakerAndCorosync } from '../../../lab/own-cluster/audit/ask/answers.ts';
import { audit } from '../../../lab/own-cluster/audit/audit.ts';
import { isGap } from '../../../lab/own-cluster/audit/finding.ts';
import { collect } from '../../../lab/own-cluster/input/collect.ts';
import { readCluster } from '../../../lab/own-cluster/read/read-cluster.ts';
import type { Tools } from '../../../lab/own-cluster/tools/sandbox.ts';
import { folderWith } from '../../own-clusters/files.ts';
import { address, grove, ipmi } from './grove.ts';
import { storedTools } from './stored-tools.ts';

describe('the audit, if crm_simulate fails', function () {
  const tools = storedTools(this, 'failed-simulation');

  for (const [error, expected] of [
    [
      '/tmp/0.in:2: element configuration: Relax-NG validity error : Invalid sequence in interleave',
      'crm_simulate failed (element configuration: Relax-NG validity error : Invalid sequence in interleave)',
    ],
    [
      "crm_simulate: Could not load '/tmp/0.in': Invalid schema\nmore",
      'crm_simulate failed (Could not load the configuration: Invalid schema)',
    ],
    [
      "Command '('crm_simulate', '-Q', '-x', '/tmp/1.in')' timed out after 120 seconds",
      'crm_simulate did not finish within 120 s',
    ],
  ] as const)
    it(`is incomplete, and says: ${expected}`, async () => {
      const failing: Tools = (program, request) =>
        program === 'ask-scheduler.py' ? Promise.resolve({ error }) : tools(program, request);
      const cluster = await readCluster(await collect(folderWith(grove(...ipmi, address))), tools);
      const answers = await askPacemakerAndCorosync(cluster.configurations[0], failing);
      const [gap] = audit(cluster, [answers]).filter(isGap);
      expect(gap?.message).to.equal(`The simulation may not match your cluster: ${expected}.`);
      expect(gap?.remedy).to.include('crm_simulate --live-check');
    });
});
