import { expect } from 'chai';
import { z } from 'zod';
import { UsageError } from '../../../../lab/util/errors.ts';
import { readYaml, yamlErrorOf } from '../../../../lab/util/input/yaml.ts';

const Schema = z.strictObject({ list: z.array(z.union([z.string(), z.strictObject({ name: z.string() })])) });

function complaintOf(text: string): UsageError {
  const { value, lineOf } = readYaml(text, 'x.yaml');
  const parsed = Schema.safeParse(value);
  return yamlErrorOf(parsed.error?.issues[0], lineOf, (path) => (path.length === 0 ? ['list'] : ['name']));
}

describe('YAML that would lose its meaning', () => {
  for (const value of [
    '! pgrep x',
    '!pgrep x',
    '! "x"',
    '!',
    '[! a]',
    '{ db1: ! a }',
    '!!str a',
    '! [ -e x ]',
  ])
    it(`is refused for its tag: ${value}`, () => {
      expect(() => readYaml(`a: 1\nb: ${value}\n`, 'x.yaml')).to.throw(UsageError, /^x\.yaml, line 2: .*tag/);
    });

  for (const value of ['[app:postgres://a@db1,db2/shop]', '[app:/mnt, mysql://db1:3306,db2:3306/shop]'])
    it(`is refused for the comma in its URL: ${value}`, () => {
      expect(() => readYaml(`b: ${value}\n`, 'x.yaml')).to.throw(UsageError, /^x\.yaml, line 1: .*comma/);
    });

  it('is read if it is clear', () => {
    const text = "- '! a'\n- a && ! b\n- x://a,b\n- [a,b]\n- [x://a,x://b]\n- [x://a, b]\n- ['x://a,b']\n";
    const lists = [['a', 'b'], ['x://a', 'x://b'], ['x://a', 'b'], ['x://a,b']];
    expect(readYaml(text, 'x.yaml').value).to.eql(['! a', 'a && ! b', 'x://a,b', ...lists]);
  });
});

describe('lines of YAML', () => {
  it('are found through keys and lists, else through the nearest parent', () => {
    const { lineOf } = readYaml('# c\na:\n  - b\n  - c: 1\n    d:\n      - e\n', 'x.yaml');
    expect(lineOf(['a', 0])).to.equal('x.yaml, line 3');
    expect(lineOf(['a', 1, 'd'])).to.equal('x.yaml, line 5');
    expect(lineOf(['a', 1, 'd', 0])).to.equal('x.yaml, line 6');
    expect(lineOf(['a', 1, 'nothing'])).to.equal('x.yaml, line 4');
    expect(lineOf(['a', 9])).to.equal('x.yaml, line 2');
    expect(lineOf(['nothing'])).to.equal('x.yaml');
    expect(lineOf([])).to.equal('x.yaml');
  });

  it('are those of what is wrong in one of several kinds', () => {
    expect(complaintOf('list:\n  - a\n  - name: 5\n').message).to.match(/^x\.yaml, line 3: list\.1\.name: /);
    const unknown = complaintOf('list:\n  - naem: a\n    name: b\n');
    expect(unknown.message).to.equal('x.yaml, line 2: unknown key list.0.naem');
    expect(unknown.hint).to.contain('name');
    expect(complaintOf('list:\n  - 5\n').message).to.match(/^x\.yaml, line 2: list\.0: /);
  });

  it('are told of what is no YAML', () => {
    expect(() => readYaml('a: 1\nb: [\n', 'x.yaml')).to.throw(UsageError, /^x\.yaml, line \d: /);
  });

  it('are told of spaces that only look like one, but not in comments and quotes', () => {
    for (const text of ['a: 1\nb:\u00a0c\n', 'a:\n\u3000b: 1\n', 'a: 1\nb: c\u200b # d\n'])
      expect(() => readYaml(text, 'x.yaml')).to.throw(
        UsageError,
        /^x\.yaml, line 2: .* \(U\+(00A0|3000|200B)\)$/,
      );
    const quoted = readYaml('# a\u00a0b\na: "b\u00a0c"\nd: e # \u00a0\n', 'x.yaml');
    expect(quoted.value).to.deep.equal({ a: 'b\u00a0c', d: 'e' });
  });

  it('are those of an empty mapping where there is nothing', () => {
    expect(readYaml('', 'x.yaml').value).to.deep.equal({});
  });
});
