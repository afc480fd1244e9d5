import { expect } from 'chai';
import { twoActiveOf } from '../../../../lab/explain/harms/two-active.ts';
import { galleryRun } from '../../../fixtures/gallery.ts';

describe('a firewall rule as the cause of two active servers', () => {
  it('needs the addresses of the servers', () => {
    const record = galleryRun('inspected-vrrp-firewall');
    const incomplete = structuredClone(record);
    for (const { machines } of incomplete.inspections?.outages ?? [])
      for (const answers of Object.values(machines)) delete answers.address;
    const isBlamed = [record, incomplete].map((each) => twoActiveOf(each)?.cause?.id === 'firewall');
    expect(isBlamed).to.deep.equal([true, false]);
  });
});
