import { expect } from 'chai';
import { freeTextLines } from '../../../../lab/own-cluster/patch/comments.ts';

const linesOf = (text: string): string[] => text.split(/(?<=\n)/);

describe('free text in the files of a patch', () => {
  for (const text of [
    '# the iLO takes fence and Winterberry-Lantern\n',
    '# 80417733\n',
    'deadtime 10#sesame\n',
    '#uname sesame\n',
    '# see \\\n  sesame\n',
    'priority 100 !sesame\n',
    '; sesame\r\n',
    '<!-- one\n  sesame\n-->\n',
    '{# one\n  sesame #}\n',
    'skip {\n  net { sesame }\n  barley\n}\n',
    ': <<END\nsesame\nEND\n',
    'echo "the iLO takes sesame"\n',
    'primitive a Dummy description="one\n  sesame" \\\n',
    "pcs resource create a Dummy 'description=in sesame'\n",
    'pcs resource description a \\\n  sesame\n',
    "<group id='a' description='sesame'>\n",
    '<nvpair value="sesame"\n  name="comment"/>\n',
  ])
    it(`hides every line of ${JSON.stringify(text)}, and no other`, () => {
      const { hidden } = freeTextLines(linesOf(`before 1\n${text}<after/>\n`));
      expect([...hidden]).to.have.members(linesOf(text));
    });

  it('avoids harmless comments and quoted arguments, and takes no operator for a comment', () => {
    const avoided = ['deadtime 12 # seconds\n', '# ----\n', '<!-- was 30s -->\n', 'notify "/bin/x sesame"\n'];
    const plain = ['location a b rule 50: #uname eq c\n', '<expression attribute="#uname"/>\n', 'a != b\n'];
    const found = freeTextLines([...avoided, ...plain]);
    expect([...found.hidden]).to.deep.equal([]);
    expect([...found.avoided]).to.have.members(avoided);
  });
});
