import { expect } from 'chai';
import { element, xmlOf } from '../../../../lab/util/xml/element.ts';

describe('the writer of XML', () => {
  it('escapes markup, and the white space that a parser would change', () => {
    const text = '</b>&"\n\r';
    expect(xmlOf(element('a', { value: text }, { ...element('b', {}), text }))).to.equal(
      '<a value="&#60;/b&#62;&#38;&#34;&#10;&#13;">\n  <b>&#60;/b&#62;&#38;"\n&#13;</b>\n</a>\n',
    );
  });

  it('leaves out the characters that XML forbids', () => {
    const text = 'a\0\u001b\ud800\uffff😀';
    expect(xmlOf({ ...element('b', { value: text }), text })).to.equal('<b value="a😀">a😀</b>\n');
  });
});
