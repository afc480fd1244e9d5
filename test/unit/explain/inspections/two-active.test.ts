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

describe('lost contact as the cause of two active servers', () => {
  it('holds if the second server declares its peer dead again after the fault', () => {
    const record = galleryRun('one-way-split');
    const { fromMs = 0, holders = [] } = twoActiveOf(record) ?? {};
    const again = record.events.filter(
      ({ kind, node }) => kind === 'fault-healed' || (kind === 'peer-dead' && node === holders[1]),
    );
    const added = again.map((each) => ({
      ...each,
      atMs: fromMs + (each.kind === 'peer-dead' ? 4000 : 2000),
    }));
    const events = [...record.events, ...added].sort((a, b) => a.atMs - b.atMs);
    expect(added.map(({ kind }) => kind)).to.include.members(['fault-healed', 'peer-dead']);
    expect(twoActiveOf({ ...record, events })?.cause?.id).to.equal('lost-contact');
  });
});
