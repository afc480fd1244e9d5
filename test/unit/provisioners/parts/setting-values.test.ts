import { expect } from 'chai';
import { oneOf } from '../../../../lab/stack/setting-values.ts';

describe('a setting with a list of values', () => {
  it('accepts a version that YAML has read as a number', () => {
    const version = oneOf('3', '4.0', '4.1');
    expect([4, 4.1, '4.0', 5].map((each) => version.safeParse(each).data)).to.deep.equal([
      '4.0',
      '4.1',
      '4.0',
      undefined,
    ]);
  });
});
