import { expect } from 'chai';
import { z } from 'zod';
import { reasonOf } from '../../../../lab/util/input/strict-schema.ts';

describe('the reason why a value is refused', () => {
  const Run = z.object({
    id: z.string(),
    seconds: z.number(),
    passed: z.boolean(),
    nodes: z.array(z.string()),
  });
  const reason = (value: unknown) => reasonOf(Run.safeParse(value).error);

  it('is one line with the first three problems', () => {
    expect(reason({ id: 1, seconds: 2, passed: true, nodes: ['a', 2] })).to.equal(
      'id: expected text; nodes[1]: expected text',
    );
    expect(reason({})).to.equal('id: missing; seconds: missing; passed: missing; and 1 more');
  });

  it('is the first line of any other error', () => {
    expect(reasonOf(new Error('no such file\nat x'))).to.equal('no such file');
  });
});
