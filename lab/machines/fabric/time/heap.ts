import TinyQueue from 'tinyqueue';

/** A priority queue. Equal items leave in the order in which they came, so that runs in virtual time repeat exactly. */
export interface Heap<T> {
  add(item: T): void;
  first(): T | undefined;
  take(): T | undefined;
}

export function createHeap<T>(compare: (a: T, b: T) => number): Heap<T> {
  const queue = new TinyQueue<{ item: T; number: number }>(
    [],
    (a, b) => compare(a.item, b.item) || a.number - b.number,
  );
  let added = 0;
  return {
    add: (item) => {
      queue.push({ item, number: added++ });
    },
    first: () => queue.peek()?.item,
    take: () => queue.pop()?.item,
  };
}
