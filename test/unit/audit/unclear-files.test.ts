import { expect } from 'chai';
import { audit } from '../../../lab/own-cluster/audit/audit.ts';
import { collect } from '../../../lab/own-cluster/input/collect.ts';
import { readCluster } from '../../../lab/own-cluster/read/read-cluster.ts';
import { folderWith, type Files } from '../../own-clusters/files.ts';

const noTools = () => Promise.reject(new Error('these files need no tool'));
const clusterOf = async (files: Files) => await readCluster(await collect(folderWith(files)), noTools);

async function messagesOf(files: Files, wanted: string): Promise<string[]> {
  return audit(await clusterOf(files)).flatMap(({ id, message }) => (id === wanted ? message : []));
}

const haCf = 'bcast eth1\nauto_failback on\nnode ash yew\n';
const haresources = 'ash IPaddr::192.0.2.50/24 nginx\n';

describe('the audit of templates', () => {
  const template = { 'ha.cf': haCf, 'haresources.j2': haresources.replace('ash', '{{ primary }}') };

  it('does not use a placeholder as the name of a node', async () => {
    expect(await messagesOf(template, 'fails-back')).to.deep.equal([
      'The service moves back when its preferred node returns.',
    ]);
    expect(await messagesOf({ 'ha.cf': haCf, haresources }, 'fails-back')).to.deep.equal([
      'The service moves back when ash returns.',
    ]);
  });

  it('lists the placeholders only of the files that it uses', async () => {
    expect(await messagesOf(template, 'placeholder')).to.deep.equal(['{{ primary }} is a placeholder.']);
    const withResult = { ...template, haresources };
    expect(await messagesOf(withResult, 'placeholder')).to.deep.equal([]);
    expect(await messagesOf(withResult, 'not-read')).to.deep.equal([
      'haresources is read instead of this file.',
    ]);
    const ofOtherManager = {
      'ha.cf': haCf,
      haresources,
      'corosync.conf.j2': 'totem {\ncluster_name: {{ name }}\n}\n',
    };
    expect(await messagesOf(ofOtherManager, 'placeholder')).to.deep.equal([]);
  });
});

describe('the audit of a file with another name', () => {
  for (const name of ['haresource', 'ha.resources', 'etc/ha.d/haressources'])
    it(`is incomplete for ${name}`, async () => {
      const [message] = await messagesOf({ 'ha.cf': haCf, [name]: haresources }, 'not-checked');
      expect(message).to.match(/^lab reads \S+ as haresources, but the cluster would not find the file/);
    });

  it('is incomplete for ha.cfg', async () => {
    expect(await messagesOf({ 'ha.cfg': haCf, haresources }, 'not-checked')).to.have.length(1);
  });

  for (const name of ['haresources.txt', 'haresources2', 'haresources-a', 'groups'])
    it(`accepts ${name}`, async () => {
      expect(await messagesOf({ 'ha1.cf': haCf, [name]: haresources }, 'not-checked')).to.deep.equal([]);
    });
});
