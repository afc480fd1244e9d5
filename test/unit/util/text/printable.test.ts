import { expect } from 'chai';
import { printable, printableLines } from '../../../../lab/util/text/printable.ts';

describe('outside text on a terminal', () => {
  it('has no control and direction characters, and is one line', () => {
    expect(printable('a\u001b[31mred\u0007\n\tb\u202ec\u009b')).to.equal('a�[31mred� b�c�');
    expect(printable('naïve 日本')).to.equal('naïve 日本');
  });

  it('keeps the lines and tabs of a log, without its escape sequences', () => {
    const log = '[\u001b[0;32m  OK  \u001b[0m] Started\r\n\tcron\u0008\u001b]0;title\u0007\n';
    expect(printableLines(log)).to.equal('[  OK  ] Started\n\tcron�\n');
  });
});
