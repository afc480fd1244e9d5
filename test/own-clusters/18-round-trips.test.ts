import { readFileSync } from 'node:fs';
import { expect } from 'chai';
import { collect } from '../../lab/own-cluster/input/collect.ts';
import { readCluster } from '../../lab/own-cluster/read/read-cluster.ts';
import type { Element } from '../../lab/util/xml/element.ts';
import { inSandbox } from '../../lab/own-cluster/tools/sandbox.ts';
import { folderWith, sandbox, tools } from './files.ts';

const signal = new AbortController().signal;
const fixture = (name: string) =>
  readFileSync(new URL(`../fixtures/round-trip/${name}`, import.meta.url), 'utf8');
const cib = fixture('cib.xml');

/** The programs spell these differently, or leave them out, without changing the meaning. */
const isDefault =
  /^(?:(?:with-)?rsc-role=Started|kind=Mandatory|(?:first|then)-action=start|sequential=true|boolean-op=and|score=0)$/;
const named = /^(?:primitive|group|clone|tag|resource_ref|obj_ref)$/;
const ordered = /^(?:group|resource_set|rsc_order|rsc_colocation)$/;

/** Returns one line for each element, with its path. The order of the lines does not matter. */
function linesOf({ tag, attributes, children }: Element, path = ''): string[] {
  const pairs = Object.entries(attributes)
    .filter(([name]) => name !== 'id' || named.test(tag))
    .map(([name, value]) => `${name}=${value}`)
    .filter((pair) => !isDefault.test(pair));
  const own = `${path}/${[tag, ...pairs.sort()].join(' ')}`;
  const members = children.filter((each) => !each.tag.endsWith('_attributes'));
  const placeOf = (child: Element) => (ordered.test(tag) ? `[${members.indexOf(child)}]` : '');
  return [own, ...children.flatMap((child) => linesOf(child, own + placeOf(child)))];
}

async function read(file: string, text: string) {
  const cluster = await readCluster(await collect(folderWith({ [file]: text })), await tools());
  const { configuration } = cluster.configurations[0].cib ?? expect.fail('Pacemaker was not read');
  expect(cluster.unread).to.deep.equal([]);
  return { lines: linesOf(configuration), gaps: cluster.unchecked.map((each) => each.text) };
}

/** Returns the lines that got lost, and what the reader says that it does not know. */
async function afterTrip(text: string) {
  const [before, after] = await Promise.all([read('cib.xml', cib), read('output.txt', text)]);
  const lost = before.lines.filter((line) => !after.lines.includes(line));
  const invented = after.lines.filter((line) => !before.lines.includes(line));
  expect(invented.length, invented.join('\n')).to.be.at.most(lost.length);
  return { lost: lost.map((line) => line.replace(/.*\//, '')), gaps: after.gaps };
}

const printedBy = async (command: string) =>
  await inSandbox(await sandbox(), ['sh', '-c', `cat >/tmp/cib; ${command}`], cib, signal);

describe('a CIB that is printed and read again', () => {
  const attribute = ['instance_attributes', 'nvpair name=rack value=1'];
  const ofNodes = [...attribute, 'instance_attributes', 'nvpair name=standby value=off'];
  const noAttribute = 'The output of pcs does not show the values of the node attribute rack';

  it('is the same with crmsh', async () => {
    const text = await printedBy('CIB_file=/tmp/cib crm --display=plain configure show');
    expect(await afterTrip(text)).to.deep.equal({ lost: [], gaps: [] });
  });

  it('is the same with pcs 0.11.5, which does not print the attributes of nodes', async () => {
    const corosync = String.raw`printf 'totem {\ncluster_name: c\n}\nnodelist {\nnode {\nname: a\n}\n}\n' >/tmp/corosync`;
    const text = await printedBy(`${corosync}; pcs -f /tmp/cib --corosync_conf /tmp/corosync config`);
    expect(await afterTrip(text)).to.deep.equal({ lost: ofNodes, gaps: [noAttribute] });
  });

  it('says what pcs 0.12 of Debian 13 hides', async () => {
    expect(await afterTrip(fixture('pcs-0.12.txt'))).to.deep.equal({
      lost: [
        ...ofNodes,
        'rsc_colocation node-attribute=rack rsc-role=Promoted rsc=disk-clone score=100 with-rsc=ping-clone',
        ...['data', 'address', 'data', 'address'].map((id) => `resource_ref id=${id}`),
      ],
      gaps: [
        noAttribute,
        'pcs prints the members of this set in alphabetical order, so their real order is unknown',
      ],
    });
  });
});
