import { stripVTControlCharacters } from 'node:util';
import { expect } from 'chai';
import { execa } from 'execa';
import {
  group,
  indented,
  list,
  listing,
  paragraph,
  section,
  timeline,
} from '../../../../reports/document/blocks.ts';
import { except, only } from '../../../../reports/document/formats.ts';
import type { Content } from '../../../../reports/document/model.ts';
import { numeric, table } from '../../../../reports/document/table.ts';
import { terminalLines, terminalText } from '../../../../reports/document/terminal.ts';
import { copyable, cutAfter, toned } from '../../../../reports/document/text.ts';
import { documentWith, hostile } from './example.ts';

const lines = (content: Content, colour = false) => terminalLines(content, { colour, width: 40 });
const words = (count: number): string => 'word '.repeat(count).trim();

describe('a document in a terminal', () => {
  it('lets no text control the terminal, or begin a line', () => {
    const text = terminalText(documentWith(hostile), { colour: false, width: 2000 });
    expect(text).not.to.match(/[^\P{Cc}\n]|\u202e|^# h/mu);
    expect(text).to.contain('<img src=x').and.contain('集群').and.not.contain('a chart');
  });

  it('has the same text with colours', () => {
    const document = documentWith(hostile);
    expect(lines(document, true).join()).to.contain('\u001b[1m').and.not.contain('\u001b[2J');
    expect(lines(document, true).map(stripVTControlCharacters)).to.deep.equal(lines(document));
  });

  it('ends a colour with each line', () => {
    expect(lines(paragraph(toned('pass', words(9))), true)).to.deep.equal([
      `\u001b[32m${words(8)}\u001b[39m`,
      '\u001b[32mword\u001b[39m',
    ]);
  });

  it('sets sections apart, and leaves out what is empty or for another format', () => {
    const document = [
      section('A', [paragraph('a'), paragraph(''), section('B', list(['b']))]),
      section('Empty', [list([]), table('None', ['head'], []), only('page', paragraph('page'))]),
      group([paragraph(['c', except('terminal', 'd')]), indented(paragraph('e'))]),
    ];
    expect(lines(document)).to.deep.equal(['A', 'a', '', 'B', '  b', '', 'c', '  e']);
  });

  it('wraps below the start of the text, but not between a figure and its unit', () => {
    expect(lines(paragraph(`${words(6)} 12.5 s`, { lead: 'Risk: ' }))).to.deep.equal([
      `Risk: ${words(6)}`,
      '      12.5 s',
    ]);
  });

  it('begins a line with a word that it must split', () => {
    expect(lines(paragraph(`a ${'x'.repeat(45)} b`))).to.deep.equal(['a', 'x'.repeat(40), 'xxxxx b']);
  });

  it('never breaks what users copy', () => {
    const command = `lab scenario --stack '/my  cluster/${'x'.repeat(50)}'`;
    expect(lines(paragraph(['Try it: ', copyable(command)]))).to.deep.equal([`Try it: ${command}`]);
    expect(lines(listing('command', [command]))).to.deep.equal([`  ${command}`]);
    expect(lines(paragraph(command))).to.have.length(3);
  });

  it('marks a text that it has cut', () => {
    expect(lines(paragraph(cutAfter(1, words(9))))).to.deep.equal([`${words(7)} …`]);
    expect(lines(paragraph(cutAfter(1, words(7))))).to.deep.equal([words(7)]);
  });

  it('counts two columns for a wide character, and none for an accent', () => {
    const rows = ['集群', 'e\u0301', '👍'].map((name) => [name, '1', 'page']);
    expect(lines(table('', ['node', numeric('no'), { only: 'page' }], rows))).to.deep.equal([
      'node  no',
      '集群   1',
      'e\u0301      1',
      '👍     1',
    ]);
    expect(lines(paragraph('集'.repeat(21)))).to.deep.equal(['集'.repeat(20), '集']);
    const row = { seconds: 0, event: 'a', note: '', quotes: ['集'.repeat(30)] };
    expect(lines(timeline('', [row], { cutsQuotes: true }))[1]?.trim()).to.equal(
      `${'集'.repeat(8)}…${'集'.repeat(5)}`,
    );
  });

  it('wraps the last column of a table in its place', () => {
    expect(lines(table('', [{}, { wraps: true }], [['name', words(8)]]))).to.deep.equal([
      `name  ${words(7)}`,
      '      word',
    ]);
  });

  it('replaces a group only if it is too wide', () => {
    const fitted = (length: number) =>
      lines(group(table('', [{}], [['x'.repeat(length)]]), { ifTooWide: paragraph('narrow') }));
    expect([fitted(40), fitted(41)]).to.deep.equal([['x'.repeat(40)], ['narrow']]);
  });

  it('keeps the last command of a timeline that is too long', () => {
    const rows = ['a', 'b', 'c', 'd'].map((event, seconds) => ({ seconds, event, note: '' }));
    const command = { seconds: 9, event: 'e', note: '', quotes: ['reboot'], isCommand: true };
    expect(lines(timeline('', [...rows, command], { limit: { lines: 3, notice: 'more' } }))).to.deep.equal([
      '    0.0 s  a',
      '           more',
      '    9.0 s  e   reboot',
    ]);
  });

  it('loads the libraries for widths only for text that needs them', async () => {
    const layout = new URL('../../../../reports/document/terminal/layout.ts', import.meta.url);
    const program = `import { registerHooks } from 'node:module';
      registerHooks({
        resolve(name, context, next) {
          if (name === 'string-width' || name === 'wrap-ansi') console.log(name);
          return next(name, context);
        },
      });
      const { aligned, wrap } = await import('${layout.href}');
      aligned([wrap('a b', 9)]);
      console.log('ASCII');
      aligned([['集']]);`;
    const { stdout } = await execa(process.execPath, ['--input-type=module', '-e', program]);
    expect(stdout).to.equal('ASCII\nstring-width');
  });
});
