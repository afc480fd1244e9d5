// Each folder in test/fixtures/audit-inputs is a small cluster that is easy to misread. The answers are
// model-labelled.
import { join } from 'node:path';
import { expect } from 'chai';
import { messageOf } from '../../../lab/util/errors.ts';
import { filesIn, type Files } from '../../own-clusters/files.ts';
import { auditWithStoredAnswers } from './audit-files.ts';
import { verdictsAmong } from './findings-in-short.ts';

const inputOf = (name: string): Files =>
  filesIn(join(import.meta.dirname, '../../fixtures/audit-inputs', name));

const quoted = [
  'vrrp_instance other {\n  interface eth9\n}',
  'pcs property set stonith-enabled=false',
  'rsync -a /srv/data/ other:/srv/data/',
  'systemctl start postgresql',
  '[[promoter]]\n',
].join('\n');
const notes = { 'truth.md': quoted, 'etc/keepalived/history': `We once tried this:\n${quoted}` };

const verdicts: Record<string, string[]> = {
  'copy-with-sourced-settings': ['copied-later! elm/etc/keepalived/push.sh:4'],
  'database-files-ignored': [
    'not-checked pga/etc/postgresql/17/main/postgresql.conf:1',
    'not-checked pga/etc/repmgr.conf:1',
  ],
  'drbd-file-by-echo': ['not-checked prepare.sh:13'],
  'ganesha-recovery': ['not-checked setup.sh:7', 'not-checked etc/ganesha/ganesha.conf:1'],
  'no-check-at-all': ['unwatched lb1/etc/keepalived/keepalived.conf:1'],
  'own-pool-agent': ['not-checked usr/lib/ocf/resource.d/site/pool:4'],
  'placeholder-as-node': ['not-checked cluster.yml:1', 'placeholder cluster.yml:5'],
  'reruns-as-root': ['not-checked setup.sh:6', 'not-checked setup.sh:1', 'not-checked setup.sh:1'],
  'role-default-wins': ['placeholder roles/vrrp/templates/keepalived.conf.j2:7'],
  'script-for-each-server': ['no-takeover! lb1.sh:20'],
  'three-without-failback': ['no-fencing! n1/etc/keepalived/take.sh:2'],
};

const refusals = {
  'guide-as-text': 'how-we-set-it-up.txt (notes that quote a configuration, which was not checked)',
  'two-variants': 'these are the files of 2 different clusters: production; staging',
};

describe('the audit of files that are easy to misread', function () {
  const { auditOf, findingsOf } = auditWithStoredAnswers(this, 'hard-inputs');
  const messagesOf = async (name: string, wanted: string) =>
    (await findingsOf(inputOf(name))).flatMap(({ id, message }) => (id === wanted ? message : []));

  for (const [beside, more] of Object.entries({ '': {}, ', beside notes': notes })) {
    for (const [name, expected] of Object.entries(verdicts))
      it(`judges ${name}${beside}`, async () => {
        expect(verdictsAmong(await findingsOf({ ...inputOf(name), ...more }))).to.deep.equal(expected);
      });

    for (const [name, expected] of Object.entries(refusals))
      it(`refuses ${name}${beside}`, async () => {
        expect(await findingsOf({ ...inputOf(name), ...more }).catch(messageOf)).to.include(expected);
      });
  }

  it('assumes that a service keeps no data only if nothing speaks against it', async () => {
    const assumes = async (name: string) =>
      (await messagesOf(name, 'taken-on-trust')).join().includes('keeps no data');
    expect(await assumes('no-check-at-all')).to.equal(true);
    for (const name of ['copy-with-sourced-settings', 'database-files-ignored', 'own-pool-agent'])
      expect(await assumes(name), name).to.equal(false);
  });

  it('gives the true reason why there is no twin', async () => {
    expect(await messagesOf('own-pool-agent', 'no-twin')).to.deep.equal([
      'lab cannot build a twin: a script provides the storage with ZFS.',
    ]);
    for (const name of ['reruns-as-root', 'drbd-file-by-echo'])
      expect(await messagesOf(name, 'no-twin')).to.deep.equal([
        'lab cannot build a twin: the resources are unknown, because lab could not read all of this file.',
      ]);
  });

  it('does not simulate a placeholder as a node', async () => {
    expect((await auditOf(inputOf('placeholder-as-node'))).consequences).to.deep.equal([
      ['any', 'unknown, because a placeholder stands for the nodes'],
    ]);
  });

  it('still finds a failback among three servers that preempt', async () => {
    const files = Object.entries(inputOf('three-without-failback'));
    const preempting = Object.fromEntries(files.map(([file, text]) => [file, text.replace('nopreempt', '')]));
    expect((await findingsOf(preempting)).map(({ id }) => id)).to.include('fails-back');
  });
});
