import { expect } from 'chai';
import { auditCluster } from '../../../lab/cli/audit/audit-cluster.ts';
import { parseConfig } from '../../../lab/cli/labs/config.ts';
import { collect } from '../../../lab/own-cluster/input/collect.ts';
import { hasMoreFilesThan } from '../../../lab/own-cluster/input/entries.ts';
import { readCluster } from '../../../lab/own-cluster/read/read-cluster.ts';
import type { Tools } from '../../../lab/own-cluster/tools/sandbox.ts';
import { folderWith, type Files } from '../../own-clusters/files.ts';

const times = (count: number, line: (n: number) => string): string =>
  Array.from({ length: count }, (_, n) => `${line(n)}\n`).join('');
const noTools: Tools = () => Promise.reject(new Error('a tool was asked'));
const heartbeat = { 'ha.cf': 'node ash yew\nbcast eth0\n', haresources: 'ash IPaddr::192.0.2.50/24 nginx\n' };
const dummies = (count: number) => times(count, (n) => `primitive d${n} Dummy`);
const nodes = (count: number) => times(count, (n) => `node n${n}`);

async function auditOf(files: Files, signal?: AbortSignal) {
  const path = folderWith(files);
  const cluster = await readCluster(await collect(path), noTools);
  const opened = { cluster, own: undefined, config: parseConfig(''), tools: noTools };
  return await auditCluster(opened, { path, cwd: path, stackArguments: [], ...(signal && { signal }) });
}

const tooLarge: Record<string, Files> = {
  'haresources has 251 resources; the limit is 250': { haresources: times(251, (n) => `ash app${n}`) },
  'crm.txt has 1,001 constraints; the limit is 1,000': {
    'crm.txt': dummies(1) + times(1001, (n) => `location l${n} d0 1: ash`),
  },
  'setup.sh has 1,001 pcs commands; the limit is 1,000': {
    'setup.sh': times(1001, (n) => `pcs constraint location d prefers n${n}`),
  },
  'the cluster has 33 nodes; the limit is 32': { 'crm.txt': nodes(33) + dummies(1) },
  'the cluster has 2,010 resources times nodes; the limit is 2,000': { 'crm.txt': nodes(10) + dummies(201) },
  'the cluster has 251 DRBD resources; the limit is 250': {
    'all.res': times(251, (n) => `resource r${n} { }`),
  },
  'the cluster has 10,002 exports; the limit is 10,000': {
    ...heartbeat,
    exports: times(5001, (n) => `/srv/${n} a(rw) b(rw)`),
  },
  'setup.sh has 50,001 lines; the limit is 50,000': {
    'setup.sh': `pcs resource create a Dummy\n${times(50_000, () => 'true')}`,
  },
};

describe('the size of the files of a cluster', () => {
  for (const [message, files] of Object.entries(tooLarge))
    it(`is refused before any tool runs if ${message}`, async () => {
      expect(await auditOf(files).then(() => 'accepted', String)).to.contain(message);
    });

  it('does not decide how often drbdadm is asked about files that it refuses', async () => {
    let questions = 0;
    const refusal = { error: '/tmp/drbd.conf:1: Parse error' };
    const tools: Tools = () => {
      questions++;
      return Promise.resolve({ '8.4': refusal, '9': refusal });
    };
    const files = Object.fromEntries(
      Array.from({ length: 30 }, (_, n) => [`r${n}.res`, `resource r${n} { }`]),
    );
    const { unread, unchecked } = await readCluster(
      await collect(folderWith({ ...heartbeat, ...files })),
      tools,
    );
    expect([questions, unread.length, unchecked.length]).to.deep.equal([10, 10, 20]);
  });

  it('is counted without opening a file', async () => {
    const folder = folderWith({ a: '', 'b/c': '', 'b/d/e': '', '.git/f': '' });
    expect([await hasMoreFilesThan(folder, 2), await hasMoreFilesThan(folder, 3)]).to.deep.equal([
      true,
      false,
    ]);
  });

  const growing: Record<string, (size: number) => Files> = {
    'scripts in a folder': (size) => ({
      ...heartbeat,
      ...Object.fromEntries(Array.from({ length: size / 4 }, (_, n) => [`etc/init.d/s${n}`, '#!/bin/sh\n'])),
    }),
    'variables in a script': (size) => ({
      ...heartbeat,
      'prepare.sh': times(size, (n) => `V${n}=1; ready && echo $V${n}`),
    }),
  };
  for (const [name, filesWith] of Object.entries(growing))
    it(`costs far less than its square, with ${name}`, async () => {
      const cpuTimeOf = async (size: number): Promise<number> => {
        const before = process.cpuUsage();
        await auditOf(filesWith(size));
        return process.cpuUsage(before).user;
      };
      // The square would be 100 times as much.
      expect(await cpuTimeOf(500).then(async (small) => (await cpuTimeOf(5000)) / small)).to.be.below(30);
    }).timeout('3m');
});

describe('an interrupted audit', () => {
  const signal = AbortSignal.abort(new Error('interrupted'));

  it('reads no more files', async () => {
    expect(await collect(folderWith(heartbeat), signal).then(() => 'read', String)).to.contain('interrupted');
  });

  it('applies no more rules', async () => {
    expect(await auditOf(heartbeat, signal).then(() => 'audited', String)).to.contain('interrupted');
  });
});
