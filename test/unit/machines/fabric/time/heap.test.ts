import { expect } from 'chai';
import { createHeap } from '../../../../../lab/machines/fabric/time/heap.ts';
import { seededNumbers } from '../../../../fixtures/samples.ts';

describe('a priority queue', () => {
  it('gives the smallest first, and equal ones in the order in which they came', () => {
    const random = seededNumbers(7);
    const items = Array.from({ length: 500 }, (_, number) => ({ key: Math.floor(random() * 40), number }));
    const heap = createHeap<(typeof items)[number]>((a, b) => a.key - b.key);
    const taken: typeof items = [];
    for (const item of items.slice(0, 300)) heap.add(item);
    for (let i = 0; i < 100; i++) taken.push(heap.take() ?? expect.fail('empty'));
    const early = items.slice(0, 300).sort((a, b) => a.key - b.key || a.number - b.number);
    expect(taken).to.deep.equal(early.slice(0, 100));
    for (const item of items.slice(300)) heap.add(item);
    const rest = [...early.slice(100), ...items.slice(300)].sort(
      (a, b) => a.key - b.key || a.number - b.number,
    );
    expect(heap.first()).to.equal(rest[0]);
    expect(Array.from({ length: 400 }, () => heap.take())).to.deep.equal(rest);
    expect(heap.take()).to.equal(undefined);
  });
});
