import { expect } from 'chai';
import type { Files } from '../../own-clusters/files.ts';
import { collect } from '../../../lab/own-cluster/input/collect.ts';
import { readCluster } from '../../../lab/own-cluster/read/read-cluster.ts';
import { placeText } from '../../../lab/own-cluster/source.ts';
import { folderWith } from '../../own-clusters/files.ts';
import { storedTools } from './stored-tools.ts';

const script = (...lines: string[]): string => `#!/bin/sh\n${lines.join('\n')}\n`;
const setup = (...lines: string[]): Files => ({ 'setup.sh': script(...lines) });
const create = (id: string): string => `pcs resource create ${id} ocf:pacemaker:Dummy`;
const primitive = (id: string): string => `crm configure primitive ${id} ocf:pacemaker:Dummy`;

/** Each case has the resources that result, and the places that are not checked. */
const cases: Record<string, [Files, string[], string[]]> = {
  'a delete before the creation': [setup(create('a'), 'pcs resource delete b', create('b')), ['a', 'b'], []],
  'a delete after the creation': [setup(create('a'), create('b'), 'pcs resource delete b'), ['a'], []],
  'a creation after a delete': [setup(create('a'), 'pcs resource remove a', create('a')), ['a'], []],
  'the delete of a fence device': [
    setup('pcs stonith delete off', 'pcs stonith create off fence_xvm'),
    ['off'],
    [],
  ],
  'the delete of a group and a clone': [
    setup(
      'pcs resource disable g',
      'pcs resource delete g',
      'pcs resource delete b-clone',
      `${create('a')} --group g`,
      `${create('b')} clone`,
    ),
    ['a', 'b'],
    [],
  ],
  'the delete of something unknown': [setup(create('a'), 'pcs resource delete b'), ['a'], ['setup.sh:3']],
  'a constraint before its resource': [
    setup(create('a'), 'pcs constraint order a then b', create('b')),
    ['a', 'b'],
    ['setup.sh:3'],
  ],
  'an update before the creation': [
    setup('pcs resource update a fake=1', create('a')),
    ['a'],
    ['setup.sh:2'],
  ],
  'a script that needs a later one': [
    {
      'constraints.sh': script('pcs constraint order a then b'),
      'resources.sh': script(create('a'), create('b')),
    },
    ['a', 'b'],
    [],
  ],
  'a delete in another script': [
    {
      ...setup(create('a'), create('b')),
      'teardown.sh': script('pcs resource delete b', 'pcs property set maintenance-mode=false'),
    },
    ['a', 'b'],
    ['teardown.sh:2'],
  ],
  'a delete in a script with a higher number': [
    { '1.sh': script(create('a'), create('b')), '2.sh': script('pcs resource delete b', create('c')) },
    ['a', 'c'],
    [],
  ],
  'a change that a push takes back': [
    setup(
      'pcs cluster cib copy',
      'pcs -f copy resource create a ocf:pacemaker:Dummy',
      create('b'),
      'pcs cluster cib-push copy',
    ),
    ['a', 'b'],
    ['setup.sh:4'],
  ],
  'a delete of crmsh before the definition': [
    setup(primitive('a'), 'crm configure delete b', primitive('b')),
    ['a', 'b'],
    [],
  ],
  'a definition of crmsh after a delete': [
    setup(primitive('a'), primitive('b'), 'crm configure delete b', primitive('b')),
    ['a', 'b'],
    [],
  ],
  'a delete of crmsh after the definition': [
    setup(primitive('a'), primitive('b'), 'crm configure delete b'),
    ['a'],
    [],
  ],
  'a group of crmsh before its member': [
    setup('crm configure group g a', primitive('a')),
    ['a'],
    ['setup.sh:2'],
  ],
};

describe('the commands of setup scripts', function () {
  const tools = storedTools(this, 'command-order');
  const clusterOf = async (files: Files) => await readCluster(await collect(folderWith(files)), tools);

  for (const [name, [files, resources, gaps]] of Object.entries(cases))
    it(`count in their order, with ${name}`, async () => {
      const { configurations, unread, unchecked } = await clusterOf(files);
      expect(configurations[0].cib?.resources.map(({ id }) => id)).to.have.members(resources);
      expect([...unread, ...unchecked].map(({ at }) => placeText(at))).to.deep.equal(gaps);
    });

  it('are refused with the option that breaks the schema', async () => {
    const colocation = 'pcs constraint colocation add a with b INFINITY id=together role=Promoted';
    const { unread } = await clusterOf(setup(create('a'), create('b'), colocation));
    expect(unread.map(({ reason }) => reason.match(/\w+=\w+/g))).to.deep.equal([['role=Promoted']]);
  });
});
