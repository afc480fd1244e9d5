import { expect } from 'chai';
import { element } from '../../../../lab/util/xml/element.ts';
import { setPairs } from '../../../../provisioners/twin/basics/cib-pairs.ts';

describe('a value that is set in a CIB', () => {
  it('does not go into a set that a rule limits', () => {
    const limited = element('meta_attributes', { id: 'office-hours' });
    limited.children.push(
      element('rule', {}),
      element('nvpair', { name: 'resource-stickiness', value: '0' }),
    );
    const defaults = { ...element('rsc_defaults', {}), children: [limited] };
    setPairs(defaults, { 'resource-stickiness': '100', priority: '1' }, 'meta_attributes');
    expect(
      defaults.children.map((set) => set.children.map((each) => each.attributes['value'] ?? each.tag)),
    ).to.deep.equal([['rule'], ['100', '1']]);
  });
});
