import { expect } from 'chai';
import { folded, list, listing, paragraph, section } from '../../../../reports/document/blocks.ts';
import { only } from '../../../../reports/document/formats.ts';
import type { Content, Text } from '../../../../reports/document/model.ts';
import { pageText } from '../../../../reports/document/page.ts';
import { numeric, table } from '../../../../reports/document/table.ts';
import { code, copyable, fileLink, link } from '../../../../reports/document/text.ts';
import { readPage } from '../run/page.ts';
import { documentWith, hostile } from './example.ts';

function mainOf(content: Content): string {
  const [, main = ''] = /<main>(.*)<\/main>/s.exec(pageText(content, { title: '' })) ?? [];
  return main.replaceAll('\n', '');
}

describe('a document as a page', () => {
  it('has the same elements and attributes, whatever its texts are', () => {
    const pageWith = (text: string) => pageText(documentWith(text), { title: text, footer: text });
    const shapeOf = (text: string) =>
      readPage(pageWith(text)).tags.map(({ name, attributes }) => [name, ...Object.keys(attributes)].join());
    const oneWord = hostile.replaceAll(' ', '/');
    // A command keeps a word with a hyphen on one line.
    expect(shapeOf(oneWord)).to.deep.equal(shapeOf('plain-text'));
    expect(readPage(pageWith(hostile)).text)
      .to.contain('<img src=x onerror="a()">')
      .and.contain('a chart');
    expect(pageWith(hostile)).not.to.match(/[\r\u001b\u202e]/);
  });

  it('links only to its anchors and to files', () => {
    const urls = ['#a', '../b', 'javascript:a()', '//example.org'].map((url) => link(url, 'x'));
    const { tags } = readPage(mainOf(paragraph([urls, fileLink('a b/#c', 'x')])));
    expect(tags.flatMap(({ attributes }) => attributes['href'] ?? [])).to.deep.equal([
      '#a',
      '../b',
      './javascript:a()',
      './//example.org',
      './a%20b/%23c',
    ]);
  });

  it('labels its sections, and skips no level of headings', () => {
    const inner = section('', section('B', paragraph('b')));
    expect(mainOf(section('A', inner, { id: 'a' }))).to.equal(
      '<section aria-labelledby="a"><h2 id="a" tabindex="-1">A</h2><h3>B</h3><p>b</p></section>',
    );
  });

  it('leaves out what is empty or for another format', () => {
    const empty = [
      list([]),
      table('None', ['a'], []),
      folded('F', paragraph('')),
      only('terminal', list(['x'])),
    ];
    expect(mainOf(section('A', empty, { id: 'a' }))).to.equal('');
  });

  it('gives a table its label, and heads for its columns and rows', () => {
    const columns = ['Node', { head: 'hidden', only: 'terminal' as const }, numeric('Writes')];
    expect(mainOf(table('Nodes', columns, [['a', 'hidden', '1'], ['b']]))).to.equal(
      '<div class="scroll" role="region" tabindex="0" aria-label="Nodes"><table>' +
        '<thead><tr><th scope="col">Node</th><th scope="col" class="num">Writes</th></tr></thead>' +
        '<tbody><tr><th scope="row">a</th><td class="num">1</td></tr>' +
        '<tr><th scope="row">b</th><td class="num"></td></tr></tbody></table></div>',
    );
  });

  it('keeps a figure with its unit, but leaves the spaces of code alone', () => {
    expect(mainOf([paragraph(['5 s ', code('sleep 5 s')]), listing('command', ['sleep 5 s'])])).to.equal(
      '<p>5\u00a0s <code>sleep 5 s</code></p><pre class="command">sleep 5 s</pre>',
    );
  });

  it('allows scripts only if it has one', () => {
    expect(pageText([], { title: '' })).not.to.contain('script');
    expect(pageText([], { title: '', script: 'a()' })).to.contain('script-src');
  });
});

describe('a command on a page', () => {
  const wholeIn = (text: Text): string[] =>
    [...pageText(paragraph(text), { title: '' }).matchAll(/<span class="whole">([^<]*)/g)].map(
      ([, part = '']) => part,
    );

  it('breaks neither within a name, nor between an option and its value', () => {
    const command = copyable('lab scenario hard-halt --pcap --set a=<b>');
    expect(wholeIn(command)).to.deep.equal(['hard-halt', '--pcap', '--set a=&lt;b&gt;']);
  });

  it('keeps only the options whole in a sentence', () => {
    expect(wholeIn('A well-known fix -- or a--b: --stack pacemaker-nfs')).to.deep.equal([
      '--stack pacemaker-nfs',
    ]);
  });
});
