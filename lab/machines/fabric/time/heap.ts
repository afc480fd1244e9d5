/** A priority queue. Equal items leave in the order in which they came. */
export interface Heap<T> {
  add(item: T): void;
  first(): T | undefined;
  take(): T | undefined;
}

export function createHeap<T>(compare: (a: T, b: T) => number): Heap<T> {
  const entries: { item: T; number: number }[] = [];
  let added = 0;
  const isBefore = (a: number, b: number): boolean => {
    const x = entries[a];
    const y = entries[b];
    if (x === undefined || y === undefined) return false;
    return (compare(x.item, y.item) || x.number - y.number) < 0;
  };
  const swap = (a: number, b: number): void => {
    const x = entries[a];
    const y = entries[b];
    if (x === undefined || y === undefined) return;
    entries[a] = y;
    entries[b] = x;
  };
  return {
    add: (item) => {
      entries.push({ item, number: added++ });
      for (let at = entries.length - 1; at > 0;) {
        const parent = (at - 1) >> 1;
        if (!isBefore(at, parent)) break;
        swap(at, parent);
        at = parent;
      }
    },
    first: () => entries[0]?.item,
    take: () => {
      const first = entries[0];
      const last = entries.pop();
      if (first === undefined || last === undefined || entries.length === 0) return first?.item;
      entries[0] = last;
      for (let at = 0; ;) {
        const left = 2 * at + 1;
        const right = 2 * at + 2;
        const child = isBefore(right, left) ? right : left;
        if (!isBefore(child, at)) break;
        swap(at, child);
        at = child;
      }
      return first.item;
    },
  };
}
