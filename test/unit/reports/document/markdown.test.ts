import { expect } from 'chai';
import { cards, list, listing, paragraph, section } from '../../../../reports/document/blocks.ts';
import { markdownText } from '../../../../reports/document/markdown.ts';
import type { Text } from '../../../../reports/document/model.ts';
import { table } from '../../../../reports/document/table.ts';
import { code, strong } from '../../../../reports/document/text.ts';
import { documentWith, hostile } from './example.ts';

const written = (text: Text): string => markdownText(paragraph(text)).trimEnd();

describe('a document in Markdown', () => {
  it('keeps what a guest said from being Markdown, HTML, a mention or a link', () => {
    expect(written(hostile)).not.to.match(/[<>]|(?<!\\)[`|[\]()*_~!$]|@\w|#\d|:\/\/|\p{Cc}/u);
    expect(written('www.example.org GH-12 https://x')).not.to.match(/www\.|GH-|:\/\//);
    expect(['- x', '---', '1. x', '-5 %', 'a `b` | *c*', '&lt;b&gt;'].map(written)).to.deep.equal([
      '\\- x',
      '\\---',
      '1\\. x',
      '-5 %',
      'a \\`b\\` \\| \\*c\\*',
      '&amp;lt;b&amp;gt;',
    ]);
  });

  it('has the same lines and cells, whatever its texts are', () => {
    const shapeOf = (text: string) =>
      markdownText(documentWith(text))
        .replace(/^(`{3,}).*\n.*\n\1$/gm, 'listing')
        .replace(/\\.|`[^`\n]*`/g, '')
        .split('\n')
        .map((line) => line.match(/^\s*[#-]+ |[|<]/g)?.join(''));
    expect(shapeOf(hostile.replaceAll(' ', '_'))).to.deep.equal(shapeOf('plain'));
  });

  it('lets no text end its code', () => {
    expect(written(code('a <b> *c*'))).to.equal('`a <b> *c*`');
    expect(written(code('a` <b>'))).to.equal('a\\` &lt;b&gt;');
    expect(markdownText(table('', ['a'], [[code('x|y')]]))).to.equal('| a |\n| --- |\n| x\\|y |\n');
    expect(markdownText(listing('command', ['```', 'a\n```']))).to.equal('````\n```\na ```\n````\n');
  });

  it('keeps spaces out of emphasis, which would end it', () => {
    expect(written(['a', strong(' b '), 'c', strong('')])).to.equal('a **b** c');
  });

  it('nests headings and the details of a card, and leaves out an empty section', () => {
    const card = { id: 'a', title: 'cell', summary: 'slower', content: list(['why']) };
    const document = [section('A', section('B', cards([card]))), section('Empty', list([]))];
    expect(markdownText(document)).to.equal('### A\n\n#### B\n\n- **cell**: slower\n  - why\n');
  });

  it('says how many lines of a list it has left out', () => {
    expect(markdownText(list(['a', 'b', 'c', 'd']), 2)).to.equal('- a\n- b\n- and 2 more lines\n');
    expect(markdownText(list(['a', 'b']), 2)).to.equal('- a\n- b\n');
  });
});
