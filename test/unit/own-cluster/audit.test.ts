import { expect } from 'chai';
import { audit } from '../../../lab/own-cluster/audit/audit.ts';
import { exampleCluster } from '../../fakes/recorded-tools.ts';
import { serversDiffer } from '../../../lab/own-cluster/audit/servers-differ.ts';

const serious = async (...example: Parameters<typeof exampleCluster>) =>
  audit(await exampleCluster(...example)).flatMap(({ id, severity, file }) =>
    severity === 'serious' ? [`${id} in ${file}`] : [],
  );

describe('the audit, with recorded answers of the tools', () => {
  it('finds nothing serious in sound clusters', async () => {
    expect(await serious('heartbeat-mariadb')).to.deep.equal([]);
    expect(await serious('pacemaker-postgres')).to.deep.equal([]);
  });

  it('finds what the examples with mistakes have', async () => {
    expect(await serious('heartbeat-nfs')).to.deep.equal([
      'no-fencing in ha.cf',
      'stale-takeover in drbd.d/home.res',
    ]);
  });

  it('says that a resource was not checked if its agent did not answer', async () => {
    const hung = (text: string) => text.replace('"refusals":[null', '"refusals":[false');
    const gaps = audit(await exampleCluster('pacemaker-postgres', undefined, hung)).filter(
      ({ id }) => id === 'not-checked',
    );
    expect(gaps.map(({ message }) => message)).to.deep.equal([
      'The agent of disk did not answer within 20 s, so its parameters were not checked.',
    ]);
  });

  it('ignores only the node name when it compares SBD_OPTS', async () => {
    const cluster = await exampleCluster('pacemaker-postgres');
    const server = (name: string, text: string) => ({
      ...cluster.configurations[0],
      sources: [{ file: `${name}/sbd`, kind: 'sbd' as const, text }],
    });
    const differences = (a: string, b: string) =>
      serversDiffer({ ...cluster, configurations: [server('a', a), server('b', b)] }).map(
        ({ message }) => message,
      );
    expect(differences('SBD_OPTS="-n a"', 'SBD_OPTS="-n b -v"')).to.deep.equal([
      `a/sbd does not have 'SBD_OPTS="-n b -v"'.`,
    ]);
    expect(differences('SBD_OPTS="-n a -v"', 'SBD_OPTS="-n b -v"')).to.deep.equal([]);
    expect(differences('SBD_OPTS="-v -n a"', 'SBD_OPTS="-v -n b"')).to.deep.equal([]);
    expect(differences('SBD_OPTS="-n a"', '')).to.deep.equal([]);
  });

  const edits: [Parameters<typeof exampleCluster>[0], RegExp, string, string[]][] = [
    ['heartbeat-mariadb', /^stonith_host.*\n/gm, '', ['no-fencing in ha.cf']],
    [
      'heartbeat-mariadb',
      /^node left right/m,
      'node left rigth',
      ['no-fencing in ha.cf', 'unknown-node in haresources', 'unknown-node in drbd.conf'],
    ],
    ['pacemaker-postgres', /two_node: 1/, 'two_node: 0', ['votes in corosync.conf']],
  ];
  for (const [name, from, to, found] of edits)
    it(`finds ${found.join(' and ')}`, async () => {
      expect(await serious(name, (text) => text.replace(from, to))).to.deep.equal(found);
    });
});
